package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static io.trivet.server.failover.SimWatch.check;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import io.trivet.raft.RaftMembership;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.map.MapShard;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Raft's membership of a simulated shard. It follows the committed roster one vote at a time, and
/// the quorum answers a node only if it is a member and a majority of the votes runs.
final class SimVotes {
  private static final long LOOK_NS = 20 * MS;

  private final SimulatedCluster cluster;
  private final SimulatedGroup group;
  private final int shard;
  private Set<NodeId> voters;
  private RaftMembership report = RaftMembership.UNKNOWN;

  SimVotes(SimulatedCluster cluster, SimulatedGroup group, MapShard first) {
    this.cluster = cluster;
    this.group = group;
    this.shard = first.number();
    this.voters = Set.copyOf(first.members());
    cluster.world.after(0, this::look);
  }

  /// The quorum as the vote of a node that starts now has it.
  ConfigQuorum port(SimRun run) {
    return new Port(group.quorum.port(run::later, run.machine().index));
  }

  /// A host ends the vote of its node for good.
  void stops(SimMachine machine) {
    Roster roster = group.quorum.newest().roster();
    RosterEntry entry = roster == null ? null : roster.find(machine.id);
    boolean isFormer = entry != null && cluster.part(machine).directories.isOlderThan(shard, entry);
    check(
        isFormer || group.isDormant() || !voters.contains(machine.id),
        "E7: %s ends a vote of shard %d that Raft counts",
        machine,
        shard);
  }

  private void look() {
    Roster roster = group.quorum.newest().roster();
    boolean hasMajority = isMajority(voters);
    for (SimMachine machine : cluster.machines.all()) {
      boolean isLearner = roster != null && roster.find(machine.id) != null;
      if (!hasMajority || !(isLearner || voters.contains(machine.id))) {
        group.quorum.cut(machine.index, LOOK_NS + 1);
      }
    }
    report = hasMajority && roster != null ? lead(roster) : RaftMembership.UNKNOWN;
    cluster.world.after(LOOK_NS, this::look);
  }

  private RaftMembership lead(Roster roster) {
    Set<NodeId> wanted = Set.copyOf(roster.voters());
    if (!wanted.equals(voters) && isMajority(wanted) && cluster.world.chance(20)) {
      voters = wanted;
    }
    Set<NodeId> caughtUp =
        roster.entries().stream()
            .map(RosterEntry::node)
            .filter(this::runs)
            .collect(Collectors.toSet());
    return new RaftMembership(roster.version(), wanted.equals(voters), caughtUp);
  }

  private boolean isMajority(Set<NodeId> votes) {
    return 2 * votes.stream().filter(this::runs).count() > votes.size();
  }

  private boolean runs(NodeId id) {
    SimNode node = cluster.awake(id);
    Roster roster = group.quorum.newest().roster();
    RosterEntry entry = roster == null ? null : roster.find(id);
    return node != null
        && node.members.containsKey(shard)
        && (entry == null || !node.part().directories.isOlderThan(shard, entry));
  }

  /// One node's access, with the leader's reports.
  private final class Port implements ConfigQuorum {
    private final ConfigQuorum quorum;

    Port(ConfigQuorum quorum) {
      this.quorum = quorum;
    }

    @Override
    public void propose(Proposal proposal, Consumer<Outcome> decided) {
      quorum.propose(proposal, decided);
    }

    @Override
    public void watch(Consumer<GroupConfig> watcher) {
      quorum.watch(watcher);
    }

    @Override
    public void read(Consumer<Reading> answered) {
      quorum.read(answered);
    }

    @Override
    public int sharedPeerVersion(int agreed) {
      return quorum.sharedPeerVersion(agreed);
    }

    @Override
    public RaftMembership membership() {
      return report;
    }

    @Override
    public void close() {}
  }
}
