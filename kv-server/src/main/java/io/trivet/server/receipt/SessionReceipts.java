package io.trivet.server.receipt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.resp.RespEncoder;
import java.util.function.LongSupplier;

/// Records the receipts of one session of a forwarding connection, which executes one request at a
/// time.
///
/// Threads: the session's event loop.
public final class SessionReceipts {
  /// A longer reply of a request that has written nothing is not worth replicating.
  private static final int SHORT_REPLY_BYTES = 128;

  /// [ReplySize] counts heap, which is up to ten times the encoded size.
  private static final int MAX_REPLY_HEAP_BYTES = 10 * ConnectionReceipts.MAX_REPLY_BYTES;

  private final ConnectionReceipts connection;
  private final LongSupplier requestPosition;
  private long position;
  private long firstSequence;
  private boolean isOpen;

  /// @param requestPosition of the request that the session is about to execute
  public SessionReceipts(ConnectionReceipts connection, LongSupplier requestPosition) {
    this.connection = connection;
    this.requestPosition = requestPosition;
  }

  /// A request that may write is about to run, possibly not for the first time. Its frame must not
  /// be appended before this call.
  public void begin() {
    position = requestPosition.getAsLong();
    firstSequence = connection.begin(position);
    isOpen = true;
  }

  /// The session has put a reply into `out`, from index `from` to the writer index.
  ///
  /// Unless it is an error, the reply also depends on all earlier frames. A request that changed
  /// nothing is then resent with a lost write before it, which would otherwise be in doubt.
  public void replied(ByteBuf out, int from, long sequence) {
    if (!isOpen) {
      return;
    }
    isOpen = false;
    boolean hasOnlyRead = sequence > 0 && sequence < firstSequence; // 0 may follow a commit
    int length = out.writerIndex() - from;
    if (hasOnlyRead && length > SHORT_REPLY_BYTES) {
      connection.suspend(position);
    } else if (length > 0 && out.getByte(from) == '-') {
      connection.complete(position, sequence, out, from);
    } else {
      connection.complete(position, Math.max(sequence, firstSequence - 1), out, from);
    }
  }

  /// The receipt of the current request.
  ///
  /// @param protocol of its reply, 2 or 3
  public Receipt current(int protocol) {
    return isOpen ? new Deferred(connection, position, protocol) : Receipt.NONE;
  }

  private record Deferred(ConnectionReceipts connection, long position, int protocol)
      implements Receipt {
    @Override
    public void suspend() {
      connection.suspend(position);
    }

    @Override
    public void resume() {
      var _ = connection.begin(position);
    }

    @Override
    public void complete(Reply reply, long sequence) {
      ByteBuf encoded = Unpooled.buffer(0);
      if (ReplySize.bytes(reply) <= MAX_REPLY_HEAP_BYTES) {
        new RespEncoder().write(reply, encoded, protocol);
      }
      connection.complete(position, sequence, encoded, 0);
    }
  }
}
