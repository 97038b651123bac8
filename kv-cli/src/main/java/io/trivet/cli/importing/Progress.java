package io.trivet.cli.importing;

import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Tells how far a step has got: at a terminal in one line that is drawn again and again, else in a
/// plain line every few seconds.
///
/// ```
/// loading [########------------]  41%  2,050,000 keys  612,000 keys/s  0:05 left
/// ```
///
/// Threads: one; [#say] and [#waiting] any.
final class Progress implements AutoCloseable {
  private static final long DRAW_NS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long LINE_NS = TimeUnit.SECONDS.toNanos(5);
  private static final int BAR_WIDTH = 20;
  private static final int LINE_WIDTH = 79;
  private static final String ERASE = "\r\033[K";

  private final PrintWriter out;
  private final boolean isTerminal;
  private final LongSupplier clockNs;

  private String step = "";
  private String unit = "";
  private long total;
  private long beganNs;
  private long shownNs;
  private boolean isDrawn;

  Progress(PrintWriter out, boolean isTerminal, LongSupplier clockNs) {
    this.out = out;
    this.isTerminal = isTerminal;
    this.clockNs = clockNs;
    shownNs = clockNs.getAsLong();
  }

  /// A step begins.
  ///
  /// @param size of all its work; 0 if nobody knows
  /// @param counted what its rate is told in
  void begin(String name, long size, String counted) {
    step = name;
    total = size;
    unit = counted;
    beganNs = clockNs.getAsLong();
  }

  /// @param done of the size of the step
  /// @param count of what is counted
  void advance(long done, long count) {
    if (!isDue()) {
      return;
    }
    double seconds = Math.max(1, clockNs.getAsLong() - beganNs) / 1e9;
    String rate = "%,d %s  %,d/s".formatted(count, unit, Math.round(count / seconds));
    if (total == 0 || done == 0) {
      show(step + "  " + rate);
      return;
    }
    double share = Math.min(1, (double) done / total);
    int filled = (int) (share * BAR_WIDTH);
    String bar = isTerminal ? " [" + "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled) + "]" : "";
    long left = Math.round(seconds * (1 - share) / share);
    show(
        "%s%s %3d%%  %s  %d:%02d left"
            .formatted(step, bar, (int) (100 * share), rate, left / 60, left % 60));
  }

  /// Tells of a state that has no end of its own.
  void status(String text) {
    if (isDue()) {
      show(text);
    }
  }

  synchronized void waiting(String whatFor) {
    status("waiting for " + whatFor);
  }

  /// Seconds since the step began.
  double seconds() {
    return (clockNs.getAsLong() - beganNs) / 1e9;
  }

  /// A line that stays.
  synchronized void say(String text) {
    end();
    out.println(text);
    out.flush();
  }

  /// Takes the drawn line away.
  synchronized void end() {
    if (isDrawn) {
      out.print(ERASE);
      out.flush();
      isDrawn = false;
    }
  }

  @Override
  public void close() {
    end();
  }

  private boolean isDue() {
    return clockNs.getAsLong() - shownNs >= (isTerminal ? DRAW_NS : LINE_NS);
  }

  private synchronized void show(String text) {
    shownNs = clockNs.getAsLong();
    if (isTerminal) {
      out.print(ERASE + text.substring(0, Math.min(text.length(), LINE_WIDTH)));
      isDrawn = true;
    } else {
      out.println(text);
    }
    out.flush();
  }
}
