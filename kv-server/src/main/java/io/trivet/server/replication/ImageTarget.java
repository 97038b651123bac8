package io.trivet.server.replication;

import io.trivet.storage.image.LogSpool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where an image of the primary's data is put together.
///
/// Threads: the blocking executor of the link, one call at a time.
public interface ImageTarget extends AutoCloseable {

  /// Bytes of a file that are not there yet.
  ///
  /// @param file index in the manifest
  record Missing(int file, long offset, long bytes) {}

  /// All that is still to come, in order.
  List<Missing> missing();

  /// Opens the spool for the log that follows the image; null if there is to be none. Called once
  /// at most.
  @Nullable LogSpool spool() throws IOException;

  /// Nothing is missing any more. On return the image and its spool are durable, and they take the
  /// place of the copy at the next [StandbyCopy#meet].
  void complete() throws IOException;

  /// Puts bytes to where [#missing] said, in order.
  void write(int file, long offset, ByteBuffer bytes) throws IOException;

  /// Bytes of the whole image.
  long totalBytes();

  /// Keeps what is there for the next connection.
  @Override
  void close() throws IOException;
}
