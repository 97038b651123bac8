package io.trivet.storage.image;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFile;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.log.LogPin;
import io.trivet.storage.member.DumpFile;
import io.trivet.storage.member.Storage;
import io.trivet.storage.store.CheckpointManifest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;

/// An image of a storage under `persistence none`: a [DumpFile], which takes no memory while it is
/// sent (ADR 0080). The file has no name, so it disappears with the process.
///
/// Unlike a checkpoint it may show frames that are not committed yet. Its receiver never rolls
/// back, and takes another image if they are lost.
///
/// Threads: as [PinnedImage] says.
public final class DumpImage implements PinnedImage {

  private final ImageManifest manifest;
  private final DiskFile file;
  private final LogPin pin;
  private volatile boolean isClosed;

  private DumpImage(ImageManifest manifest, DiskFile file, LogPin pin) {
    this.manifest = manifest;
    this.file = file;
    this.pin = pin;
  }

  /// Dumps all keys, while commands go on.
  ///
  /// @param directory for the file
  /// @param random draws the id
  /// @param maxPinnedBytes of WAL that it may keep from being pruned
  public static DumpImage make(
      Storage storage, Disk directory, RandomGenerator random, long maxPinnedBytes)
      throws IOException {
    long id = random.nextLong();
    String name = "image-%016x".formatted(id);
    CheckpointManifest begun = DumpFile.manifest(storage);
    LogPin pin = storage.log().pin(begun.redoSequence(), maxPinnedBytes);
    DiskFile file = null;
    DumpImage image = null;
    try {
      file = directory.create(name);
      directory.delete(name);
      PlacementRules rules = storage.keyspace().rules();
      DumpFile.write(storage, begun, file, storage.diskReserve()::spareBytes);
      if (!rules.equals(storage.keyspace().rules())) {
        throw new VoidImageException("the placement rules changed during the dump");
      }
      if (pin.isExpired()) {
        throw new VoidImageException(
            "more was written during the dump than the WAL in memory holds. Raise log-ring-size and"
                + " wal-keep-size, or lower the write rate");
      }
      long endSequence = storage.log().appendedSequence();
      ImageManifest manifest =
          new ImageManifest(
              id,
              begun.redoSequence(),
              begun.redoEpoch(),
              endSequence,
              storage.log().epochs(),
              List.of(new ImageFile(DumpFile.NAME, file.size())));
      image = new DumpImage(manifest, file, pin);
      return image;
    } finally {
      if (image == null) {
        pin.close();
        if (file != null) {
          file.close();
        }
      }
    }
  }

  @Override
  public ImageManifest manifest() {
    return manifest;
  }

  @Override
  public int read(int index, long offset, ByteBuffer into) throws IOException {
    if (isVoid() || index != 0) {
      throw new VoidImageException("dump %016x is no longer valid".formatted(manifest.id()));
    }
    return file.readFully(into, offset);
  }

  @Override
  public void keepLogFrom(long sequence) {
    pin.moveTo(sequence);
  }

  @Override
  public boolean isVoid() {
    return isClosed || pin.isExpired();
  }

  @Override
  public void close() throws IOException {
    if (!isClosed) {
      isClosed = true;
      pin.close();
      file.close();
    }
  }
}
