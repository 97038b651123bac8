package io.trivet.storage.member;

import io.trivet.storage.checkpoint.KeyDump;
import io.trivet.storage.disk.DiskFile;
import io.trivet.storage.disk.DiskFullException;
import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.frame.FrameBuffer;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.frame.FrameFault;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.replay.FrameApplier;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.ManifestStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The only file of an image under `persistence none` (ADR 0080).
///
/// ```
///  n u32 | n bytes: the row of a CheckpointManifest | frames of a KeyDump, up to the end
/// ```
///
/// On the wire between members, little-endian: never change. The row and each frame have a
/// checksum.
///
/// Threads: any but an event loop.
public final class DumpFile {

  /// Its name in an image. On the wire: never change, never reuse.
  public static final String NAME = "keys.dump";

  private static final int BUFFER_BYTES = 1 << 20;

  private DumpFile() {}

  /// The newest manifest of a storage. A dump that begins from now on has all that it covers.
  public static CheckpointManifest manifest(Storage storage) throws IOException {
    return CheckpointManifest.read(storage.store());
  }

  /// Writes the keys of a running storage to an empty file, without a sync.
  ///
  /// @param spareBytes the disk space that may still be used
  /// @throws IOException also if the storage is closed meanwhile, or a value is too large
  public static void write(
      Storage storage, CheckpointManifest manifest, DiskFile file, LongSupplier spareBytes)
      throws IOException {
    byte[] row = ManifestStore.manifestOf(manifest);
    ByteBuffer pending = ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    append(file, pending.putInt(row.length).flip(), spareBytes);
    append(file, ByteBuffer.wrap(row), spareBytes);
    pending.clear();
    try (KeyDump dump = new KeyDump(storage.keyspace())) {
      for (ByteBuffer frame = next(storage, dump); frame != null; frame = next(storage, dump)) {
        if (frame.remaining() > pending.remaining()) {
          append(file, pending.flip(), spareBytes);
          pending.clear();
        }
        if (frame.remaining() > pending.remaining()) {
          append(file, frame, spareBytes);
        } else {
          pending.put(frame);
        }
      }
    }
    append(file, pending.flip(), spareBytes);
  }

  private static @Nullable ByteBuffer next(Storage storage, KeyDump dump) throws IOException {
    AtomicReference<@Nullable ByteBuffer> frame = new AtomicReference<>();
    try {
      storage.whileLogStands(() -> frame.set(dump.next()));
    } catch (FrameTooLargeException e) {
      throw new IOException(
          "with persistence none a value of more than 1 GiB cannot be copied to another member."
              + " Find it with redis-cli --memkeys, and split or delete it",
          e);
    }
    return frame.get();
  }

  private static void append(DiskFile file, ByteBuffer bytes, LongSupplier spareBytes)
      throws IOException {
    if (bytes.remaining() > spareBytes.getAsLong()) {
      throw new DiskFullException("the temporary file would leave less than disk-reserve-size");
    }
    file.writeFully(bytes, file.size());
  }

  /// The manifest's row.
  static byte[] readManifest(DiskFile file) throws IOException {
    ByteBuffer length = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    fill(file, length, 0);
    if (length.getInt(0) < 0 || length.getInt(0) > file.size()) {
      throw corrupt(0);
    }
    byte[] row = new byte[length.getInt(0)];
    fill(file, ByteBuffer.wrap(row), Integer.BYTES);
    return row;
  }

  /// Puts the keys into a keyspace that nobody else uses.
  ///
  /// @param nowMs when they count as used
  static void readKeys(DiskFile file, Keyspace keyspace, long nowMs) throws IOException {
    int header = FrameDescriptor.HEADER_BYTES;
    long size = file.size();
    try (FrameBuffer buffer = new FrameBuffer(BUFFER_BYTES);
        FrameApplier applier = new FrameApplier(keyspace)) {
      for (long at = Integer.BYTES + (long) readManifest(file).length; at < size; ) {
        fill(file, buffer.range(0, header), at);
        long version = FrameDescriptor.start(buffer.address());
        int length = FrameDescriptor.length(buffer.address());
        if (buffer.checkHeader(0, version, size - at) != FrameFault.NONE) {
          throw corrupt(at);
        }
        buffer.ensureCapacity(length);
        fill(file, buffer.range(0, length), at);
        if (buffer.checkBody(0) != FrameFault.NONE) {
          throw corrupt(at);
        }
        applier.apply(version, nowMs, buffer.address() + header, length - header);
        at += length;
      }
    } catch (CorruptEffectException e) {
      throw new IOException(NAME + " was written by a newer version: " + e.getMessage(), e);
    }
  }

  private static void fill(DiskFile file, ByteBuffer target, long position) throws IOException {
    int wanted = target.remaining();
    if (file.readFully(target, position) < wanted) {
      throw corrupt(position);
    }
  }

  private static IOException corrupt(long position) {
    return new IOException(NAME + " is corrupt at offset " + position);
  }
}
