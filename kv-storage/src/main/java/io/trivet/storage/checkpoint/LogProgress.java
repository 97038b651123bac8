package io.trivet.storage.checkpoint;

import io.trivet.storage.log.GroupLog;
import io.trivet.storage.txn.KeyspaceTxn;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// The stable sequence of a log, for committed and applied positions that others decide.
///
/// A standby has frames in its log, and knows that they are committed, before it has applied them.
/// A checkpoint that claimed such a frame would let the log be dropped below an effect that is
/// nowhere (I10). So nothing above the applied position counts as committed here.
///
/// Threads: any.
public final class LogProgress implements StableSequence {

  private final GroupLog log;
  private final LongSupplier committedSequence;
  private final LongSupplier appliedSequence;
  private final BooleanSupplier isWriting;

  /// Of a node that applies before it appends.
  public LogProgress(GroupLog log, LongSupplier committedSequence) {
    this(log, committedSequence, () -> Long.MAX_VALUE);
  }

  /// @param appliedSequence up to where the keyspace shows the log; anything above the log's end if
  ///   it shows it all
  public LogProgress(GroupLog log, LongSupplier committedSequence, LongSupplier appliedSequence) {
    this(log, committedSequence, appliedSequence, () -> false);
  }

  /// @param isWriting whether the node is a primary that takes writes
  public LogProgress(
      GroupLog log,
      LongSupplier committedSequence,
      LongSupplier appliedSequence,
      BooleanSupplier isWriting) {
    this.log = log;
    this.committedSequence = committedSequence;
    this.appliedSequence = appliedSequence;
    this.isWriting = isWriting;
  }

  /// The state before the first frame is committed from the start, by a sequence of its own
  /// ([KeyspaceTxn#INITIAL_STATE]) at which no frame ends: a checkpoint that named it could not be
  /// found in the log again.
  @Override
  public long committedSequence() {
    // In this order: "all is applied" says nothing of what a later primary commits after it.
    long told = committedSequence.getAsLong();
    long committed = Math.min(told, appliedSequence.getAsLong());
    return committed <= KeyspaceTxn.INITIAL_STATE ? 0 : committed;
  }

  @Override
  public long stableSequence() {
    return Math.min(committedSequence(), log.durableSequence());
  }

  @Override
  public boolean expectsCommit() {
    return isWriting.getAsBoolean()
        && !log.isDiskFull()
        && committedSequence.getAsLong() < log.appendedSequence();
  }

  @Override
  public int epochOf(long sequence) {
    return log.epochs().epochOf(sequence);
  }

  @Override
  public int lastEpoch() {
    return log.lastEpoch();
  }

  @Override
  public void makeDurable() throws IOException {
    if (log.durableSequence() < committedSequence()) {
      log.sync();
    }
  }
}
