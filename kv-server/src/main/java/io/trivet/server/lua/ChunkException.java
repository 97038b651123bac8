package io.trivet.server.lua;

/// A chunk does not compile, or a library fails while it registers its functions. The message is
/// the whole error reply, error word included, in one line.
public final class ChunkException extends Exception {
  private static final long serialVersionUID = 1;

  ChunkException(String reply) {
    super(reply, null, false, false);
  }
}
