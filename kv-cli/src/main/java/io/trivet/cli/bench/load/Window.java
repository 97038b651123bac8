package io.trivet.cli.bench.load;

import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/// Hears when counting begins and ends, on the thread that runs the phase: the moments to read what
/// is to be divided by the operations, such as a server's CPU time.
public interface Window {
  /// Counting is about to begin; the load is already on, except in a phase that counts everything.
  void opened();

  /// A second of a phase by time is over, or what was left of its last.
  ///
  /// @param latenciesNs of all operations since counting began; asking interrupts the event loops
  default void passed(Supplier<Histogram> latenciesNs) {}

  /// Counting has just ended.
  void closed();
}
