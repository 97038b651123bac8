package io.trivet.server.session;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.view.LoopFacts;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/// Counts the reads, writes and turns of event loops; nothing is counted for a single command.
///
/// Threads: any.
final class LoopCounters {
  private final LongAdder reads = new LongAdder();
  private final LongAdder writes = new LongAdder();
  private final LongAdder turns = new LongAdder();
  private final LongAdder turnsNs = new LongAdder();

  @GuardedBy("this")
  private Sample last = Sample.NONE;

  @GuardedBy("this")
  private Sample beforeLast = Sample.NONE;

  private record Sample(long atNs, long turns, long turnsNs) {
    static final Sample NONE = new Sample(0, -1, 0);
  }

  void countRead() {
    reads.increment();
  }

  void countWrite() {
    writes.increment();
  }

  void countTurn(long durationNs) {
    turns.increment();
    turnsNs.add(durationNs);
  }

  /// Takes the counts of now for the rates; called about once a second.
  synchronized void sample(long nowNs) {
    beforeLast = last;
    last = new Sample(nowNs, turns.sum(), turnsNs.sum());
  }

  synchronized void reset() {
    reads.reset();
    writes.reset();
    turns.reset();
    turnsNs.reset();
    last = Sample.NONE;
    beforeLast = Sample.NONE;
  }

  synchronized LoopFacts facts() {
    long recent = beforeLast.equals(Sample.NONE) ? 0 : last.turns() - beforeLast.turns();
    return new LoopFacts(
        reads.sum(),
        writes.sum(),
        turns.sum(),
        turnsNs.sum(),
        recent * TimeUnit.SECONDS.toNanos(1) / Math.max(1, last.atNs() - beforeLast.atNs()),
        recent == 0 ? 0 : (last.turnsNs() - beforeLast.turnsNs()) / recent);
  }
}
