package io.trivet.raft.agent;

import static io.trivet.raft.agent.SimObserver.check;
import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardIntent.PendingSplit;
import io.trivet.raft.ShardMember;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.group.RetentionRule;
import io.trivet.raft.group.RetentionRule.Retention;
import io.trivet.raft.group.RosterStep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A shard on five nodes whose members and slots follow a changing map. Around the agents of a
/// [SimGroup] it plays the servers, which create and delete copies and votes by what they learn
/// late and out of order. Each child of a split is such a shard too.
final class SimShard {
  final SimGroup group;
  final SimMap map;

  /// A node whose agent and vote run, but whose server does not get to follow roster and map.
  @Nullable SimNode busy;

  private final SimCluster cluster;
  private final SimWorld world;
  private final SimMembership raft;
  private final @Nullable SimSplit origin;
  private final List<SimSplit> splits = new ArrayList<>();

  /// Per node, the newest enlistment whose vote it has deleted.
  private final long[] tombstones;

  /// @param origin the split that has created it; null for the first shard
  SimShard(
      SimCluster cluster,
      SimGroup group,
      List<ShardMember> members,
      SlotRange range,
      @Nullable SimSplit origin) {
    this.cluster = cluster;
    this.group = group;
    this.world = group.world;
    this.origin = origin;
    this.map = new SimMap(group, members, range);
    this.tombstones = new long[group.nodes.size()];
    Arrays.fill(tombstones, SimNode.NONE);
    ShardIntent intent = map.intent();
    for (SimNode node : group.nodes) {
      node.voteVersion = intent.wants(node.id) ? 0 : SimNode.NONE;
      node.copyVersion = origin == null && intent.copies().contains(node.id) ? 0 : SimNode.NONE;
    }
    boolean mayFound = origin == null || has(ShardPlant.CHILD_IS_BOOTSTRAPPED_WITHOUT_THE_RECORD);
    group.founders = mayFound ? intent.copies() : List.of();
    this.raft =
        new SimMembership(
            group,
            members.stream().map(ShardMember::node).toList(),
            has(ShardPlant.LEADER_REPORTS_EVERY_MEMBER_CAUGHT_UP));
    group.quorum.runOn(raft, this::committed);
  }

  void begin() {
    group.begin();
    group.nodes.forEach(this::followOften);
    planOften();
  }

  private boolean has(ShardPlant plant) {
    return cluster.plant == plant;
  }

  // The map's leader.

  private void planOften() {
    if (cluster.isFaulty() && map.shard() != null) {
      PendingSplit pending = map.intent().split();
      if (pending == null && world.chance(20) && cluster.maySplit()) {
        planSplit();
      } else if (pending == null || world.chance(15)) {
        map.changeMembers();
      } else if (world.chance(25)) {
        map.cancelSplit();
      }
    }
    world.after(world.between(50 * MS, (world.chance(30) ? 500 : 4000) * MS), this::planOften);
  }

  void planSplit() {
    map.planSplit(cluster.nextNumber());
    splits.add(new SimSplit(map.intent().split(), group, cluster.newGroup(), cluster.plant));
  }

  private void report(RosterStatus status) {
    map.report(status);
    ShardState shard = map.shard();
    PendingSplit pending = map.intent().split();
    if (pending != null && shard.lastChild() >= pending.child()) {
      if (shard.split() == null) {
        splits.getLast().aborted();
        map.closeSplit(shard.range());
      } else if (splits.getLast().child.quorum.newest().epoch() > 0) {
        map.closeSplit(shard.range());
      }
    }
  }

  // The servers.

  private void followOften(SimNode node) {
    if (node.isUp
        && node != busy
        && world.nowNs() >= node.pausedUntilNs
        && !group.quorum.isPartitioned(node.index)) {
      boolean isLate = cluster.isFaulty() && world.chance(40);
      GroupConfig config = group.quorum.stale(isLate ? 6 : 0);
      ShardIntent intent = isLate ? map.stale() : map.intent();
      if (config.roster() != null) {
        followVote(node, config.roster());
        followCopy(node, config, intent);
      }
      splits.forEach(split -> split.follow(node, config, intent));
      if (node.process() != null) {
        followAgent(node.process(), intent);
      }
    }
    boolean isSlow = cluster.isFaulty() && world.chance(5);
    world.after(world.between(10 * MS, (isSlow ? 4000 : 200) * MS), () -> followOften(node));
  }

  private void followVote(SimNode node, Roster roster) {
    long version = node.voteVersion;
    Roster settled =
        has(ShardPlant.VOTE_IS_DELETED_BEFORE_RAFT_REMOVES_IT) ? roster : map.settled();
    if (version != SimNode.NONE
        && (RetentionRule.isEnlistedAgain(roster, node.id, version)
            || (settled != null && RetentionRule.mayDeleteVote(settled, node.id, version)))) {
      check(!raft.counts(node), "E7: " + node + " deletes a vote that Raft counts");
      tombstones[node.index] = version;
      node.voteVersion = SimNode.NONE;
    }
    RosterEntry entry = roster.find(node.id);
    if (node.voteVersion == SimNode.NONE
        && entry != null
        && entry.enlistedVersion() > tombstones[node.index]) {
      node.voteVersion = entry.enlistedVersion();
    }
  }

