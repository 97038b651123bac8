package io.trivet.server.failover;

import static io.trivet.server.failover.SimWatch.check;

import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.history.ListAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Sees what the nodes of a cluster say, to each other and to clients.
final class SimClusterWatch {
  private final SimulatedCluster cluster;
  private final Map<Tenure, SimCopy> announced = new HashMap<>();
  private final Map<SimNode, ClusterFacts> seen = new HashMap<>();

  /// Each node port, with each port of which that node has heard that it takes clients. A MOVED can
  /// wait behind earlier replies, so it may be older than what the node knows when it leaves.
  private final Set<List<Integer>> named = new HashSet<>();

  private long redirections;

  SimClusterWatch(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  long redirections() {
    return redirections;
  }

  /// A node tells the others that it serves a shard.
  void announced(Tenure tenure, SimServer server) {
    check(server.isServing(), "I24: %s says that it serves: %s", server, tenure);
    SimCopy before = announced.putIfAbsent(tenure, server.copy());
    check(before == null || before.equals(server.copy()), "I2: two nodes announced %s", tenure);
  }

  /// Whether a copy has ever said that it serves.
  boolean hasAnnounced(SimCopy copy) {
    return announced.containsValue(copy);
  }

  /// A port sends the last reply to a request.
  void answered(int port, SimRequest request) {
    request.spansShards =
        request.accesses.size() > 1
            && request.accesses.stream()
                    .filter(ListAccess.Append.class::isInstance)
                    .map(append -> cluster.ownerOf(Bytes.utf8(append.key())))
                    .distinct()
                    .count()
                > 1;
    if (request.error.startsWith("MOVED ")) {
      check(cluster.offsetOf(port) != 0, "the node port redirects: %s", request.error);
      moved(port, request, request.error);
    }
  }

  /// The port that a MOVED names.
  static int portOf(String moved) {
    return Integer.parseInt(moved.substring(moved.lastIndexOf(':') + 1));
  }

  private void moved(int asked, SimRequest request, String why) {
    redirections++;
    String[] words = why.split(" ");
    int port = portOf(why);
    int slot = Slot.of(request.firstKey().array());
    check(words[2].startsWith("127.0.0.1:"), "a client is sent to '%s'", why);
    check(port != asked, "port %d sends a client to itself: %s", asked, why);
    check(Integer.parseInt(words[1]) == slot, "slot %d is not that of '%s'", slot, why);
    check(cluster.isCopy(port, slot), "nobody has slot %d there: %s", slot, why);
    check(
        named.contains(List.of(asked - cluster.offsetOf(asked), port)),
        "port %d sends a client where its node never heard of a primary: %s",
        asked,
        why);
  }

  /// A node's table has changed. Unlike [#look], this also sees a node that is stopping, and a
  /// change in the middle of an event.
  void changed(SimMachine machine, ClusterFacts facts) {
    for (ShardFacts shard : facts.shards()) {
      if (shard.takesClients()) {
        named.add(List.of(SimulatedCluster.nodePort(machine), shard.address().port()));
      }
    }
  }

  /// Looks at what a node knows, if that is another thing than before.
  void look(SimNode node) {
    ClusterFacts facts = node.facts();
    ClusterFacts before = seen.put(node, facts);
    if (facts.equals(before)) {
      return;
    }
    ClusterMap map = Objects.requireNonNull(facts.map());
    check(
        map.version() >= node.part().lastVersion,
        "%s went by version %d before",
        node,
        node.part().lastVersion);
    node.part().lastVersion = map.version();
    hasEachSlotOnce(node, facts);
    for (ShardFacts shard : facts.shards()) {
      ShardFacts last = before == null ? null : before.shard(shard.number());
      look(node, last, shard);
    }
  }

  private void look(SimNode node, @Nullable ShardFacts before, ShardFacts now) {
    check(
        before == null || before.epoch() <= now.epoch(),
        "%s knew of epoch %d before",
        node,
        before == null ? 0 : before.epoch());
    SimCopy primary = announced.get(new Tenure(now.number(), Math.max(1, now.epoch())));
    check(
        !now.takesClients() || (primary != null && now.primary().isOn(primary.id)),
        "%s names a primary of shard %d that never said it serves",
        node,
        now.number());
  }

  private static void hasEachSlotOnce(SimNode node, ClusterFacts facts) {
    int slots = 0;
    for (ShardFacts shard : facts.shards()) {
      for (SlotRange range : shard.shard().slots()) {
        slots += range.last() + 1 - range.first();
      }
    }
    check(slots == SlotRange.SLOTS, "%s has %d slots", node, slots);
    int slot = 0;
    while (slot < SlotRange.SLOTS && facts.ofSlot(slot) != null) {
      slot++;
    }
    check(slot == SlotRange.SLOTS, "%s does not have slot %d", node, slot);
  }
}
