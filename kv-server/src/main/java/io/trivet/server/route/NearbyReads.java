package io.trivet.server.route;

import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyspaceHandler;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.ReadFrom;
import io.trivet.server.session.Session;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.server.view.ShardMember;
import org.jspecify.annotations.Nullable;

/// Which reads may go to which standby under `read-from nearest` (ADR 0183).
///
/// Threads: the session's event loop.
public final class NearbyReads {
  private NearbyReads() {}

  /// Whether any client may read from a standby, which shows a write only from its commit on.
  public static boolean areEnabled(Session session) {
    return session.server().config().get(ClusterOptions.READ_FROM) == ReadFrom.NEAREST;
  }

  /// Whether a client of the node port may have a standby answer a command. Leases depend on
  /// clocks, which `confirmed-reads` rules out, and only a primary tracks keys. A WATCH may have
  /// reached a primary whose node had another `read-from`.
  public static boolean applyTo(Session session, CommandSpec spec) {
    return areEnabled(session)
        && !session.server().config().get(GroupOptions.CONFIRMED_READS)
        && session.isOnOwnPort()
        && session.tracker() == null
        && session.transaction().watched().isEmpty()
        && isPlainRead(spec);
  }

  /// Whether a command only reads the keys that it names. Subcommands such as OBJECT IDLETIME and
  /// MEMORY USAGE describe one copy.
  public static boolean isPlainRead(CommandSpec spec) {
    return spec.has(CommandFlag.READONLY)
        && !spec.mayWrite()
        && spec.hasKeys()
        && spec.handler() instanceof KeyspaceHandler
        && !spec.has(CommandFlag.READS_BY_PATTERN)
        && !spec.has(CommandFlag.ALWAYS_TOUCHES)
        && spec.nameWords() == 1;
  }

  /// The node of a standby that is nearer to `self` than the primary; null if there is none.
  public static @Nullable NodeId standby(ShardFacts shard, ClusterFacts facts, NodeId self) {
    ClusterMap map = facts.map();
    MapNode own = map == null ? null : map.node(self);
    if (map == null
        || own == null
        || map.peerVersion() < PeerVersions.WITH_READ_LEASES
        || !shard.primary().node().isApartFrom(own)) {
      return null;
    }
    for (ShardMember standby : shard.readable()) {
      if (!standby.node().isApartFrom(own)) {
        return standby.node().id();
      }
    }
    return null;
  }
}
