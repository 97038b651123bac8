package io.trivet.storage.image;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFile;
import io.trivet.storage.frame.FrameCheck;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.frame.FrameFault;
import io.trivet.storage.memory.Native;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;

/// Reads the files of a [LogSpool] after their image was installed. They have moved into the
/// checkpoint's directory with the image, so they never lie beside any other data.
///
/// It holds no file or memory between calls, and need not be closed.
///
/// Threads: one at a time. Blocks on the disk.
public final class SpooledLog {
  private static final int BATCH_BYTES = 1 << 20;

  private final Disk directory;
  private final Deque<SpoolFile> files;
  private final FrameCheck check = new FrameCheck();

  /// Takes whole frames, whose memory is valid until the call returns.
  @FunctionalInterface
  public interface Frames {
    void take(long address, int bytes) throws IOException;
  }

  /// Finds the spool files in a directory.
  public SpooledLog(Disk directory) throws IOException {
    this.directory = directory;
    this.files = new ArrayDeque<>(SpoolFile.in(directory));
  }

  public boolean isEmpty() {
    return files.isEmpty();
  }

  /// Whether [#deleteUpTo] would delete a file.
  public boolean hasFileUpTo(long sequence) {
    return !files.isEmpty() && files.getFirst().endSequence() <= sequence;
  }

  /// Durably deletes the files that have no frame after `sequence`.
  public void deleteUpTo(long sequence) throws IOException {
    while (hasFileUpTo(sequence)) {
      directory.delete(files.removeFirst().name());
    }
    directory.syncDirectory();
  }

  /// Reads at least one frame from the oldest file, and verifies the checksums.
  ///
  /// @param sequence where the first frame begins; before the end of that file
  /// @throws CorruptImageException if there is no valid frame at that position
  public void read(long sequence, Frames frames) throws IOException {
    SpoolFile first = files.getFirst();
    if (sequence < first.startSequence()) {
      throw corrupt(first, sequence, "the frames before this file are missing");
    }
    long left = first.endSequence() - sequence;
    int bytes = (int) Math.min(left, Math.max(BATCH_BYTES, frameBytes(first, sequence)));
    long address = Native.allocate(bytes);
    try {
      fill(first, sequence, address, bytes);
      int valid = validBytes(address, bytes, sequence);
      if (valid == 0) {
        throw corrupt(first, sequence, "the frame is corrupt");
      }
      frames.take(address, valid);
    } finally {
      Native.free(address, bytes);
    }
  }

  private int frameBytes(SpoolFile file, long sequence) throws IOException {
    long header = Native.allocate(FrameDescriptor.HEADER_BYTES);
    try {
      fill(file, sequence, header, FrameDescriptor.HEADER_BYTES);
      FrameFault fault = FrameCheck.header(header, sequence, file.endSequence() - sequence);
      if (fault != FrameFault.NONE) {
        throw corrupt(file, sequence, fault.text());
      }
      return FrameDescriptor.length(header);
    } finally {
      Native.free(header, FrameDescriptor.HEADER_BYTES);
    }
  }

  private void fill(SpoolFile file, long sequence, long address, int bytes) throws IOException {
    try (DiskFile open = directory.open(file.name())) {
      if (open.readFully(Native.view(address, bytes), sequence - file.startSequence()) < bytes) {
        throw corrupt(file, sequence, "the file ends inside a frame");
      }
    }
  }

  private int validBytes(long address, int bytes, long sequence) {
    ByteBuffer view = Native.view(address, bytes);
    int at = 0;
    while (bytes - at >= FrameDescriptor.HEADER_BYTES
        && FrameCheck.header(address + at, sequence + at, bytes - at) == FrameFault.NONE
        && check.body(address + at, view, at) == FrameFault.NONE) {
      at += FrameDescriptor.length(address + at);
    }
    return at;
  }

  private CorruptImageException corrupt(SpoolFile file, long sequence, String reason) {
    return new CorruptImageException(
        "%s has no frame at sequence %d: %s"
            .formatted(directory.describe(file.name()), sequence, reason));
  }
}
