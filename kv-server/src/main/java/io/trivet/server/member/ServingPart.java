package io.trivet.server.member;

import io.trivet.server.failover.PeerSide;
import io.trivet.server.process.Probe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// What of a node serves clients, as its start and its end see it: its only member, or its part in
/// a cluster.
public interface ServingPart {

  /// The addresses on which clients are served.
  List<InetSocketAddress> addresses();

  /// Whether its data is recovered and the node's own port is open, or opens when its group has
  /// taken it in. That needs no other node.
  boolean hasStarted();

  /// What it does, in one line for an operator.
  String status();

  /// Gives each of its logs a probe.
  List<Probe> probeLogs();

  /// The side that it shows to other nodes; null while it has none.
  @Nullable PeerSide peers();

  /// See [io.trivet.server.view.StopControl#risk].
  String stopRisk(boolean drains);

  /// Begins to give up its roles in its groups, and goes on serving; called once at most.
  ///
  /// @return completes when it can stop without the others having to detect that, or when waiting
  ///   longer would not help
  CompletableFuture<?> drain(long timeoutMs);

  /// Lets clients and groups go. The event loops still run.
  void leave();

  /// Closes the data, after [#leave].
  ///
  /// @param withCheckpoint whether a last one is made, so that the next start replays less
  void close(boolean withCheckpoint) throws IOException;
}
