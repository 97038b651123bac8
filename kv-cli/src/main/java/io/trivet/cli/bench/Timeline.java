package io.trivet.cli.bench;

import io.trivet.cli.bench.process.Steal;
import java.io.PrintWriter;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;
import org.jspecify.annotations.Nullable;

/// Writes the latencies of each second as it ends, as comma-separated values: a line for each
/// latency, to two digits, with the operations that took so long. Percentiles of any seconds can be
/// had from that, which they cannot from the percentiles of each.
///
/// Threads: the one that runs the phase.
final class Timeline {
  private static final int DIGITS = 2;
  private static final long NS_PER_US = 1000;

  private final PrintWriter out;
  private @Nullable Histogram before;
  private long stolenMs;

  Timeline(PrintWriter out) {
    this.out = out;
  }

  void begin() {
    out.println("end_ms,stolen_ms,latency_us,operations");
    stolenMs = Steal.totalMs();
  }

  /// @param all latencies in nanoseconds since the beginning
  void add(Histogram all) {
    Histogram fresh = all.copy();
    if (before != null) {
      fresh.subtract(before);
    }
    before = all;
    long stolenBeforeMs = stolenMs;
    stolenMs = Steal.totalMs();
    String second = System.currentTimeMillis() + "," + (stolenMs - stolenBeforeMs) + ",";
    for (HistogramIterationValue each : coarseUs(fresh).recordedValues()) {
      out.println(second + each.getValueIteratedTo() + "," + each.getCountAtValueIteratedTo());
    }
    out.flush();
  }

  private static Histogram coarseUs(Histogram latenciesNs) {
    Histogram coarse = new Histogram(DIGITS);
    for (HistogramIterationValue each : latenciesNs.recordedValues()) {
      coarse.recordValueWithCount(
          each.getValueIteratedTo() / NS_PER_US, each.getCountAtValueIteratedTo());
    }
    return coarse;
  }
}
