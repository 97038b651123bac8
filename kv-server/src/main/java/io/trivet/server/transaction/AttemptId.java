package io.trivet.server.transaction;

/// Identifies one attempt at a transaction. A retry is a new attempt.
///
/// @param home the shard that coordinates the attempt and logs its decision
/// @param high random
/// @param low random
public record AttemptId(int home, long high, long low) {
  @Override
  public String toString() {
    return "%d-%016x%016x".formatted(home, high, low);
  }
}
