package io.trivet.server.member;

import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.failover.Waiting;
import io.trivet.server.net.Listener;
import io.trivet.server.view.ClusterAccess;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What sets a member apart from the others on its node.
///
/// @param shard its number; 0 if the node has but one member and no cluster
/// @param configuration makes the member's own, for each run
/// @param spec what the member of a shard is made from now; null for any other member
/// @param cluster as clients of its port see it; null without one
/// @param doors opens the ports of its clients
/// @param waiting told before its start waits for other nodes, with those ports closed
/// @param roleChanged told when it may serve something else than before; must not block
public record MemberPlan(
    int shard,
    Supplier<Config> configuration,
    Supplier<@Nullable MemberSpec> spec,
    @Nullable ClusterAccess cluster,
    Doors doors,
    Waiting waiting,
    Runnable roleChanged) {

  /// Where clients of a member come in.
  @FunctionalInterface
  public interface Doors {
    /// Listens on the addresses that the member's configuration comes to.
    ///
    /// @throws IOException if an address is not to be had
    void open(Listener listener, Config config, Services services) throws IOException;
  }

  /// The only member of a node, which goes by all that the node's file says.
  public static MemberPlan alone(Config node, ClientPorts ports, Waiting waiting) {
    return new MemberPlan(
        0,
        node::ofMember,
        () -> null,
        null,
        (listener, _, _) -> ports.openForNode(listener, null),
        waiting,
        () -> {});
  }

  /// Its group as it is now; null if it has none.
  ///
  /// @param config the member's own
  public @Nullable GroupSettings group(Config config) {
    MemberSpec now = spec.get();
    return now == null ? GroupSettings.of(config) : now.group(config);
  }

  /// Its shard, as metrics name it; empty without a cluster.
  String label() {
    return cluster == null ? "" : Integer.toString(shard);
  }

  @Override
  public String toString() {
    return shard == 0 ? "" : "shard " + shard + " ";
  }
}
