package io.trivet.storage.replay;

import io.trivet.storage.checkpoint.RecoveryCheckpointer;
import io.trivet.storage.cold.PageEviction;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.time.Clock;
import io.trivet.storage.txn.Workload;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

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
    int frames = random.nextBoolean() ? 10 : 1_000;
    return checkpointing(none(), clock, () -> random.nextInt(frames) == 0, _ -> {});
  }

  /// Keeps all keys but evicts their pages between frames, even those that opening a key loads.
  static StartRoom evictingPages(Clock clock) {
    StartRoom ample = new StartRoom(MemoryBudget.unlimited().share(), 0, new SplittableRandom(1));
    return checkpointing(
        ample,
        clock,
        () -> true,
        keyspace -> {
          keyspace.limits(Workload.SMALL); // by default, a replayed collection fits in its root
          new PageEviction().evict(keyspace);
        });
  }

  private static StartRoom checkpointing(
      StartRoom memory, Clock clock, BooleanSupplier isDue, Consumer<Keyspace> afterCheckpoint) {
    RecoveryCheckpoints writer = new RecoveryCheckpointer(SimStart.CHECKPOINT, clock);
    return memory.withCheckpoints(
        new RecoveryCheckpoints() {
          @Override
          public CheckpointManifest write(
              Keyspace keyspace,
              CheckpointStore store,
              CheckpointManifest last,
              GroupLog log,
              long sequence)
              throws IOException {
            CheckpointManifest written = writer.write(keyspace, store, last, log, sequence);
            afterCheckpoint.accept(keyspace);
            return written;
          }

          @Override
          public boolean isDue(StartRoom room) {
            return isDue.getAsBoolean();
          }
        });
  }
}
