package io.trivet.storage.member;

import io.trivet.storage.checkpoint.RecoveryCheckpointer;
import io.trivet.storage.cold.ReadPool;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.memory.MemoryShare;
import io.trivet.storage.pack.TieredStore;
import io.trivet.storage.replay.Recovery;
import io.trivet.storage.replay.StartRoom;
import io.trivet.storage.store.RocksHome;
import io.trivet.storage.tier.Tiering;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.random.RandomGenerator;

/// Finishes what a crash interrupted in a data directory, and recovers a [Storage] from it.
final class StorageOpener {
  private StorageOpener() {}

  static Storage open(
      Path path,
      StorageOptions options,
      Tiering tiering,
      Clock clock,
      RandomGenerator random,
      StorageListener listener)
      throws IOException {
    DataDirectory directory = DataDirectory.open(path, listener);
    StorageSignals signals = new StorageSignals(listener);
    Recovery recovery = null;
    try (ReadPool loaders = loaders("recovery-load", options, clock);
        MemoryShare memory = options.memory().share()) {
      directory.deleteImages();
      CorruptCopy.finish(directory);
      CloneInstall.finish(directory);
      ImageOutcome image = ImageInstall.run(directory, options.rocks());
      Disk disk = RealDisk.at(directory.wal());
      recovery =
          Recovery.run(
              disk,
              // A member that was started by force begins anew with the same options.
              image == ImageOutcome.INSTALLED
                  ? options.log().withForceTruncate(false)
                  : options.log(),
              TieredStore.in(
                  signals.watch(new RocksHome(directory.checkpoint(), options.rocks())),
                  tiering.reader(),
                  tiering.tier() != null),
              options.databases(),
              options.encodingLimits(),
              random::nextLong,
              clock,
              loaders,
              signals,
              new StartRoom(memory, options.maxMemoryBytes(), random)
                  .withCheckpoints(new RecoveryCheckpointer(options.checkpoint(), clock)));
      AccessHistoryFile.load(directory.path(), recovery.keyspace(), clock.wallMs());
      ReadPool standbyLoaders = loaders("standby-load", options, clock);
      Storage storage =
          new Storage(
              options, clock, random, listener, directory, image, disk, recovery, standbyLoaders);
      storage.tiering(tiering);
      signals.storage(storage);
      return storage;
    } finally {
      if (recovery == null) {
        directory.close();
      }
    }
  }

  private static ReadPool loaders(String name, StorageOptions options, Clock clock) {
    return new ReadPool(name, clock)
        .start(options.coldReadThreads().forReplay(), Storage.LOADER_THREADS);
  }
}
