package io.trivet.raft.jraft;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.QuorumRecovery;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds and rebuilds lost quorums among the Raft members on one node (ADR 0042).
///
/// A quorum is rebuilt only if no majority answers, and so many of its voters ask for admission
/// under generations that it has not admitted that the rest are no majority. Their addresses are
/// then known not to run the old quorum. The voters are those in this member's log, unless
/// [ClusterRecovery] knows newer ones.
///
/// Threads: any that may wait; one rebuild at a time.
final class LostQuorums implements QuorumRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LostQuorums.class);
  static final String NO_STATE = "this member has no state to rebuild it from";
  private static final int MAJORITY_ANSWERS_MS = 2_000;

  private final Map<String, Local<?, ?>> members = new ConcurrentSkipListMap<>();

  /// How many of a set of voters have lost their state.
  record Losses(int lost, int voters) {

    boolean isQuorumLost() {
      return 2 * lost >= voters;
    }
  }

  /// Asks one member.
  @FunctionalInterface
  interface Question {
    Status ask(Local<?, ?> member, boolean hasMajority) throws IOException;
  }

  /// Changes one member; returns why not, or null.
  @FunctionalInterface
  interface Repair {
    @Nullable String apply(Local<?, ?> member) throws IOException;
  }

  /// The member of one group.
  record Local<S, O>(QuorumSettings settings, MemberLifecycle<S, O> lifecycle) {

    MemberLifecycle.Running<S, O> running() {
      return Objects.requireNonNull(lifecycle.running(), "running");
    }

    CompletableFuture<Boolean> hasMajority() {
      CompletableFuture<Boolean> answer = new CompletableFuture<>();
      running().member().readIndex(status -> answer.complete(status.isOk()));
      return answer.completeOnTimeout(false, MAJORITY_ANSWERS_MS, TimeUnit.MILLISECONDS);
    }

    /// The newest state in its files, committed or not.
    S stored() throws IOException {
      return Salvage.read(lifecycle.storage(), running().machine().decider()).state();
    }

    Status status(boolean hasMajority) throws IOException {
      if (hasMajority) {
        return new Status(settings.groupId(), true, 0, 0, 0, List.of(), null);
      }
      S stored = stored();
      List<NodeId> inSync =
          stored instanceof GroupConfig config ? config.inSync().nodes() : List.of();
      Losses losses = losses(List.of());
      long version = running().machine().decider().version(stored);
      return new Status(
          settings.groupId(), false, losses.lost(), losses.voters(), version, inSync, null);
    }

    /// Of the worst hit among the sets of voters that must each have a majority: two during a
    /// change.
    ///
    /// @param newer voters that have replaced those in this member's log; empty if none are known
    Losses losses(List<PeerAddress> newer) {
      return (newer.isEmpty() ? electorates() : List.of(newer))
          .stream()
              .map(voters -> new Losses(lostOf(voters), voters.size()))
              .max(Comparator.comparing(Losses::isQuorumLost).thenComparingInt(Losses::lost))
              .orElseThrow();
    }

    private List<List<PeerAddress>> electorates() {
      MembershipHistory.Entry newest = lifecycle.storage().memberships().newest();
      if (newest.isJoint()) {
        return List.of(newest.oldVoters(), newest.members().voters());
      }
      return List.of(newest.index() == 0 ? settings.members() : newest.members().voters());
    }

    /// How many of these voters have lost their state. A newly enlisted member asks too, but takes
    /// nobody's place.
    private int lostOf(List<PeerAddress> voters) {
      MemberSet committed = running().member().committed().members();
      return (int)
          running().member().applicants().stream()
              .filter(each -> voters.stream().anyMatch(it -> it.isAt(each) && !it.isSame(each)))
              .filter(each -> !committed.contains(each))
              .filter(each -> !lifecycle.storage().memberships().hasAdmitted(each))
              .count();
    }

    /// Why the majority that has answered is in doubt; null if it is not. A survivor that still
    /// leads begins to admit a returning member, whose heartbeats confirm its reads until it steps
    /// down.
    @Nullable String doubt() {
      return losses(List.of()).lost() == 0
          ? null
          : "a member is being admitted, so it is not known yet whether the quorum is lost;"
              + " repeat the command";
    }

    /// Rebuilds the quorum from this member's own state, if it is lost.
    @Nullable String rebuild() throws IOException {
      if (hasMajority().join()) {
        return doubt(); // null as after a request that is repeated
      }
      Decider<S, O> decider = running().machine().decider();
      // Every node keeps the map outside the quorum too, and proposes it to an empty one.
      if (decider.version(stored()) == 0 && !(decider instanceof MapDecider)) {
        return NO_STATE;
      }
      return rebuild(List.of(), decider::rebuilt);
    }

    /// Rebuilds a quorum in which no majority has answered, if enough voters are known to be lost.
    ///
    /// @param newer see [#losses]
    /// @param continuation see [MemberLifecycle#rebuild]
    @Nullable String rebuild(List<PeerAddress> newer, UnaryOperator<S> continuation)
        throws IOException {
      Losses losses = losses(newer);
      if (!losses.isQuorumLost()) {
        return ("only %d of its %d members are known to have lost their state, and the others may"
                + " still serve; start them, with an empty dir if the disk is lost")
            .formatted(losses.lost(), losses.voters());
      }
      lifecycle.rebuild(continuation);
      return null;
    }
  }

  /// The member of a group has started.
  void add(Local<?, ?> member) {
    members.put(member.settings().groupId(), member);
  }

  /// It stops.
  void remove(String groupId) {
    members.remove(groupId);
  }

  /// The member of a shard's group; null if none runs.
  @SuppressWarnings("unchecked") // its decider has these types
  @Nullable Local<GroupConfig, Outcome> ofShard(String groupId) {
    Local<?, ?> member = members.get(groupId);
    return member != null && member.running().machine().decider() instanceof ConfigDecider
        ? (Local<GroupConfig, Outcome>) member
        : null;
  }

  @Override
  public List<Status> survey() {
    return survey(Local::status);
  }

  /// Asks each member, once it is known whether its majority answers.
  List<Status> survey(Question question) {
    List<Local<?, ?>> present = List.copyOf(members.values());
    List<CompletableFuture<Boolean>> answers = present.stream().map(Local::hasMajority).toList();
    return IntStream.range(0, present.size())
        .mapToObj(i -> ask(question, present.get(i), answers.get(i).join()))
        .toList();
  }

  private static Status ask(Question question, Local<?, ?> member, boolean hasMajority) {
    String groupId = member.settings().groupId();
    try {
      return question.ask(member, hasMajority);
    } catch (IOException e) {
      LOG.warn("the Raft files cannot be read for a recovery group={}", groupId, e);
      return new Status(groupId, false, 0, 0, 0, List.of(), null);
    }
  }

  @Override
  public @Nullable String rebuild(String groupId) {
    return rebuild(groupId, member -> member.rebuild());
  }

  /// Repairs the member of a group, while no other repair runs.
  synchronized @Nullable String rebuild(String groupId, Repair repair) {
    Local<?, ?> member = members.get(groupId);
    try {
      return member == null ? "this node is no member of it" : repair.apply(member);
    } catch (IOException e) {
      LOG.error("the quorum was not rebuilt; repeat the recovery group={}", groupId, e);
      return String.valueOf(e.getMessage());
    }
  }
}
