package io.trivet.server.forward;

import java.util.function.BooleanSupplier;

/// Waits for what a server's threads do.
final class Conditions {
  private Conditions() {}

  /// Returns when the condition holds. The test's timeout ends the wait.
  static void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (Thread.interrupted()) {
        throw new AssertionError("the condition did not hold in time");
      }
      Thread.yield();
    }
  }
}
