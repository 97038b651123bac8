package io.trivet.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.trivet.server.forward.ReplyMarker;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.thread.RootTask;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Writes the replies of a [Multiplexer]'s sessions to its socket, with the markers that say whose
/// they are. Markers and the small replies after them are collected, so that many sessions share
/// one system call.
///
/// Threads: the connection's event loop. The sessions bound what is unsent (I36).
final class SharedWriter {
  private static final int FIRST_BYTES = 1 << 10;

  /// Longer replies are not copied.
  private static final int COPIED_BYTES = 1 << 13;

  private final Channel channel;
  private final SocketWriter socket;
  private final Runnable flush = RootTask.of(this::flush);
  private @Nullable ByteBuf collected;
  private long speaker;
  private long writtenBytes;
  private boolean isFlushDue;
  private boolean isClosed;

  SharedWriter(Channel channel) {
    this.channel = channel;
    this.socket = new SocketWriter(channel, false);
  }

  /// Sends whole replies of a session, in a buffer that this now owns.
  void reply(long session, ByteBuf replies) {
    writtenBytes += replies.readableBytes();
    if (session == speaker && collected == null) {
      send(replies);
      return;
    }
    try {
      ByteBuf out = speak(session);
      if (replies.readableBytes() < COPIED_BYTES) {
        out.writeBytes(replies);
        flushLater();
      } else {
        flush();
        send(replies.retain());
      }
    } catch (OutOfMemoryError e) {
      abort(e);
    } finally {
      replies.release();
    }
  }

  /// Says that a session gets the parcels from this number on. That leaves with the next reply.
  void takes(long session, long parcel) {
    mark(session, ReplyMarker.TAKES, parcel);
  }

  /// Says that a session has ended with an unknown outcome.
  void lost(long session) {
    mark(session, ReplyMarker.LOST, 0);
    flushLater();
  }

  /// Says that no parcel from this number on is executed.
  ///
  /// @param session a number that no session has
  void refuseFrom(long session, long parcel) {
    takes(session, parcel);
    try {
      String line = "-" + ErrorText.CLUSTER_DOWN.text() + "\r\n";
      speak(session).writeCharSequence(line, StandardCharsets.US_ASCII);
      flushLater();
    } catch (OutOfMemoryError e) {
      abort(e);
    }
  }

  private void mark(long session, ReplyMarker marker, long number) {
    try {
      marker.write(number, speak(session));
    } catch (OutOfMemoryError e) {
      abort(e);
    }
  }

  private ByteBuf speak(long session) {
    ByteBuf out = collected == null ? channel.alloc().directBuffer(FIRST_BYTES) : collected;
    collected = out;
    if (session != speaker) {
      speaker = session;
      ReplyMarker.SESSION.write(session, out);
    }
    return out;
  }

  private void flushLater() {
    if (!isFlushDue) {
      isFlushDue = true;
      channel.eventLoop().execute(flush);
    }
  }

  private void flush() {
    isFlushDue = false;
    ByteBuf out = collected;
    if (out != null) {
      collected = null;
      send(out);
    }
  }

  private void send(ByteBuf bytes) {
    try {
      socket.write(bytes);
    } catch (OutOfMemoryError e) {
      abort(e);
    }
  }

  /// After a missing marker or reply, the later replies would reach the wrong clients.
  private void abort(OutOfMemoryError error) {
    BufferShortage.require(error);
    close();
    socket.abort();
  }

  /// All bytes of replies that it was given so far.
  long writtenBytes() {
    return writtenBytes;
  }

  /// Bytes that the kernel has not taken.
  long unsentBytes() {
    return socket.unsentBytes() + (collected == null ? 0 : collected.readableBytes());
  }

  /// The socket takes more.
  void writable() {
    socket.writable();
  }

  /// Whether nothing is sent any more.
  boolean isClosed() {
    return isClosed;
  }

  /// Drops what is unsent, and everything that is written later.
  void close() {
    isClosed = true;
    socket.close();
    flush();
  }
}
