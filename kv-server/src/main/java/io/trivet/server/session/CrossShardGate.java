package io.trivet.server.session;

import io.trivet.raft.map.ClusterMap;
import io.trivet.server.txnhost.RunningShard;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import org.jspecify.annotations.Nullable;

/// Whether requests may use several shards (ADR 0096).
///
/// The map gets format 2 only when it and every shard have committed peer version 3, and never
/// loses it. So a node that sees the gate open knows that all others understand the protocol.
///
/// Threads: any.
public final class CrossShardGate {
  private static final boolean IS_ENABLED = Boolean.getBoolean("trivet.crossShard");

  private CrossShardGate() {}

  /// Whether this node starts such requests.
  public static boolean isOpen(ClusterFacts facts) {
    ClusterMap map = facts.map();
    return IS_ENABLED && map != null && map.isElastic();
  }

  /// The session's member as a coordinator; null unless it is a shard's primary.
  public static @Nullable RunningShard homeOf(Session session) {
    ClusterAccess cluster = session.server().cluster();
    return cluster == null ? null : cluster.runningShards().find(session.member().shard());
  }

  /// The epoch of [#homeOf]; 0 if there is none.
  public static int epochOf(Session session) {
    RunningShard home = homeOf(session);
    return home == null ? 0 : home.epoch();
  }
}
