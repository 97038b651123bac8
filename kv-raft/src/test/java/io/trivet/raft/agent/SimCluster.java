package io.trivet.raft.agent;

import static io.trivet.raft.agent.SimObserver.check;
import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.CommitPolicy;
import io.trivet.raft.Roster;
import io.trivet.raft.ShardMember;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One shard and those that split from it, through moves, changes of copies, cancellations and all
/// faults of [SimGroup]: one history from one seed.
final class SimCluster {
  private static final int NODES = 5;
  private static final int MAX_SHARDS = 3;
  private static final long FAULTS_NS = 12_000 * MS;
  private static final long CONVERGES_WITHIN_NS = 90_000 * MS;

  final ShardPlant plant;

  /// What has happened so far; a history without these would prove nothing.
  final Set<Event> events = EnumSet.noneOf(Event.class);

  private final long seed;
  private final SimWorld world;
  private final List<SimShard> shards = new ArrayList<>();
  private @Nullable CommitPolicy policy;
  private int deadIndex = -1;
  private int lastNumber = 1;
  private boolean isFaulty = true;

  enum Event {
    MOVED,
    MOVE_CANCELLED,
    VOTE_REVOKED,
    COPY_ADDED,
    COPY_DROPPED,
    SPLIT,
    SPLIT_ABORTED,
    DEAD_MEMBER_REPLACED,
    CONVERGED
  }

  SimCluster(long seed, ShardPlant plant) {
    this.seed = seed;
    this.plant = plant;
    this.world = new SimWorld(seed);
  }

  /// Runs with faults, in every other seed the death of a node, and then until all is as wanted.
  void run() {
    SimGroup first = newGroup();
    addFirst(first, world.random.nextInt(first.policy.minInSync(), Roster.VOTES + 1));
    world.runUntil(FAULTS_NS, this::look);
    isFaulty = false;
    shards.forEach(shard -> shard.group.heal());
    boolean losesMember = false;
    if (seed % 2 == 1 && shards.stream().allMatch(shard -> shard.map.shard() != null)) {
      deadIndex = world.random.nextInt(NODES);
      losesMember = first.quorum.newest().roster().hasVote(first.nodes.get(deadIndex).id);
      shards.forEach(this::kill);
    }
    if (converge() && losesMember) {
      events.add(Event.DEAD_MEMBER_REPLACED);
    }
  }

  /// Starts a shard with that many copies and no faults, and waits until it has its roster.
  SimShard startCalmly(int copies) {
    isFaulty = false;
    policy = CommitPolicy.DEFAULT;
    SimShard shard = addFirst(newGroup(), copies);
    shard.group.quorum.keepPromises(MS);
    check(converge(), "a shard without faults is lost");
    return shard;
  }

  /// Runs until every shard is as the map wants it and acknowledges writes (I37).
  ///
  /// @return false if a shard has lost so much that only an operator can help
  boolean converge() {
    return await(() -> shards.stream().allMatch(SimShard::hasConverged)) && acknowledges();
  }

  private boolean acknowledges() {
    for (SimShard shard : List.copyOf(shards)) {
      long before = shard.group.observer.acknowledgements();
      if (!await(() -> shard.group.observer.acknowledgements() > before)) {
        return false;
      }
    }
    int slots = shards.stream().mapToInt(shard -> range(shard).count()).sum();
    check(slots == SlotRange.SLOTS, "E10: the shards own " + slots + " slots");
    events.add(Event.CONVERGED);
    return true;
  }

  /// Runs until the condition holds, or a shard is lost.
  boolean await(BooleanSupplier isReached) {
    long limitNs = world.nowNs() + CONVERGES_WITHIN_NS;
    while (!isReached.getAsBoolean()) {
      if (!shards.stream().allMatch(SimShard::isHopeful)) {
        return false;
      }
      if (world.nowNs() > limitNs) {
        throw new AssertionError(
            "I37: no convergence: "
                + shards.stream().filter(each -> !each.hasConverged()).toList());
      }
      world.runUntil(world.nowNs() + 20 * MS, this::look);
    }
    return true;
  }

  private static SlotRange range(SimShard shard) {
    return shard.group.quorum.newest().shard().range();
  }

  private SimShard addFirst(SimGroup group, int copies) {
    List<ShardMember> members = SimMap.members(group.nodes.subList(0, Roster.VOTES), copies);
    SimShard shard =
        new SimShard(this, group, members, new SlotRange(0, SlotRange.SLOTS - 1), null);
    add(shard);
    return shard;
  }

  void add(SimShard shard) {
    shards.add(shard);
    if (!isFaulty) {
      shard.group.heal();
    }
    shard.begin();
    if (deadIndex >= 0) {
      kill(shard);
    }
  }

  private void kill(SimShard shard) {
    SimNode node = shard.group.nodes.get(deadIndex);
    node.isDead = true;
    shard.group.end(node, node::cutPower);
    shard.map.replace(node);
  }

  SimGroup newGroup() {
    Plant around =
        plant == ShardPlant.STANDBY_ACKNOWLEDGES_BEFORE_ITS_SYNC
            ? Plant.STANDBY_ACKNOWLEDGES_BEFORE_ITS_SYNC
            : Plant.NONE;
    SimGroup group = new SimGroup(world, seed, around, SimGroup::someLeaseMs, NODES, policy);
    policy = group.policy;
    return group;
  }

  boolean isFaulty() {
    return isFaulty;
  }

  boolean maySplit() {
    return shards.size() < MAX_SHARDS;
  }

  int nextNumber() {
    return ++lastNumber;
  }

  /// Notes what a committed change of a shard was.
  void count(ShardState old, ShardState shard) {
    Roster before = old.roster();
    Roster after = shard.roster();
    int copies = after.copies().size() - before.copies().size();
    if (after.entries().size() < before.entries().size()) {
      events.add(after.find(before.newcomer().node()) == null ? Event.MOVE_CANCELLED : Event.MOVED);
    } else if (after.voters().size() < before.voters().size()) {
      events.add(Event.VOTE_REVOKED);
    } else if (copies != 0 && after.entries().size() == before.entries().size()) {
      events.add(copies > 0 ? Event.COPY_ADDED : Event.COPY_DROPPED);
    } else if (shard.lastChild() > old.lastChild()) {
      events.add(shard.split() == null ? Event.SPLIT_ABORTED : Event.SPLIT);
    }
  }

  private void look() {
    for (int i = 0; i < shards.size(); i++) {
      shards.get(i).group.glance();
    }
  }
}
