package io.trivet.server.receipt;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.raft.PeerVersions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.resp.RespEncoder;
import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Records the receipts of one session of a forwarding connection, which executes one request at a
/// time.
///
/// Threads: the session's event loop.
public final class SessionReceipts {
  /// A longer reply of a request that has written nothing is recorded only while there is room.
  private static final int SHORT_REPLY_BYTES = 128;

  /// [ReplySize] counts heap, which is up to ten times the encoded size.
  private static final int MAX_REPLY_HEAP_BYTES = 10 * ConnectionReceipts.MAX_REPLY_BYTES;

  private final ConnectionReceipts connection;
  private final LongSupplier requestPosition;
  private @Nullable ReadReceipts reads;
  private long position;
  private long firstSequence;
  private boolean isOpen;
  private boolean isRead;
  private boolean hasEnded;

  /// @param requestPosition of the request that the session is about to execute
  /// @param peerVersion of the forwarding connection
  public SessionReceipts(
      ConnectionReceipts connection, LongSupplier requestPosition, int peerVersion) {
    this.reads = peerVersion >= PeerVersions.WITH_LARGE_REQUESTS ? new ReadReceipts() : null;
    this.connection = connection;
    this.requestPosition = requestPosition;
    connection.activity().retain();
  }

  /// The session has no running request, and will start none.
  public void end() {
    if (!hasEnded) {
      hasEnded = true;
      connection.activity().release();
    }
  }

  /// A request that may write is about to run, possibly not for the first time. Its frame must not
  /// be appended before this call.
  public void begin() {
    position = requestPosition.getAsLong();
    firstSequence = connection.begin(position);
    isOpen = true;
    isRead = false;
  }

  /// A request is about to be answered that has no effect, unless [#begin] follows.
  public void beginRead() {
    if (reads != null && !isOpen) {
      position = requestPosition.getAsLong();
      isOpen = true;
      isRead = true;
    }
  }

  /// The same for a read that asks for a receipt. Its sender knows [ReadReceipts], even if the
  /// connection is older than the cluster's upgrade to peer version 4.
  public void beginRequestedRead() {
    if (reads == null) {
      reads = new ReadReceipts();
    }
    beginRead();
  }

  /// The session has put a reply into `out`, from index `from` to the writer index.
  ///
  /// Unless it is an error after a possible effect, the reply also depends on all earlier frames. A
  /// request that changed nothing is then resent with a lost write before it, which would otherwise
  /// be in doubt.
  public void replied(ByteBuf out, int from, long sequence) {
    if (!isOpen) {
      return;
    }
    isOpen = false;
    boolean hasOnlyRead = sequence > 0 && sequence < firstSequence; // 0 may follow a commit
    int length = out.writerIndex() - from;
    boolean isError = length > 0 && out.getByte(from) == '-';
    boolean hasNoEffect =
        isRead || hasOnlyRead || (isError && connection.log().nextSequence() == firstSequence);
    if (reads != null && hasNoEffect && !(isError && reportsNoOutcome(out, from))) {
      completeRead(reads, out, from, isError, sequence);
    } else if (hasOnlyRead && length > SHORT_REPLY_BYTES) {
      connection.suspend(position);
    } else if (isError) {
      connection.complete(position, sequence, out, from);
    } else {
      connection.complete(position, Math.max(sequence, firstSequence - 1), out, from);
    }
  }

  /// Whether an error says that the request is to be sent elsewhere, or may yet take effect.
  private static boolean reportsNoOutcome(ByteBuf out, int from) {
    int length = Math.min(SHORT_REPLY_BYTES, out.writerIndex() - from - 1);
    String text = out.toString(from + 1, length, StandardCharsets.ISO_8859_1);
    return CommandError.isOfRole(text) || text.startsWith("INDOUBT ");
  }

  private void completeRead(
      ReadReceipts encoder, ByteBuf out, int from, boolean isError, long sequence) {
    int length = out.writerIndex() - from;
    long needed = Math.max(sequence, connection.log().nextSequence() - 1);
    boolean isLong = length > SHORT_REPLY_BYTES;
    if (isLong && !isRead) {
      connection.suspend(position); // holds even if the reply is dropped
    }
    ConnectionReceipts target = (isLong || isRead) ? connection.reads() : connection;
    if (isLong
        && (length >= ConnectionReceipts.MAX_REPLY_BYTES || !connection.log().takesRead(length))) {
      target.complete(position, needed, encoder.checksum(out, from), 0);
    } else if (isError) {
      target.complete(position, needed, encoder.error(out, from), 0);
    } else {
      target.complete(position, needed, out, from);
    }
  }

  /// The receipt of the current request.
  ///
  /// @param protocol of its reply, 2 or 3
  public Receipt current(int protocol) {
    return (isOpen && !isRead) ? new Deferred(connection, position, protocol) : Receipt.NONE;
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
      connection.retain(position, sequence, encoded);
    }
  }
}