  /// The node deletes or creates its copy by a committed configuration, which may be stale.
  void followCopy(SimNode node, GroupConfig config, ShardIntent intent) {
    boolean isUnwanted =
        has(ShardPlant.COPY_IS_DELETED_ON_THE_INTENT) && !intent.copies().contains(node.id);
    if (node.hasCopy()
        && (isUnwanted
            || RetentionRule.ofCopy(config, node.member(), node.copyVersion) != Retention.KEEP)) {
      Member counted = group.quorum.newest().inSync().find(node.id);
      check(
          counted == null || !counted.incarnation().isOnDiskOf(node.member().incarnation()),
          "E7: " + node + " deletes a copy that is in sync");
      group.observer.wiping(node);
      group.end(node, node::deleteCopy);
    }
    RosterEntry entry = config.roster().find(node.id);
    boolean awaitsClone = origin != null && origin.hasClone(node);
    if (!node.hasCopy() && entry != null && entry.hasCopy() && !awaitsClone) {
      node.copyVersion = entry.copyVersion();
      group.start(node);
    }
  }

  private void followAgent(SimProcess process, ShardIntent intent) {
    process.agent().intend(intent);
    RosterStatus status = process.agent().rosterStatus();
    if (status == null) {
      return;
    }
    report(status);
    if (status.step() instanceof RosterStep.PrepareSplit(int child, _)) {
      splitTo(child).attempt(process);
    }
  }

  private SimSplit splitTo(int child) {
    return splits.stream().filter(split -> split.number == child).findAny().orElseThrow();
  }

  // The observer.

  private void committed(GroupConfig before, GroupConfig after) {
    check(origin == null || after.shard() != null, "E8: a child is bootstrapped without its slots");
    ShardState old = before.shard();
    ShardState shard = after.shard();
    if (old == null || shard.equals(old)) {
      return;
    }
    cluster.count(old, shard);
    if (cluster.isFaulty()
        && shard.roster().version() > old.roster().version()
        && world.chance(25)) {
      map.cancel();
    }
    if (after.inSync().size() < before.inSync().size()) {
      requireSynced(after, "E6");
    }
    if (!shard.range().equals(old.range())) {
      requireSynced(after, "E10");
      check(group.nodes.stream().noneMatch(SimNode::holdsLease), "E9: slots move under a lease");
      SimSplit split = splitTo(shard.split().child());
      split.committed(shard.split());
      List<ShardMember> members =
          shard.roster().entries().stream().map(RosterEntry::member).toList();
      cluster.add(new SimShard(cluster, split.child, members, shard.split().range(), split));
    }
    if (has(ShardPlant.OBSOLETE_COPY_PASSES_AS_CURRENT)) {
      for (RosterEntry entry : shard.roster().entries()) {
        SimProcess process = group.node(entry.node()).process();
        if (process != null) {
          process.copyVersion = entry.copyVersion();
        }
      }
    }
  }

  /// Every in-sync member that still has its disk has fsynced through the floor.
  private void requireSynced(GroupConfig config, String invariant) {
    for (Member member : config.inSync().members()) {
      SimNode node = group.node(member.node());
      boolean isIntact =
          node.member().incarnation().storageId().equals(member.incarnation().storageId());
      check(
          !isIntact || node.disk.synced >= config.floor().sequence(),
          invariant + ": " + node + " has not fsynced through " + config.floor());
    }
  }

  /// Whether the shard can come to serve without an operator recreating it.
  boolean isHopeful() {
    if (group.quorum.newest().epoch() > 0) {
      return group.isHopeful();
    }
    return origin == null || origin.hasIntactClone();
  }

  /// Whether the shard serves as the map wants it, and no node that lives keeps anything else.
  boolean hasConverged() {
    ShardIntent intent = map.intent();
    GroupConfig config = group.quorum.newest();
    Roster roster = config.roster();
    SimProcess primary = roster == null ? null : group.node(config.primary()).process();
    RosterStatus status = primary == null ? null : primary.agent().rosterStatus();
    return status != null
        && primary.isServing()
        && status.step() instanceof RosterStep.Done
        && status.shard().equals(config.shard())
        && intent.split() == null
        && roster.mapVersion() == intent.mapVersion()
        && roster.entries().stream().map(RosterEntry::member).toList().equals(intent.members())
        && config.inSync().nodes().equals(intent.copies())
        && group.nodes.stream().allMatch(node -> node.isDead || keepsOnlyWhatIsWanted(node));
  }

  private boolean keepsOnlyWhatIsWanted(SimNode node) {
    ShardIntent intent = map.intent();
    return node.hasCopy() == intent.copies().contains(node.id)
        && (node.voteVersion != SimNode.NONE) == intent.wants(node.id)
        && raft.counts(node) == intent.wants(node.id)
        && splits.stream().noneMatch(split -> split.hasClone(node));
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder().append(map.intent()).append('\n').append(raft);
    for (SimNode node : group.nodes) {
      SimProcess process = node.process();
      RosterStatus status = process == null ? null : process.agent().rosterStatus();
      text.append(
          "%n%s dead=%b vote=%d copy=%d step=%s"
              .formatted(
                  node,
                  node.isDead,
                  node.voteVersion,
                  node.copyVersion,
                  status == null ? null : status.step()));
    }
    return text.append('\n').append(group).toString();
  }
}
