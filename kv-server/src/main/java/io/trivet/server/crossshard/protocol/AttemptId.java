package io.trivet.server.crossshard.protocol;

import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Identifies one attempt at a transaction. A retry is a new attempt.
///
/// @param home the shard that coordinates the attempt and logs its decision
/// @param high home's [#epoch] in the upper half; the rest is random
/// @param low random
public record AttemptId(int home, long high, long low) {
  /// The shard number of a single node or a standalone group. Persistent: never change.
  public static final int STANDALONE = 0;

  /// A new id for an attempt that begins in this epoch of its home.
  static AttemptId random(int home, int epoch, RandomGenerator random) {
    long high = (long) epoch << Integer.SIZE | random.nextLong() >>> Integer.SIZE;
    return new AttemptId(home, high, random.nextLong());
  }

  /// The only epoch of its home in which it can have been decided (T6).
  int epoch() {
    return (int) (high >>> Integer.SIZE);
  }

  /// Written out, because the generated methods are slow until they are fully compiled.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof AttemptId that
        && home == that.home
        && high == that.high
        && low == that.low;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(high ^ low);
  }

  @Override
  public String toString() {
    return "%d-%016x%016x".formatted(home, high, low);
  }
}
