package io.trivet.cli.cluster;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Polls a cluster until something has happened, and prints its progress meanwhile.
///
/// Threads: one.
final class OperationWatch {
  private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(25);
  private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /// Between two progress lines, unless a move has ended.
  private static final long LINE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

  /// Longer than a restart of all nodes usually takes.
  private static final long SILENCE_NS = TimeUnit.MINUTES.toNanos(2);

  private final LeaderClient cluster;
  private final Consumer<String> out;
  private Activity last;
  private long answeredNs = System.nanoTime();
  private long lineNs = System.nanoTime();
  private long shownMoves = -1;
  private List<String> shownNotes = List.of();

  /// @param out receives the progress lines
  OperationWatch(LeaderClient cluster, Consumer<String> out) {
    this.cluster = cluster;
    this.out = out;
    this.last = Activity.of(cluster.map());
  }

  /// The first report that will do, or the last one when the time is up or the thread is
  /// interrupted.
  ///
  /// @throws IOException if the cluster refuses the user, or no node has answered for minutes
  Activity until(Predicate<Activity> isOver, long timeoutMs) throws IOException {
    long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    for (long pauseNs = FIRST_PAUSE_NS; ; pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS)) {
      boolean isAnswer = poll();
      if (isOver.test(last)
          || System.nanoTime() - deadlineNs >= 0
          || Thread.currentThread().isInterrupted()) {
        return last;
      }
      if (isAnswer) {
        show(last);
      }
      LockSupport.parkNanos(pauseNs);
    }
  }

  private boolean poll() throws IOException {
    try {
      last = cluster.activity();
      answeredNs = System.nanoTime();
      return true;
    } catch (LeaderClient.SilenceException e) {
      if (System.nanoTime() - answeredNs >= SILENCE_NS) {
        throw new IOException("no node of the cluster answers: " + e.getMessage(), e);
      }
      showNotes(List.of("waiting: no node of the cluster answers"));
      return false;
    }
  }

  private void show(Activity now) {
    OperationStatus open = now.openOperation();
    boolean isDue = System.nanoTime() - lineNs >= LINE_INTERVAL_NS;
    if (open != null && (isDue || open.doneMoves() != shownMoves)) {
      out.accept(open.summary());
      shownMoves = open.doneMoves();
    }
    if (isDue) {
      now.repairs().forEach(repair -> out.accept("repairing " + repair.text()));
      lineNs = System.nanoTime();
    }
    List<String> notes = new ArrayList<>();
    now.obstacles().forEach(obstacle -> notes.add("waiting: " + obstacle));
    showNotes(notes);
  }

  /// Prints a note when it appears, not for as long as it holds.
  private void showNotes(List<String> notes) {
    notes.stream().filter(note -> !shownNotes.contains(note)).forEach(out);
    shownNotes = notes;
  }
}
