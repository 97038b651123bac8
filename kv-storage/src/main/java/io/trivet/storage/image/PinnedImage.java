package io.trivet.storage.image;

import java.io.IOException;
import java.nio.ByteBuffer;

/// An image for another node, and the pin on the WAL that has to follow it. [ImageSource] is the
/// real one.
///
/// Threads: [#isVoid] and [#keepLogFrom] any, and they never block; the rest one at a time.
public interface PinnedImage extends AutoCloseable {
  ImageManifest manifest();

  /// Reads as much as a file has from `offset` on; returns the bytes read, 0 at its end.
  ///
  /// @param file its index in the manifest
  int read(int file, long offset, ByteBuffer into) throws IOException;

  /// The receiver has the WAL durably up to `sequence`, so that part may be pruned.
  void keepLogFrom(long sequence);

  /// Whether the image can no longer be used, and is to be closed.
  boolean isVoid();

  /// Releases the pin and deletes the files. A second call does nothing.
  @Override
  void close() throws IOException;
}
