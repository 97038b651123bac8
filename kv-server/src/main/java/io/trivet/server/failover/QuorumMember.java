package io.trivet.server.failover;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.jraft.FreshMember;
import io.trivet.raft.jraft.JRaftConfigQuorum;
import io.trivet.raft.jraft.PeerAddress;
import io.trivet.raft.jraft.QuorumSettings;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// This node's vote in one group, stored in the member's `raft` directory.
///
/// The vote runs from its first start until [#close], while the member's data is opened, replaced
/// or dropped (E12).
///
/// Threads: one at a time; [#contact] on any.
public final class QuorumMember implements Vote, AutoCloseable {
  /// Persistent: never change, never reuse.
  public static final String DIRECTORY = "raft";

  /// More elections than a proposal or a read may have to sit out.
  private static final int ANSWER_ELECTIONS = 3;

  private final PeerSide peers;
  private final RandomGenerator random;
  private final Consumer<ConfigQuorum> onStart;
  private final Consumer<Throwable> onFailure;
  private volatile @Nullable Running running;

  /// The vote once it has started.
  private record Running(JRaftConfigQuorum quorum, SharedQuorum shared) {}

  /// Starts nothing yet.
  ///
  /// @param peers stays the caller's, who closes it after the vote
  /// @param random names this node's identity in the quorum
  /// @param onStart given the quorum once the vote runs
  /// @param onFailure told when this member cannot go on: the node must stop
  public QuorumMember(
      PeerSide peers,
      RandomGenerator random,
      Consumer<ConfigQuorum> onStart,
      Consumer<Throwable> onFailure) {
    this.peers = peers;
    this.random = random;
    this.onStart = onStart;
    this.onFailure = onFailure;
  }

  /// The peer port that it uses.
  public PeerSide peers() {
    return peers;
  }

  @Override
  public Network network() {
    return new Network(peers.transport(), peers.links(), peers.raft().pulse());
  }

  @Override
  public void resume(GroupSettings settings, Path directory) throws IOException {
    if (running == null && !FreshMember.asksOthers(directory.resolve(DIRECTORY))) {
      running = start(settings, directory.resolve(DIRECTORY));
    }
  }

  /// {@inheritDoc} A founder without a directory first waits until the others have told it whether
  /// it may have voted before.
  @Override
  public Admitted join(GroupSettings settings, Path directory, Waiting waiting) throws IOException {
    Running present = running;
    if (present == null) {
      if (FreshMember.asksOthers(directory.resolve(DIRECTORY))) {
        waiting.begins();
      }
      present = start(settings, directory.resolve(DIRECTORY));
      running = present;
    }
    try {
      if (!present.quorum().isAdmitted()) {
        waiting.begins();
      }
      present.quorum().awaitAdmission();
      return new Admitted(present.shared().view(), peers.raft().recovery(), present.quorum());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted before the group admitted this node");
    }
  }

  private Running start(GroupSettings settings, Path directory) throws IOException {
    List<PeerAddress> members = settings.members().stream().map(QuorumMember::address).toList();
    PeerAddress own = address(settings.self());
    PeerAddress self =
        settings.bootstrap() == GroupSettings.Bootstrap.NOTHING
            ? FreshMember.join(settings.groupId(), own, directory, random)
            : FreshMember.enter(settings.groupId(), own, members, directory, peers.raft(), random);
    QuorumSettings quorum =
        new QuorumSettings(
            settings.groupId(),
            self,
            members,
            directory,
            settings.electionTimeoutMs(),
            ANSWER_ELECTIONS * settings.electionTimeoutMs());
    JRaftConfigQuorum started =
        JRaftConfigQuorum.start(quorum, settings.self().id(), peers.raft(), onFailure);
    started.watch(peers::committed);
    onStart.accept(started);
    return new Running(started, SharedQuorum.of(started));
  }

  /// The cluster map lists these members now; they matter until the group has admitted this one.
  public void contact(List<GroupMember> members) {
    Running present = running;
    if (present != null) {
      present.quorum().contact(members.stream().map(QuorumMember::address).toList());
    }
  }

  private static PeerAddress address(GroupMember member) {
    int priority = member.isVoter() ? PeerAddress.VOTER_PRIORITY : PeerAddress.DATA_PRIORITY;
    return new PeerAddress(member.peer().host(), member.peer().port(), 0, priority);
  }

  /// Stops voting.
  @Override
  public void close() {
    Running present = running;
    running = null;
    if (present != null) {
      present.quorum().close();
    }
  }
}
