package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.thread.BufferShortage;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// One command whose reply is looked at here before the client gets its answer.
///
/// Threads: the event loop.
final class Question implements Parcel.Receiver {
  private final LaneLoop loop;
  private final Object client;
  private final boolean isWrite;
  private final Consumer<WholeReply> answered;
  private final List<ByteBuf> chunks = new ArrayList<>(1);

  /// @param client whose requests are to take effect in their order
  /// @param answered given the reply, which it owns
  Question(LaneLoop loop, Object client, boolean isWrite, Consumer<WholeReply> answered) {
    this.loop = loop;
    this.isWrite = isWrite;
    this.client = client;
    this.answered = answered;
  }

  @Override
  public Object client() {
    return client;
  }

  @Override
  public void put(ByteBuf replies) {
    chunks.add(replies);
  }

  @Override
  public void end() {
    ByteBuf reply = Unpooled.wrappedBuffer(chunks.toArray(ByteBuf[]::new));
    ByteBuf whole;
    try {
      whole = loop.buffer(reply.readableBytes()).writeBytes(reply);
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      whole = withoutMemory(isWrite);
    }
    reply.release();
    answered.accept(new WholeReply(whole));
  }

  /// The error in place of a reply for which there is no memory. Of a write it must not say that
  /// nothing has happened (I27).
  static ByteBuf withoutMemory(boolean isWrite) {
    ErrorText error = isWrite ? ErrorText.IN_DOUBT : ErrorText.REPLY_TOO_LARGE;
    return Unpooled.copiedBuffer("-" + error.text() + "\r\n", StandardCharsets.US_ASCII);
  }
}
