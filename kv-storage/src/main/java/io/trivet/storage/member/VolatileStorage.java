package io.trivet.storage.member;

import io.trivet.storage.checkpoint.KeyDump;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFile;
import io.trivet.storage.disk.MemoryDisk;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.keyspace.SlotTransfer;
import io.trivet.storage.log.LogBeginning;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.memory.MemoryShare;
import io.trivet.storage.replay.Recovery;
import io.trivet.storage.replay.StartRoom;
import io.trivet.storage.store.ManifestStore;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens a [Storage] under `persistence none` (ADR 0080): its WAL is on a [MemoryDisk], its store
/// is a [ManifestStore], and its keys never leave memory. It starts empty, or with the image that a
/// full resync has just delivered, or with the slots of a [VolatileClone].
///
/// Threads: one.
public final class VolatileStorage {

  private static final Logger LOG = LoggerFactory.getLogger(VolatileStorage.class);

  /// The id of the image directory that holds the spool of an installed image.
  private static final long INSTALLED = 1;

  /// The WAL that is kept for a standby that lags may take this part of the memory budget.
  private static final int PINNED_SHARE = 8;

  private static final long MIN_PINNED_BYTES = 64L << 20;
  private static final long MAX_PINNED_BYTES = 16L << 30;

  private static final List<String> PERSISTENT =
      List.of(ImageInstall.CHECKPOINT, ImageInstall.WAL, ImageInstall.OLD, CloneInstall.ADOPTED);

  private final StorageOptions options;
  private final Clock clock;
  private final RandomGenerator random;
  private final LogListener listener;

  VolatileStorage(
      StorageOptions options, Clock clock, RandomGenerator random, LogListener listener) {
    this.options = options;
    this.clock = clock;
    this.random = random;
    this.listener = listener;
  }

  /// As [Storage#open].
  ///
  /// @throws IOException also if the directory holds persistent data, which is left as it is
  public static Storage open(
      Path path,
      VolatileClones clones,
      StorageOptions options,
      Clock clock,
      RandomGenerator random,
      StorageListener listener)
      throws IOException {
    DataDirectory directory = DataDirectory.open(path, listener);
    Storage storage = null;
    try {
      requireNoData(directory);
      directory.deleteImages();
      StorageSignals signals = new StorageSignals(listener);
      storage =
          new VolatileStorage(options, clock, random, signals).open(directory, clones, listener);
      signals.storage(storage);
      return storage;
    } finally {
      if (storage == null) {
        directory.close();
      }
    }
  }

  /// The directory with the spool of the image that this start has installed.
  public static Path installed(Storage storage) {
    return storage.imageDirectory(INSTALLED);
  }

  private static void requireNoData(DataDirectory directory) throws IOException {
    List<String> found = PERSISTENT.stream().filter(directory::has).toList();
    if (!found.isEmpty()) {
      throw new IOException(
          ("dir: %s holds data (%s), which persistence none would not load. Remove that directive"
                  + " to serve the data. To start empty, use another dir or move those directories"
                  + " away")
              .formatted(directory.path(), String.join(", ", found)));
    }
  }

  private Storage open(DataDirectory directory, VolatileClones clones, StorageListener told)
      throws IOException {
    Disk disk = RealDisk.at(directory.path());
    MemoryDisk wal = new MemoryDisk();
    ImageOutcome outcome = ImageOutcome.NONE;
    Recovery recovery = null;
    try {
      Disk image = takeImage(directory);
      if (image != null) {
        recovery = recover(wal, image);
        outcome = ImageOutcome.INSTALLED;
      }
    } catch (IOException e) {
      LOG.warn("cannot load a full resync; starting empty reason={}", e.getMessage());
      wal.lock().close();
      wal = new MemoryDisk();
      outcome = ImageOutcome.REFUSED;
      directory.forgetIncoming();
      directory.deleteImages();
    }
    if (recovery == null) {
      VolatileClone.Content cloned = clones.takeAdopted(directory.path());
      recovery = cloned == null ? recover(wal, null) : inherit(wal, cloned);
    }
    recovery.log().pins().maxBytes(pinnedBytes());
    Storage storage =
        new Storage(
            options, clock, random, told, directory, outcome, disk, recovery, Runnable::run);
    wal.onAllocation(() -> {
      var _ = storage.hurryCheckpoint(); // which prunes the WAL
    });
    return storage;
  }

  private Recovery inherit(Disk wal, VolatileClone.Content cloned) throws IOException {
    try {
      long end = cloned.manifest().redoSequence();
      new LogBeginning(end, end).replaceLog(wal, cloned.epochs());
      Recovery recovery = begin(wal, ManifestStore.manifestOf(cloned.manifest()));
      var _ = SlotTransfer.run(cloned.keys(), recovery.keyspace(), _ -> true);
      return recovery;
    } finally {
      cloned.keys().free();
    }
  }

  private long pinnedBytes() {
    try (MemoryShare memory = options.memory().share()) {
      return Math.clamp(memory.limitBytes(0, 0) / PINNED_SHARE, MIN_PINNED_BYTES, MAX_PINNED_BYTES);
    }
  }

  /// Moves a complete image to where the next start deletes it, so that it is loaded only once.
  private static @Nullable Disk takeImage(DataDirectory directory) throws IOException {
    if (!directory.has(ImageInstall.INCOMING)
        || ImageMark.read(directory.in(ImageInstall.INCOMING)) == null) {
      return null;
    }
    Files.move(directory.incoming(), directory.image(INSTALLED));
    directory.sync();
    return RealDisk.at(directory.image(INSTALLED));
  }

  /// Begins the WAL on an empty disk.
  ///
  /// @param image the directory of a complete image, whose dump is loaded and deleted; null for
  ///   none
  Recovery recover(Disk wal, @Nullable Disk image) throws IOException {
    ImageMark mark = image == null ? null : ImageMark.read(image);
    if (image == null || mark == null) {
      return begin(wal, null);
    }
    new LogBeginning(mark.redoSequence(), mark.endSequence()).replaceLog(wal, mark.epochs());
    try (DiskFile dump = image.open(DumpFile.NAME)) {
      image.delete(DumpFile.NAME);
      Recovery recovery = begin(wal, DumpFile.readManifest(dump));
      try {
        DumpFile.readKeys(dump, recovery.keyspace(), clock.wallMs());
      } catch (IOException e) {
        recovery.keyspace().free();
        recovery.log().close();
        throw e;
      }
      recovery.keyspace().ruleHistory().restore(recovery.manifest().rules());
      KeyDump.loaded(recovery.keyspace(), mark.endSequence());
      return recovery;
    }
  }

  private Recovery begin(Disk wal, byte @Nullable [] manifest) throws IOException {
    try (MemoryShare memory = options.memory().share()) {
      Recovery recovery =
          Recovery.run(
              wal,
              options.log().withForceTruncate(false),
              new ManifestStore(manifest),
              options.databases(),
              options.encodingLimits(),
              random::nextLong,
              clock,
              Runnable::run,
              listener,
              new StartRoom(memory, options.maxMemoryBytes(), random));
      recovery.keyspace().makeVolatile();
      return recovery;
    }
  }
}
