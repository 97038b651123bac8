package io.trivet.server.link;

import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/// A runner's connection to a primary.
///
/// Threads: one at a time.
public interface MirrorConnection extends Closeable {

  /// Opens connections to one primary.
  @FunctionalInterface
  interface Factory {
    MirrorConnection connect() throws IOException;
  }

  /// Sends a request without waiting for its reply.
  void send(LinkRequest request) throws IOException;

  /// Waits a bounded time for the next reply.
  ///
  /// @throws IOException from [#failure] for an error reply
  List<Bytes> receive() throws IOException;

  /// The exception for an error reply of a primary.
  static IOException failure(String primary, String error) {
    if (error.startsWith(LinkChangedException.CODE)) {
      return new LinkChangedException(primary + " answers: " + error);
    }
    return error.startsWith(BrokenLinkException.CODE)
        ? new BrokenLinkException(
            primary + ":" + error.substring(BrokenLinkException.CODE.length()))
        : new IOException(primary + " answers: " + error);
  }
}
