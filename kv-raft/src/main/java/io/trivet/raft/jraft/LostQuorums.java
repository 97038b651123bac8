package io.trivet.raft.jraft;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.QuorumRecovery;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds and rebuilds lost quorums among the Raft members on one node (ADR 0042).
///
/// A quorum is rebuilt only if no majority answers, and so many of its voters ask for admission
/// under generations that it has not admitted that the rest are no majority. Their addresses are
/// then known not to run the old quorum. The voters are those in this member's log.
///
/// Threads: any that may wait; one rebuild at a time.
final class LostQuorums implements QuorumRecovery {
  private static final Logger LOG = LoggerFactory.getLogger(LostQuorums.class);
  private static final int MAJORITY_ANSWERS_MS = 2_000;

  private final Map<String, Local<?, ?>> members = new ConcurrentSkipListMap<>();

  /// The member of one group.
  record Local<S, O>(QuorumSettings settings, MemberLifecycle<S, O> lifecycle) {

    private MemberLifecycle.Running<S, O> running() {
      return Objects.requireNonNull(lifecycle.running(), "running");
    }

    private CompletableFuture<Boolean> hasMajority() {
      CompletableFuture<Boolean> answer = new CompletableFuture<>();
      running().member().readIndex(status -> answer.complete(status.isOk()));
      return answer.completeOnTimeout(false, MAJORITY_ANSWERS_MS, TimeUnit.MILLISECONDS);
    }

    private Status status(boolean hasMajority) throws IOException {
      if (hasMajority) {
        return new Status(settings.groupId(), true, 0, 0, List.of());
      }
      Decider<S, O> decider = running().machine().decider();
      Salvage<S> salvage = Salvage.read(lifecycle.storage(), decider);
      List<NodeId> inSync =
          salvage.state() instanceof GroupConfig config
              ? config.inSync().members().stream().map(Member::node).toList()
              : List.of();
      return new Status(
          settings.groupId(), false, rejoining(), decider.version(salvage.state()), inSync);
    }

    /// The sets of voters that must each have a majority: two during a change.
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

    private int rejoining() {
      return electorates().stream().mapToInt(this::lostOf).max().orElseThrow();
    }

    /// A survivor that still leads begins to admit a returning member, whose heartbeats confirm its
    /// reads until it steps down.
    private boolean isMajorityInDoubt() {
      return rejoining() > 0;
    }

    private @Nullable String rebuild() throws IOException {
      Status status = status(hasMajority().join());
      if (status.hasMajority()) {
        return isMajorityInDoubt()
            ? "a member is being admitted, so it is not known yet whether the quorum is lost;"
                + " repeat the command"
            : null; // as after a request that is repeated
      }
      // Every node keeps the map outside the quorum too, and proposes it to an empty one.
      if (status.version() == 0 && !(running().machine().decider() instanceof MapDecider)) {
        return "this member has no state to rebuild it from";
      }
      List<List<PeerAddress>> electorates = electorates();
      if (electorates.stream().allMatch(voters -> 2 * lostOf(voters) < voters.size())) {
        return ("only %d of its %d members are known to have lost their state, and the others may"
                + " still serve; start them, with an empty dir if the disk is lost")
            .formatted(status.rejoining(), electorates.getFirst().size());
      }
      lifecycle.rebuild();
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

  @Override
  public List<Status> survey() {
    List<Local<?, ?>> present = List.copyOf(members.values());
    List<CompletableFuture<Boolean>> answers = present.stream().map(Local::hasMajority).toList();
    return IntStream.range(0, present.size())
        .mapToObj(i -> status(present.get(i), answers.get(i).join()))
        .toList();
  }

  private static Status status(Local<?, ?> member, boolean hasMajority) {
    String groupId = member.settings().groupId();
    try {
      return member.status(hasMajority);
    } catch (IOException e) {
      LOG.warn("the Raft files cannot be read for a recovery group={}", groupId, e);
      return new Status(groupId, false, 0, 0, List.of());
    }
  }

  @Override
  public synchronized @Nullable String rebuild(String groupId) {
    Local<?, ?> member = members.get(groupId);
    try {
      return member == null ? "this node is no member of it" : member.rebuild();
    } catch (IOException e) {
      LOG.error("the quorum was not rebuilt; repeat the recovery group={}", groupId, e);
      return String.valueOf(e.getMessage());
    }
  }
}
