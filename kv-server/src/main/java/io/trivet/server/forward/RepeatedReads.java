package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.trivet.server.receipt.Outcome;
import io.trivet.server.receipt.ReadReceipts;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Answers the commands of a [Parcel] after a failover if some reads have only a checksum of their
/// replies (ADR 0111). Those are sent again, and a new reply counts only if it equals the lost one:
/// any other could show a write that followed the read.
///
/// Threads: the lane's event loop. It holds one new reply at a time.
final class RepeatedReads implements Parcel.Receiver {
  private final Parcel.Receiver receiver;
  private final ReplyScanner scanner = new ReplyScanner();
  private final ReadReceipts checksums = new ReadReceipts();

  /// Of the unanswered commands. The replies to any commands behind them pass unchecked.
  private final ArrayDeque<Outcome> outcomes;

  private final List<ByteBuf> chunks = new ArrayList<>();

  private RepeatedReads(Parcel.Receiver receiver, List<Outcome> outcomes) {
    this.receiver = receiver;
    this.outcomes = new ArrayDeque<>(outcomes);
  }

  /// Answers the commands before the first [Outcome.Checksum].
  ///
  /// @return who takes the replies to the repeated reads, and to the commands behind all outcomes
  static Parcel.Receiver answer(List<Outcome> outcomes, Parcel.Receiver receiver) {
    RepeatedReads reads = new RepeatedReads(receiver, outcomes);
    reads.answerKnown();
    return reads.outcomes.isEmpty() ? receiver : reads;
  }

  private void answerKnown() {
    while (!outcomes.isEmpty() && !(outcomes.peek() instanceof Outcome.Checksum)) {
      receiver.put(
          outcomes.remove() instanceof Outcome.Replied(Bytes reply)
              ? Unpooled.wrappedBuffer(reply.array())
              : inDoubt());
    }
  }

  private static ByteBuf inDoubt() {
    return Parcel.errorLine(ErrorText.IN_DOUBT.text());
  }

  @Override
  public Object client() {
    return receiver.client();
  }

  /// @param replies in native memory, or else exactly one reply
  @Override
  public void put(ByteBuf replies) {
    while (replies.isReadable() && !outcomes.isEmpty()) {
      int length = bytesToEndOfReply(replies);
      chunks.add(replies.readRetainedSlice(length < 0 ? replies.readableBytes() : length));
      if (length >= 0) {
        answerRead();
        answerKnown();
      }
    }
    if (replies.isReadable()) {
      receiver.put(replies);
    } else {
      replies.release();
    }
  }

  /// -1 if the reply goes on in the next buffer.
  private int bytesToEndOfReply(ByteBuf replies) {
    if (!replies.hasMemoryAddress()) {
      return replies.readableBytes();
    }
    long from = replies.memoryAddress() + replies.readerIndex();
    long end = scanner.scan(from, from + replies.readableBytes());
    return end == ReplyScanner.UNFINISHED ? -1 : (int) (end - from);
  }

  private void answerRead() {
    ByteBuf reply = Unpooled.wrappedBuffer(chunks.toArray(ByteBuf[]::new));
    Bytes checksum = Bytes.of(ByteBufUtil.getBytes(checksums.checksum(reply, 0)));
    if (outcomes.remove().equals(new Outcome.Checksum(checksum))) {
      chunks.forEach(chunk -> receiver.put(chunk.retain()));
    } else {
      receiver.put(inDoubt());
    }
    reply.release();
    chunks.clear();
  }

  @Override
  public void end() {
    receiver.end();
  }
}
