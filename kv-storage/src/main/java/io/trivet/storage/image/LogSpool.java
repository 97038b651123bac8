package io.trivet.storage.image;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Stores the primary's committed WAL beside an image that is still arriving, so that the primary
/// need not keep that WAL for the whole transfer (ADR-0066). [SpooledLog] reads it back.
///
/// Frames go to an open file, which is synced and renamed when it is large enough. Only these
/// sealed files survive a crash or a lost connection.
///
/// Invariants: the sealed files are contiguous from the image's redo sequence to
/// [#durableSequence], which is at most [#writtenSequence].
///
/// Threads: one at a time. Blocks on the disk. After an exception only [#close] may be called.
public final class LogSpool implements AutoCloseable {
  private final Disk directory;
  private final long fileBytes;
  private final BooleanSupplier hasRoom;
  private long durableSequence;
  private long writtenSequence;
  private long nextSequence;
  private boolean isFull;
  private @Nullable DiskFile file;

  private LogSpool(Disk directory, long sequence, long fileBytes, BooleanSupplier hasRoom) {
    this.directory = directory;
    this.fileBytes = fileBytes;
    this.hasRoom = hasRoom;
    this.durableSequence = sequence;
    this.writtenSequence = sequence;
    this.nextSequence = sequence;
  }

  /// Continues the spool in a directory, or begins one.
  ///
  /// @param redoSequence of the image
  /// @param fileBytes at which a file is sealed
  /// @param hasRoom asked before each new file
  public static LogSpool open(
      Disk directory, long redoSequence, long fileBytes, BooleanSupplier hasRoom)
      throws IOException {
    long end = redoSequence;
    for (SpoolFile sealed : SpoolFile.in(directory)) {
      if (sealed.startSequence() == end) {
        end = sealed.endSequence();
      } else {
        directory.delete(sealed.name());
      }
    }
    if (directory.list().contains(SpoolFile.OPEN)) {
      directory.delete(SpoolFile.OPEN);
    }
    directory.syncDirectory(); // the last process may have died just after a rename
    return new LogSpool(directory, end, fileBytes, hasRoom);
  }

  /// The end of the last whole frame that was appended.
  public long writtenSequence() {
    return writtenSequence;
  }

  /// The end of the frames that survive a power loss; the next spool continues there.
  public long durableSequence() {
    return durableSequence;
  }

  /// Whether the disk had no room for another file. This spool drops all bytes from then on.
  public boolean isFull() {
    return isFull;
  }

  /// Appends whole frames, or a part of one.
  ///
  /// @param sequence the position of the first byte in the WAL
  /// @param bytes the caller's again on return
  /// @param endsFrame whether the last byte is the last of a frame
  /// @throws CorruptImageException if the bytes do not follow the previous ones
  public void append(long sequence, ByteBuffer bytes, boolean endsFrame) throws IOException {
    isFull = isFull || (file == null && !hasRoom.getAsBoolean());
    if (isFull) {
      return;
    }
    if (sequence != nextSequence) {
      throw new CorruptImageException(
          "WAL bytes at sequence %d, but %d is next".formatted(sequence, nextSequence));
    }
    DiskFile open = file == null ? directory.create(SpoolFile.OPEN) : file;
    file = open;
    nextSequence += bytes.remaining();
    open.writeFully(bytes.duplicate(), sequence - durableSequence);
    if (endsFrame) {
      writtenSequence = nextSequence;
      if (writtenSequence - durableSequence >= fileBytes) {
        seal();
      }
    }
  }

  /// Makes all whole frames durable, and drops an unfinished one.
  void seal() throws IOException {
    DiskFile open = file;
    if (open == null) {
      return;
    }
    open.truncate(writtenSequence - durableSequence);
    open.sync(false);
    close();
    if (writtenSequence > durableSequence) {
      directory.rename(SpoolFile.OPEN, new SpoolFile(durableSequence, writtenSequence).name());
    } else {
      directory.delete(SpoolFile.OPEN);
    }
    directory.syncDirectory();
    durableSequence = writtenSequence;
    nextSequence = writtenSequence;
  }

  /// Closes the open file without sealing it.
  @Override
  public void close() throws IOException {
    DiskFile open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }
}
