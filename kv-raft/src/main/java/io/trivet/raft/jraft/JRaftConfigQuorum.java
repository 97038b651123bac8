package io.trivet.raft.jraft;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.ProposalCodec;
import io.trivet.raft.RaftMembership;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The quorum that decides on a group's configuration: this member's part of it.
///
/// Threads: any; callbacks come from one thread of this object.
public final class JRaftConfigQuorum implements ConfigQuorum {

  private final RaftQuorum<GroupConfig, Outcome> raft;
  private final MemberVersions versions;
  private final QuorumSettings settings;
  private final RaftPort port;

  private JRaftConfigQuorum(
      QuorumSettings settings,
      RaftPort port,
      PeerVersions own,
      RaftQuorum<GroupConfig, Outcome> raft) {
    this.raft = raft;
    this.versions = new MemberVersions(raft.known(), own, raft.peers(), raft.callbacks());
    this.settings = settings;
    this.port = port;
  }

  /// Takes part in a group.
  ///
  /// @param node that this member is on
  /// @param port stays the caller's, who closes it after the quorum
  /// @param onFailure told when this member cannot go on: the node must stop
  /// @throws CorruptRaftFileException if there is no directory, or it is of another member
  /// @throws IOException if the directory is in use
  public static JRaftConfigQuorum start(
      QuorumSettings settings, NodeId node, RaftPort port, Consumer<Throwable> onFailure)
      throws IOException {
    PeerVersions own = port.transport().greetings().own();
    RaftQuorum<GroupConfig, Outcome> raft =
        RaftQuorum.start(
            settings, port, new ConfigDecider(), config -> config.isPrimary(node), onFailure);
    raft.watch(config -> {
      String exclusion = own.exclusion("group " + settings.groupId(), config.peerVersion());
      if (exclusion != null) {
        onFailure.accept(new IOException(exclusion));
      }
    });
    return new JRaftConfigQuorum(settings, port, own, raft);
  }

  /// The member behind it.
  RaftQuorum<GroupConfig, Outcome> raft() {
    return raft;
  }

  @Override
  public void propose(Proposal proposal, Consumer<Outcome> decided) {
    raft.propose(ProposalCodec.encode(proposal), decided);
  }

  @Override
  public void watch(Consumer<GroupConfig> watcher) {
    raft.watch(watcher);
  }

  @Override
  public void read(Consumer<Reading> answered) {
    raft.read(config -> answered.accept(reading(config)));
  }

  @Override
  public void readForLease(Consumer<Reading> answered) {
    raft.readForLease(config -> answered.accept(reading(config)));
  }

  private static Reading reading(@Nullable GroupConfig config) {
    return config == null ? new Reading.Unconfirmed() : new Reading.Confirmed(config);
  }

  @Override
  public int sharedPeerVersion(int agreed) {
    return port.transport().greetings().permittedInGroup(agreed, versions.shared(agreed));
  }

  @Override
  public RaftMembership membership() {
    MembershipReport report = raft.membershipReport();
    Roster roster = raft.state().roster();
    if (report == null || roster == null) {
      return RaftMembership.UNKNOWN;
    }
    return new RaftMembership(
        report.rosterVersion(),
        report.isStable(),
        roster.entries().stream()
            .filter(entry -> report.caughtUp().contains(entry.peer()))
            .map(RosterEntry::node)
            .collect(Collectors.toSet()));
  }

  @Override
  public void enlisted(long enlistedVersion) {
    raft.reconciler().enlisted(enlistedVersion);
  }

  /// The node's map now names these members. This one contacts them until the group has accepted
  /// it.
  public void contact(List<PeerAddress> members) {
    raft.known().configure(members);
  }

  /// Answers the heartbeats of the other members from now on; the caller closes the result before
  /// this quorum.
  ///
  /// @param promiseMs the silence after which the group gives a member up
  public MemberHeartbeats heartbeats(MemberHeartbeats.Local local, int promiseMs) {
    return new MemberHeartbeats(
        settings, raft.known(), raft.peers(), raft.callbacks(), port, local, promiseMs);
  }

  /// Whether another member is known to lead the Raft group.
  public boolean isFollower() {
    return raft.isFollower();
  }

  /// Begins to transfer the Raft leadership to another member, if this one has it.
  public void transferLeadership() {
    raft.transferLeadership();
  }

  /// Whether the group has accepted this member's generation since it started. That stays so when
  /// other members fail, and ends while this member rejoins.
  public boolean hasVote() {
    return raft.hasVote();
  }

  /// Whether [#awaitAdmission] would return at once.
  public boolean isAdmitted() {
    return raft.isAdmitted();
  }

  /// Waits, as long as it takes, until a member that was never in a membership is taken in. So what
  /// this node says of itself while it waits, and after, shows whether another one can be spared.
  public void awaitAdmission() throws InterruptedException {
    raft.awaitAdmission();
  }

  @Override
  public void close() {
    raft.close();
  }
}
