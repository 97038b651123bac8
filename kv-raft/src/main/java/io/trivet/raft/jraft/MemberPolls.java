package io.trivet.raft.jraft;

import com.google.protobuf.Message;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.jraft.MembershipRule.Report;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// What the other members last told the leader about their generation and progress.
///
/// The library's own test of a new member lets it miss 1,000 entries, which here is the whole log,
/// and it keeps what it knows of the others to itself. So the leader asks.
///
/// Threads: that of the [Reconciler].
final class MemberPolls {
  private static final int ANSWER_MS = 1_000;
  private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(2);

  /// A member that has caught up is asked less often. The leader polls for as long as a copy is
  /// being transferred, and many times a second.
  private static final long CAUGHT_UP_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Message question;
  private final NettyRpcClient peers;
  private final Executor thread;
  private final Set<NodeAddress> asking = new HashSet<>();
  private final Map<NodeAddress, Answer> answers = new HashMap<>();

  /// @param leaderApplied the leader's applied index when it asked
  private record Answer(MemberProgress progress, long leaderApplied, long askedNs) {}

  MemberPolls(String groupId, NettyRpcClient peers, Executor thread) {
    this.question = new JoinRequest.Poll(groupId).encode();
    this.peers = peers;
    this.thread = thread;
  }

  /// Asks these members again where that is due, and returns the recent answers that they gave
  /// before.
  ///
  /// A member of a quorum that was lost and rebuilt is left out until it has a new generation
  /// ([ProgressExchange]), because its log is of another history.
  ///
  /// @param own the leader's progress
  /// @param neededIndex that a member must have applied to count as caught up
  List<Report> poll(List<PeerAddress> members, MemberProgress own, long neededIndex) {
    long nowNs = System.nanoTime();
    answers.values().removeIf(answer -> nowNs - answer.askedNs() > FRESH_NS);
    List<Report> reports = new ArrayList<>();
    for (PeerAddress member : members) {
      Answer answer = answers.get(member.node());
      boolean isDue = true;
      if (answer != null && !Salvage.isRebuiltBetween(answer.progress().term(), own.term())) {
        MemberProgress theirs = answer.progress();
        boolean isCaughtUp =
            theirs.applied() >= neededIndex
                && theirs.stored() >= Math.max(neededIndex, answer.leaderApplied());
        reports.add(new Report(member.withGeneration(theirs.generation()), isCaughtUp));
        isDue = !isCaughtUp || nowNs - answer.askedNs() >= CAUGHT_UP_NS;
      }
      if (isDue) {
        ask(member, own.applied(), nowNs);
      }
    }
    return reports;
  }

  private void ask(PeerAddress member, long leaderApplied, long nowNs) {
    NodeAddress node = member.node();
    if (asking.add(node)) {
      peers.ask(
          member.endpoint(),
          question,
          ANSWER_MS,
          thread,
          reply -> {
            asking.remove(node);
            MemberProgress progress = MemberProgress.decode(reply);
            if (progress == null) {
              answers.remove(node);
            } else {
              answers.put(node, new Answer(progress, leaderApplied, nowNs));
            }
          });
    }
  }
}
