package io.trivet.storage.replay;

import io.trivet.storage.checkpoint.RecoveryCheckpointer;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.SplittableRandom;

/// Memory for simulated starts.
public final class StartRooms {
  private StartRooms() {}

  /// For nothing that a start need not keep: whatever it has read goes as soon as it may.
  public static StartRoom none() {
    return new StartRoom(MemoryBudget.unlimited().share(), 1, new SplittableRandom(1));
  }

  /// The same for a recovery that may write a checkpoint before any frame, or writes none.
  public static StartRoom checkpointing(Clock clock, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    RecoveryCheckpoints writer = new RecoveryCheckpointer(SimStart.CHECKPOINT, clock);
    int frames = random.nextBoolean() ? 10 : 1_000;
    return none()
        .withCheckpoints(
            new RecoveryCheckpoints() {
              @Override
              public CheckpointManifest write(
                  Keyspace keyspace,
                  CheckpointStore store,
                  CheckpointManifest last,
                  GroupLog log,
                  long sequence)
                  throws IOException {
                return writer.write(keyspace, store, last, log, sequence);
              }

              @Override
              public boolean isDue(StartRoom room) {
                return random.nextInt(frames) == 0;
              }
            });
  }
}
