package io.trivet.storage.member;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.memory.MemoryShare;
import io.trivet.storage.replay.Recovery;
import io.trivet.storage.replay.StartRoom;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A whole [Storage] on a simulated disk and a model of the store, without a thread: the caller
/// makes the steps.
///
/// There is no place for images: whoever asks for one is told so by an [ImageWanted].
public final class SimStorage {
  /// The defaults with 1 MiB WAL segments: a start on a simulated disk copies and scans them whole.
  public static final StorageOptions SMALL_LOG =
      StorageOptions.defaults()
          .withLog(
              StorageOptions.defaults().log().withSegmentBytes(1 << 20).withRingBytes(1 << 20));

  private final Storage storage;
  private final StorageSteps steps;

  private SimStorage(Storage storage, StorageSteps steps) {
    this.storage = storage;
    this.steps = steps;
  }

  /// A start over what disk and store have.
  public static Storage recover(
      SimDisk disk,
      SimStore store,
      StorageOptions options,
      Clock clock,
      RandomGenerator random,
      StorageListener listener)
      throws IOException {
    return recover(disk, store, options, clock, random, listener, ImageOutcome.NONE, () -> {});
  }

  /// The same for a caller that transfers and installs images itself.
  ///
  /// @param forgetIncoming deletes what has arrived of an image
  public static Storage recover(
      SimDisk disk,
      SimStore store,
      StorageOptions options,
      Clock clock,
      RandomGenerator random,
      StorageListener listener,
      ImageOutcome image,
      Runnable forgetIncoming)
      throws IOException {
    StorageSignals signals = new StorageSignals(listener);
    Recovery recovery;
    try (MemoryShare memory = options.memory().share()) {
      recovery =
          Recovery.run(
              disk,
              options.log(),
              signals.watch(store.model()),
              options.databases(),
              options.encodingLimits(),
              random::nextLong,
              clock,
              Runnable::run,
              signals,
              new StartRoom(memory, options.maxMemoryBytes(), random));
    }
    if (recovery.isLogAnew()) {
      throw new AssertionError("the log begins anew behind what was lost of it");
    }
    Storage opened =
        new Storage(
            options,
            clock,
            random,
            listener,
            new NoImages(forgetIncoming),
            image,
            disk,
            recovery,
            Runnable::run);
    signals.storage(opened);
    return opened;
  }

  /// A start under `persistence none`.
  ///
  /// @param disk empty
  /// @param image that has come as a whole; null if none has
  public static Storage startVolatile(
      SimDisk disk,
      @Nullable Disk image,
      StorageOptions options,
      Clock clock,
      RandomGenerator random,
      StorageListener listener,
      Runnable forgetIncoming)
      throws IOException {
    StorageSignals signals = new StorageSignals(listener);
    Storage opened =
        new Storage(
            options,
            clock,
            random,
            listener,
            new NoImages(forgetIncoming),
            image == null ? ImageOutcome.NONE : ImageOutcome.INSTALLED,
            disk,
            new VolatileStorage(options, clock, random, signals).recover(disk, image),
            Runnable::run);
    signals.storage(opened);
    return opened;
  }

  /// Lets the background work begin, in steps.
  public static SimStorage start(
      Storage storage, LongSupplier committedSequence, BooleanSupplier mayWrite) {
    return new SimStorage(storage, storage.startStepped(committedSequence, mayWrite));
  }

  public StorageSteps steps() {
    return steps;
  }

  /// Lets clean entries leave memory.
  public void evictSome(RandomGenerator random, long nowMs) {
    new Residence(storage.keyspace()).evictSome(random, nowMs);
  }

  /// Gives the memory back; disk and store stay as they are. Transactions are closed.
  public void abandon() throws IOException {
    storage.abandon();
  }

  /// A copy needs an image of another, of which there are none here.
  public static final class ImageWanted extends AssertionError {
    private static final long serialVersionUID = 1;

    private ImageWanted(String what) {
      super(what);
    }
  }

  /// No directory for images.
  private record NoImages(Runnable forget) implements ImagePlace {
    @Override
    public Path image(long id) {
      throw new ImageWanted("an image is made, although no log was lost");
    }

    @Override
    public Path incoming() {
      throw new ImageWanted("an image is wanted, although no log was lost");
    }

    @Override
    public void forgetIncoming() {
      forget.run();
    }

    @Override
    public void close() {}
  }
}
