package io.trivet.storage.replay;

import io.trivet.storage.checkpoint.Checkpointer;
import java.io.IOException;
import java.util.random.RandomGenerator;

/// The checkpointer's part in a life in one thread, where others work while it waits for the store.
final class CheckpointSteps {
  private final Checkpointer checkpointer;
  private final RandomGenerator random;
  private boolean isWaiting;

  CheckpointSteps(Checkpointer checkpointer, RandomGenerator random) {
    this.checkpointer = checkpointer;
    this.random = random;
  }

  /// Whether a step waits for the store.
  boolean isWaiting() {
    return isWaiting;
  }

  /// Does some steps, unless it is one of them that waits.
  void some() throws IOException {
    if (!isWaiting) {
      isWaiting = true;
      for (int i = random.nextInt(8); i >= 0; i--) {
        checkpointer.step();
      }
      isWaiting = false;
    }
  }
}
