package io.trivet.raft.jraft;

import io.trivet.raft.group.LogEndTally;
import io.trivet.raft.jraft.LogEndExchange.Question;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// One attempt to confirm a member's applied state by a [LogEndTally], without the Raft leader.
///
/// It gives up at the first answer that does not confirm, so that a silent voter cannot delay the
/// Raft read that follows.
///
/// Threads: begun on any; the answers come on the event loop of the peer port.
final class LogEndRead {
  private final Consumer<Boolean> done;
  private LogEndTally tally;
  private boolean isDone;

  private LogEndRead(LogEndTally tally, Consumer<Boolean> done) {
    this.tally = tally;
    this.done = done;
  }

  /// Asks the voters. Does not block.
  ///
  /// @param done told once whether the member has applied all that was committed before the call
  static void begin(
      String groupId,
      RaftMember member,
      LogEndExchange exchange,
      NettyRpcClient peers,
      Consumer<Boolean> done) {
    long appliedIndex = member.appliedIndex();
    RaftStorage storage = member.storage();
    MembershipHistory.Entry membership = storage.memberships().at(appliedIndex);
    List<PeerAddress> voters = membership.members().voters();
    // The library applies entries from memory, so the stored memberships may lag.
    if (membership.isJoint()
        || storage.lastIndex() != appliedIndex
        || !member.hasVoters(membership.members())) {
      done.accept(false);
      return;
    }
    LogEndRead read = new LogEndRead(LogEndTally.of(appliedIndex, voters.size()), done);
    List<Question> questions = new ArrayList<>();
    for (PeerAddress voter : voters) {
      if (voter.isSame(storage.self())) {
        read.tally = read.tally.with(appliedIndex);
      } else if (LogEndExchange.canAsk(peers, voter)) {
        questions.add(new Question(groupId, voter, peers, read::count));
      }
    }
    if (questions.size() < Math.max(1, read.tally.missing()) || !exchange.ask(questions)) {
      done.accept(false);
    }
  }

  private void count(long lastIndex) {
    tally = tally.with(lastIndex);
    if (!isDone && (tally.isConfirmed() || !tally.accepts(lastIndex))) {
      isDone = true;
      done.accept(tally.isConfirmed());
    }
  }
}
