package io.trivet.server.replication;

import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;

/// An image of the primary's data as one session reads it. While it is open, it does not change and
/// the log behind it stays.
///
/// Threads: [#read] and [#close] one at a time, and they may block on the disk; the rest any.
public interface ImageFeed extends AutoCloseable {

  /// What the other end's [ImageTarget] is made of; at most 1 MiB.
  Bytes manifest();

  /// Bytes of the whole image.
  long totalBytes();

  /// Bytes of the files before the one with this index.
  long bytesBefore(int file);

  /// The standby has spooled the log durably up to `sequence`, so that part need not stay.
  void keepLogFrom(long sequence);

  /// The log that has to follow this image is gone: it must not be offered again.
  void discard();

  /// Fills `target` with the bytes of a file from `offset` on.
  ///
  /// @param file index in the manifest
  /// @throws IOException if the file is not there, is shorter, or cannot be read
  void read(int file, long offset, ByteBuffer target) throws IOException;

  /// Lets the image go; it may be kept for a while for a standby that comes back.
  @Override
  void close() throws IOException;
}
