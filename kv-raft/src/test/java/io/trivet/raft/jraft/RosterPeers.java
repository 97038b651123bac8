package io.trivet.raft.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.Proposal;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange;
import io.trivet.raft.ShardMember;
import io.trivet.raft.SlotRange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A shard with a roster in one JVM: members 0 to 2 have bootstrapped it, and 3 can be enlisted.
/// Member 0 is the primary and the only copy.
final class RosterPeers implements AutoCloseable {
  static final int NEWCOMER = 3;

  final Map<Integer, QuorumPeer> running = new ConcurrentSkipListMap<>();

  /// What each member's host has recorded.
  private final Map<Integer, Long> enlistments = new ConcurrentSkipListMap<>();

  private final List<PeerAddress> addresses = new ArrayList<>();
  private final Path parent;
  private final int electionTimeoutMs;

  RosterPeers(Path parent, int electionTimeoutMs) throws Exception {
    this.parent = parent;
    this.electionTimeoutMs = electionTimeoutMs;
    for (int port : ThreePeers.freePorts(4)) {
      addresses.add(PeerAddress.of(new NodeAddress("127.0.0.1", port), addresses.isEmpty()));
    }
    for (int i = 0; i < NEWCOMER; i++) {
      RaftDirectory.create(directory(i), ThreePeers.GROUP, addresses.get(i));
      start(i);
    }
    commit(config -> Proposals.appoint(config.at(), Proposals.member(node(0).text(), 1)));
    commit(config -> new Proposal.RaisePeerVersion(config.at(), node(0), 3, config.floor()));
    List<ShardMember> founders = List.of(member(0, true), member(1, false), member(2, false));
    change(new RosterChange.Initial(founders, new SlotRange(0, SlotRange.SLOTS - 1)));
  }

  /// Starts a member on its directory, or under a new generation.
  QuorumPeer start(int index) throws IOException {
    PeerAddress self =
        FreshMember.join(
            ThreePeers.GROUP, addresses.get(index), directory(index), ThreadLocalRandom.current());
    QuorumPeer peer =
        new QuorumPeer(
            new QuorumSettings(
                ThreePeers.GROUP, self, founders(), directory(index), electionTimeoutMs, 1_000));
    peer.quorum.enlisted(enlistments.getOrDefault(index, 0L));
    running.put(index, peer);
    return peer;
  }

  void kill(int index) {
    QuorumPeer peer = running.remove(index);
    peer.kill();
    assertThat(peer.failures).isEmpty();
  }

  /// Starts a member again without its directory.
  QuorumPeer wipe(int index) throws IOException {
    kill(index);
    RaftDirectory.delete(directory(index));
    return start(index);
  }

  Path directory(int index) {
    return parent.resolve("peer-" + index);
  }

  NodeId node(int index) {
    return new NodeId("n" + addresses.get(index).port());
  }

  ShardMember member(int index, boolean hasCopy) {
    return new ShardMember(node(index), addresses.get(index).node(), hasCopy);
  }

  /// The members that have bootstrapped the shard.
  List<PeerAddress> founders() {
    return addresses.subList(0, NEWCOMER);
  }

  RaftQuorum<GroupConfig, Outcome> raft(int index) {
    return running.get(index).quorum.raft();
  }

  /// The member that leads, once one does.
  int leader() {
    return Await.notNull(
        "a leader",
        () -> running.keySet().stream().filter(i -> raft(i).isLeader()).findFirst().orElse(null));
  }

  /// Lets a member lead.
  void lead(int index) {
    Await.until(
        index + " leads",
        () -> {
          int leader = leader();
          var _ = raft(leader).member().handOver(raft(index).self());
          return leader == index;
        });
  }

  /// Commits a change of the roster.
  Roster change(RosterChange change) throws Exception {
    return commit(
            config -> new Proposal.ChangeRoster(config.at(), node(0), 1, change, config.floor()))
        .roster();
  }

  /// Commits a proposal through the leader.
  GroupConfig commit(Function<GroupConfig, Proposal> proposal) throws Exception {
    QuorumPeer peer = running.get(leader());
    if (!(peer.read() instanceof Reading.Confirmed(GroupConfig config))) {
      return commit(proposal);
    }
    Outcome outcome = peer.propose(proposal.apply(config));
    assertThat(outcome).isInstanceOf(Outcome.Committed.class);
    return ((Outcome.Committed) outcome).config();
  }

  /// Starts the newcomer and waits until it is a learner.
  QuorumPeer enlist(boolean hasCopy) throws Exception {
    enlistments.put(NEWCOMER, change(new RosterChange.Enlist(member(NEWCOMER, hasCopy))).version());
    QuorumPeer peer = start(NEWCOMER);
    Await.until("it is a learner", peer.quorum::isAdmitted);
    return peer;
  }

  /// Commits a change, and waits until a member hears from the leader that Raft has followed it.
  void settle(RosterChange change, int asking) throws Exception {
    Roster roster = change(change);
    Await.until("settled", () -> running.get(asking).quorum.membership().matches(roster));
  }

  /// The committed membership as a member knows it: "VOTERS/LEARNERS", by index.
  String membership(int index) {
    MemberSet members = raft(index).member().committed().members();
    return indexes(members.voters()) + "/" + indexes(members.learners());
  }

  private String indexes(List<PeerAddress> members) {
    return IntStream.range(0, addresses.size())
        .filter(i -> members.stream().anyMatch(addresses.get(i)::isAt))
        .mapToObj(Integer::toString)
        .collect(Collectors.joining());
  }

  @Override
  public void close() {
    List.copyOf(running.keySet()).forEach(this::kill);
  }
}
