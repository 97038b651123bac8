package io.trivet.server.session;

import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.ForwardOrdering;

/// Decides when a request on the node port must wait for its client's earlier ones (ADR 0091). The
/// router then answers [Route.Wait#EARLIER].
///
/// Only forwarded requests can be overtaken. A local one has taken effect before the next is read,
/// and whoever sees its effect waits for its commit (I21). So no request waits for a local one.
///
/// Threads: the session's event loop. One for each client.
final class PipelineOrder {
  private final InFlight inFlight;
  private final Config config;

  /// Whether a script may be among the forwarded requests.
  private boolean hasScript;

  PipelineOrder(InFlight inFlight, Config config) {
    this.inFlight = inFlight;
    this.config = config;
  }

  /// Whether a barrier must wait: a request that follows all earlier ones in every mode, wherever
  /// it runs. It holds the later ones by keeping its client parked until it is answered.
  boolean holdsBarrier() {
    return !inFlight.isIdle();
  }

  /// The same for a request that is a barrier only with strict ordering, or behind a script.
  boolean holdsIfStrict() {
    if (!holdsBarrier()) {
      hasScript = false;
      return false;
    }
    return hasScript || config.get(ClusterOptions.FORWARD_ORDERING) == ForwardOrdering.STRICT;
  }

  /// Whether a script for one shard must wait: it may turn out to use the keys of any other.
  boolean holdsScript(int shard) {
    return inFlight.includesOtherThan(shard);
  }

  /// Such a script is forwarded. Until all is answered, requests for other shards wait.
  void forwardsScript() {
    hasScript = true;
  }

  /// Whether a request must wait that is forwarded to one shard. A run of requests for the same
  /// shard never does: they share a connection, which keeps their order.
  boolean holdsForwarded(int shard) {
    return holdsIfStrict() && inFlight.includesOtherThan(shard);
  }

  /// Whether a request for a primary on this node must wait. Requests that were forwarded to its
  /// shard before that member served come first in every mode.
  boolean holdsLocal(int shard) {
    return holdsBarrier() && (inFlight.includes(shard) || holdsIfStrict());
  }

  /// Whether a command without keys must wait. INFO, CONFIG SET or SUBSCRIBE could observe or
  /// affect the earlier requests; PING, SELECT or MULTI concern only the connection.
  boolean holdsKeyless(CommandSpec spec) {
    boolean isOfConnection =
        (spec.group() == CommandGroup.CONNECTION || spec.group() == CommandGroup.TRANSACTIONS)
            && !spec.has(CommandFlag.ADMIN);
    return !isOfConnection && holdsIfStrict();
  }
}
