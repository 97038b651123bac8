package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static io.trivet.server.failover.SimWatch.check;

import io.trivet.raft.Member;
import io.trivet.raft.SlotRange;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.storage.effect.SlotSpan;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Stands in for an operator who splits a cluster's only shard twice, through the real control
/// plane, and watches the splits (E9, E10). A test may act at each stage of each split.
final class SimSplits {
  /// How many shards there are in the end.
  static final int SHARDS = 3;

  /// What a split has reached.
  enum Stage {
    CLONING,
    HELD,
    DECIDED,
    ADOPTED,
    BOOTSTRAPPED
  }

  /// The first time that the split to a child has reached a stage.
  record Moment(int child, Stage stage) {}

  /// In their order.
  final Set<Moment> reached = new LinkedHashSet<>();

  private final SimulatedCluster cluster;

  private final SimWorld world;
  private final Consumer<Moment> onMoment;
  private boolean isOperating;
  private String lastReply = "";

  SimSplits(SimulatedCluster cluster, Consumer<Moment> onMoment) {
    this.cluster = cluster;

    this.world = cluster.world;
    this.onMoment = onMoment;
  }

  /// Asks for one split after the other, until there are enough shards or until [#end].
  void begin() {
    isOperating = true;
    operate();
  }

  void end() {
    isOperating = false;
  }

  /// Asks for the open operation to be cancelled.
  void cancel() {
    request("APPLY CANCEL");
  }

  /// Whether both splits are published, or a shard has lost so much that they may never be.
  boolean isOver() {
    ClusterMap map = cluster.keepers.newest();
    return (map.shards().size() == SHARDS && map.isSettled()) || isHopeless();
  }

  /// What a node still has of a split that is over; empty if nothing.
  String leftovers(SimNode node) {
    SimDirectories directories = node.part().directories;
    for (SimulatedGroup group : cluster.groups) {
      int number = cluster.shardOf(group);
      boolean isAborted = cluster.keepers.newest().shard(number) == null;
      boolean hasMember =
          directories.scan().containsKey(number) || node.members.containsKey(number);
      if (!isHopeless() && (directories.findClone(number) != null || (isAborted && hasMember))) {
        return "%s has leftovers of child %d".formatted(node, number);
      }
    }
    return "";
  }

  /// Looks after each event.
  void look() {
    for (MapShard child : cluster.keepers.newest().pending()) {
      SimulatedGroup parent = cluster.groups.get(child.parent() - 1);
      SimulatedGroup group = cluster.groupOf(child, parent);
      SplitRecord record = parent.quorum.newest().shard().split();
      if (group.isDormant() && record != null && record.child() == child.number()) {
        decided(record);
        group.splitFrom(parent, record.end().sequence());
      }
      for (Stage stage : Stage.values()) {
        Moment moment = new Moment(child.number(), stage);
        if (!reached.contains(moment) && hasReached(moment, parent, group)) {
          reached.add(moment);
          world.after(0, () -> onMoment.accept(moment));
        }
      }
    }
    hasOneOwnerPerSlot();
  }

  private boolean isHopeless() {
    return cluster.groups.stream().anyMatch(group -> !group.isDormant() && !group.isHopeful());
  }

  /// The second split is of the first one's parent or child.
  private void operate() {
    if (!isOperating) {
      return;
    }
    ClusterMap map = cluster.keepers.newest();
    if (map.isSettled() && map.shards().size() < SHARDS) {
      MapShard shard = map.shards().get(world.random.nextInt(map.shards().size()));
      long after = map.operation() == null ? 0 : map.operation().id();
      request("APPLY SPLIT " + shard.number() + " AFTER " + after);
    }
    world.after(world.between(50 * MS, 300 * MS), this::operate);
  }

  private void request(String words) {
    SimNode node = cluster.awake(cluster.machines.any().id);
    if (node != null) {
      node.control.submit(List.of(words.split(" ")), "operator", reply -> lastReply = reply.text());
    }
  }

  private void decided(SplitRecord record) {
    for (Member named : record.clones().members()) {
      SimClone clone = cluster.clones.get(named.incarnation().storageId());
      check(
          !clone.isDiscarded && clone.durableSequence == record.end().sequence(),
          "E10: the clone on %s is gone, or has not synced the split's WAL",
          named.node());
    }
  }

  private boolean hasReached(Moment moment, SimulatedGroup parent, SimulatedGroup child) {
    return switch (moment.stage()) {
      case CLONING ->
          parent.holders().stream()
              .allMatch(
                  copy -> cluster.part(copy.machine).directories.findClone(moment.child()) != null);
      case HELD ->
          reached.contains(new Moment(moment.child(), Stage.CLONING))
              && parent.copies().stream()
                  .map(SimCopy::server)
                  .anyMatch(
                      server -> server != null && server.isServing() && server.isHandingOver());
      case DECIDED -> !child.isDormant();
      case ADOPTED -> child.copies().stream().anyMatch(copy -> copy.member() != null);
      case BOOTSTRAPPED -> child.quorum.newest().epoch() > 0;
    };
  }

  private void hasOneOwnerPerSlot() {
    List<SlotRange> served = new ArrayList<>();
    for (SimulatedGroup group : cluster.groups) {
      for (SimCopy copy : group.copies()) {
        SimServer server = copy.server();
        SlotRange range = server == null || !server.mayAnswer() ? null : server.access().range();
        if (range != null) {
          check(
              served.stream()
                  .allMatch(other -> other.last() < range.first() || range.last() < other.first()),
              "E10: slots %s have two owners: %s",
              range,
              served);
          SlotSpan kept = server.storage().keyspace().droppedSlots().kept();
          boolean isTrimmed = kept.from() == range.first() && kept.to() == range.last() + 1;
          check(isTrimmed, "E9: %s serves slots %s from data of slots %s", server, range, kept);
          served.add(range);
        }
      }
    }
  }

  @Override
  public String toString() {
    return reached + ", last reply: " + lastReply;
  }
}
