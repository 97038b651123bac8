package io.trivet.cli.backup;

import io.trivet.storage.digest.CopyDiffersException;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.repository.ShardCopy;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotMaker;
import io.trivet.storage.snapshot.SnapshotSettings;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// What a [ShardCopy] has become in a folder: the data of a single node.
///
/// @param sequence of its last frame
/// @param keys also those whose time has come
/// @param comparedSlots that were found equal to digests which their primary had put into the log
public record Unpacking(long sequence, long keys, int databases, int comparedSlots) {

  /// For the keys that the log changes; beyond it they are written out.
  private static final long MEMORY_BYTES = 256L << 20;

  /// Makes the data folder of a copy. It is durable on return; after a failure it is the caller's
  /// to delete.
  ///
  /// @param folder not there yet, or empty
  /// @throws IOException also if the data is not what a digest in its log says
  public static Unpacking unpack(ShardCopy copy, Path folder) throws IOException {
    Path files = SnapshotMaker.imageFolder(folder);
    RealDisk disk = RealDisk.at(files);
    for (int index = 0; index < copy.image().files().size(); index++) {
      write(copy.file(index), files.resolve(copy.image().files().get(index).name()));
    }
    disk.syncDirectory();
    try (SnapshotMaker maker =
        SnapshotMaker.begin(folder, copy.image(), settings().withPacks(copy.packReader()))) {
      maker.replay(Words.heading(copy) + "the log", copy.frames(), (_, _) -> true);
      SlotSpan slots = copy.slots();
      if (slots != null) {
        maker.keepOnly(slots);
      }
      try (Snapshot made = maker.finish()) {
        return new Unpacking(made.sequence(), made.keys(), made.databases(), maker.comparedSlots());
      }
    } catch (CopyDiffersException e) {
      throw new IOException(
          Words.heading(copy) + "the data is not what the primary had: " + e.getMessage(), e);
    }
  }

  static SnapshotSettings settings() {
    return new SnapshotSettings(
        Math.min(MEMORY_BYTES, Runtime.getRuntime().maxMemory() / 2),
        new SystemClock(),
        Thread.ofPlatform().daemon().factory());
  }

  /// For people.
  public String describe() {
    return "%s at sequence %d".formatted(Words.count(keys, "key"), sequence);
  }

  private static void write(InputStream source, Path file) throws IOException {
    Files.copy(source, file);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(false);
    }
  }
}
