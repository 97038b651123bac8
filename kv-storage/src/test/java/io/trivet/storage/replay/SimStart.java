package io.trivet.storage.replay;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.cold.ColdReader;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.store.StoreHome;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.value.EncodingLimits;
import java.io.IOException;

/// The start of a simulated node, whose log and checkpoints are so small that a short life has many
/// segments and batches, and whose memory has no room for anything that it need not keep.
final class SimStart {
  static final int DATABASES = 2;
  static final CheckpointOptions CHECKPOINT = new CheckpointOptions(40, 6000, 150, 48);

  private static final LogOptions LOG =
      LogOptions.defaults()
          .withRingBytes(1 << 14)
          .withSegmentBytes(1 << 13)
          .withBypassBytes(1 << 16)
          .withRetainedBytes(0);

  private SimStart() {}

  /// Recovers, with everything to be read where it is missed.
  static Recovery recover(SimDisk disk, StoreHome store, SettableClock clock) throws IOException {
    return recover(disk, store, clock, StartRooms.none());
  }

  /// The same in a given room.
  static Recovery recover(SimDisk disk, StoreHome store, SettableClock clock, StartRoom room)
      throws IOException {
    Recovery recovered =
        Recovery.run(
            disk,
            LOG,
            store,
            DATABASES,
            EncodingLimits.defaults(),
            () -> 4711,
            clock,
            Runnable::run,
            new LogListener() {},
            room);
    recovered
        .keyspace()
        .coldKeys(new ColdReader(recovered.keyspace(), recovered.store(), clock, 1));
    return recovered;
  }
}
