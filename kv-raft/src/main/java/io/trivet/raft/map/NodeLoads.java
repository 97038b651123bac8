package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What each node of a draft holds and transfers, and so whether it can take on more. A node
/// receives one copy and sends one at a time.
///
/// Threads: confined to its caller.
final class NodeLoads {
  private static final class Load {
    /// Of its members, and in quarantine.
    final BitSet offsets = new BitSet();

    /// The offset in quarantine, by the shard that had it.
    final Map<Integer, Integer> freed = new HashMap<>();

    int members;
    int copies;
  }

  private final MapEdit edit;
  private final Observations seen;
  private final Map<NodeId, Load> loads = new HashMap<>();
  private final Set<NodeId> receiving = new HashSet<>();
  private final Set<NodeId> sending = new HashSet<>();

  NodeLoads(MapEdit edit, Observations seen) {
    this.edit = edit;
    this.seen = seen;
    for (FreedPort port : edit.freedPorts()) {
      of(port.node()).offsets.set(port.portOffset());
      of(port.node()).freed.put(port.shard(), port.portOffset());
    }
    for (MapShard shard : edit.shards()) {
      shard.placement().forEach(member -> count(member, 1));
      reserve(shard.number(), shard.isChild() ? shard.copies() : transferTargets(shard));
    }
  }

  /// A shard that has lost its majority transfers nothing, and must not block other repairs.
  private List<NodeId> transferTargets(MapShard shard) {
    ShardStatus status = seen.shard(shard.number());
    if (status != null) {
      return shard.receivers().stream().filter(node -> !status.inSync().contains(node)).toList();
    }
    long up = shard.members().stream().filter(seen::isUp).count();
    return 2 * up > shard.placement().size() ? shard.receivers() : List.of();
  }

  private Load of(NodeId node) {
    return loads.computeIfAbsent(node, _ -> new Load());
  }

  private void count(MapMember member, int change) {
    Load load = of(member.node());
    load.offsets.set(member.portOffset());
    load.members += change;
    load.copies += member.isCopy() ? change : 0;
  }

  /// The free disk that a new copy needs: a quarter more than its size, for the WAL that it
  /// collects while it is being filled.
  static long diskFor(long bytes) {
    return bytes + bytes / 4;
  }

  int members(NodeId node) {
    return of(node).members;
  }

  int copies(NodeId node) {
    return of(node).copies;
  }

  /// The ports without a member, those in quarantine included.
  int freePorts(MapNode node) {
    return Math.max(0, node.shardPorts() - members(node.id()));
  }

  /// The offset that a new member of a shard gets on a node; 0 if none is free. The shard's own
  /// former port comes first, then its number, which operators expect.
  int freeOffset(NodeId node, int shard) {
    Load load = of(node);
    Integer former = load.freed.get(shard);
    if (former != null) {
      return former;
    }
    int block = edit.node(node).shardPorts();
    int offset = shard <= block && !load.offsets.get(shard) ? shard : load.offsets.nextClearBit(1);
    return offset <= block ? offset : 0;
  }

  /// Why a node cannot take a role in a shard now; null if it can.
  @Nullable String lack(MapShard shard, NodeId node, MemberRole role) {
    boolean needsCopy = role == MemberRole.COPY && !shard.isCopy(node);
    return lack(node, shard.number(), shard.member(node) == null, needsCopy, shard.number());
  }

  /// Why the nodes of a shard cannot take its child now; null if they can.
  @Nullable String lackForChild(MapShard parent) {
    for (NodeId node : parent.members()) {
      String lack = lack(node, edit.lastShard() + 1, true, parent.isCopy(node), parent.number());
      if (lack != null) {
        return lack;
      }
    }
    return null;
  }

  private @Nullable String lack(
      NodeId node, int shard, boolean needsPort, boolean needsCopy, int sizeOfShard) {
    NodeStatus.Up up = seen.up(node);
    if (up == null) {
      return node + " is down";
    }
    if (needsPort && freeOffset(node, shard) == 0) {
      return freePorts(edit.node(node)) > 0
          ? node + " has only shard ports that were freed in the last ten minutes"
          : node + " has no free shard port; raise its shard-ports";
    }
    if (needsCopy && copies(node) >= up.maxCopies()) {
      return node + " lacks the memory for another copy";
    }
    return needsCopy && diskFor(seen.bytes(sizeOfShard)) > up.freeDiskBytes()
        ? node + " lacks the disk space for another copy"
        : null;
  }

  boolean isReceiving(NodeId node) {
    return receiving.contains(node);
  }

  /// Whether a transfer from a shard's primary to these nodes would have to wait for another one.
  boolean isBusy(int shard, List<NodeId> targets) {
    ShardStatus status = seen.shard(shard);
    return targets.stream().anyMatch(receiving::contains)
        || (!targets.isEmpty() && status != null && sending.contains(status.primary()));
  }

  /// Keeps further transfers away from a shard's primary and these targets.
  void reserve(int shard, List<NodeId> targets) {
    receiving.addAll(targets);
    ShardStatus status = seen.shard(shard);
    if (!targets.isEmpty() && status != null) {
      sending.add(status.primary());
    }
  }

  /// Counts the members that a shard has now in place of those it had.
  void changed(List<MapMember> before, MapShard now) {
    before.forEach(member -> count(member, -1));
    for (MapMember member : now.placement()) {
      count(member, 1);
      of(member.node()).freed.remove(now.number());
    }
  }
}
