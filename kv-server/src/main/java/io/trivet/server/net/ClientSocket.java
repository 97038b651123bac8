package io.trivet.server.net;

import io.netty.buffer.ByteBuf;

/// What a [Connection] needs of its socket, which is either its own ([SocketWriter]) or shared with
/// other sessions ([Multiplexer]).
///
/// Threads: the connection's event loop.
interface ClientSocket {
  /// Sends a buffer, which the socket now owns, after all earlier ones.
  void write(ByteBuf bytes);

  /// Bytes that were written and that the kernel has not taken.
  long unsentBytes();

  /// Whether what is written can still be sent.
  boolean isOpen();

  /// Says whether the connection wants more input. Called after each of its turns.
  void wantsInput(boolean isWanted);

  /// How many bytes at the end of the connection's input belong to other clients than the byte that
  /// is `distance` bytes before the end.
  default int bytesOfOthers(int distance) {
    return 0;
  }

  /// Where a request ends among all requests on the socket, given where it ends in the connection's
  /// input.
  default long position(long inputPosition) {
    return inputPosition;
  }

  /// The kernel takes more bytes again.
  void writable();

  /// Closes after everything is sent.
  void closeWhenSent();

  /// Closes now. The connection is told later, never during this call.
  void abort();

  /// The connection is closed: drops what was not sent.
  void close();
}
