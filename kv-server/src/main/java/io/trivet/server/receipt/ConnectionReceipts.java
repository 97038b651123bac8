package io.trivet.server.receipt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The receipts of one forwarding connection at its primary, until the [ReceiptLog] collects them.
///
/// A request is named by its *position*: the number of request bytes on the connection up to its
/// end. A receipt says that the request has had no effect unless the WAL reaches `sequence`, and
/// otherwise has `reply`, or an unknown outcome if that is empty. Later receipts replace earlier
/// ones.
///
/// ```
/// chunk   = connection 8 | begun 8 | position 8 | sequence 8 | length 4 | receipts   big-endian
/// receipt = position 8 | sequence 8 | length 2 | reply
/// ```
///
/// No request beyond `begun` has started; [#CLOSED] stands for a forgotten connection. The position
/// and sequence in the header are the newest receipt without a reply, or 0. It moves to the others
/// when another request takes its place, so every request that has started has a receipt.
///
/// The receipts of [#reads] have chunks of their own, with the complement of the connection and
/// with [#CLOSED], so that a standby below peer version 4 keeps no state for them. Persistent:
/// never change, never reuse.
///
/// Threads: any. The lock is contended only by the collection, once per batch of frames.
public final class ConnectionReceipts {
  /// A longer reply is not recorded.
  static final int MAX_REPLY_BYTES = 16 << 10;

  static final int HEADER_BYTES = 4 * Long.BYTES + Integer.BYTES;
  static final long CLOSED = -1;

  private static final int RECEIPT_BYTES = 2 * Long.BYTES + Short.BYTES;

  /// No WAL reaches this sequence.
  static final long NO_EFFECT = Long.MAX_VALUE;

  /// More bytes are collected at once, whether or not frames are sent (I36).
  private static final int FULL_BYTES = 4 << 10;

  /// A buffer that has held a longer reply is freed, because each blocked client has one.
  private static final int KEPT_REPLY_BYTES = 512;

  private record Retained(long position, long sequence, Bytes reply) {}

  private final ReceiptLog log;
  private final long id;
  private final ConnectionReceipts reads;
  private final ConnectionActivity activity = new ConnectionActivity();

  /// Not a Netty buffer, whose checks would cost each write more than the copy.
  @GuardedBy("this")
  private ByteBuffer receipts = ByteBuffer.allocate(0);

  @GuardedBy("this")
  private boolean freesBuffer;

  @GuardedBy("this")
  private long begun;

  @GuardedBy("this")
  private long runningPosition;

  @GuardedBy("this")
  private long runningSequence;

  /// The reply to the newest request, if that has waited. A silent break takes seconds to notice,
  /// in which other connections may displace the receipt of a popped element from the stores.
  @GuardedBy("this")
  private @Nullable Retained retained;

  /// Whether the log knows that there is something to collect.
  @GuardedBy("this")
  private boolean isListed;

  ConnectionReceipts(ReceiptLog log, long id) {
    this.log = log;
    this.id = id;
    this.begun = isOfReads(id) ? CLOSED : 0;
    this.reads = isOfReads(id) ? this : new ConnectionReceipts(log, ~id);
  }

  /// Whether a chunk with this id belongs to the [#reads] of the connection `~id`.
  static boolean isOfReads(long id) {
    return id < 0;
  }

  /// Takes the replies of requests without effect. They are bounded separately, so that they
  /// displace no receipt of a write, and any of them may be dropped (ADR 0111).
  ConnectionReceipts reads() {
    return reads;
  }

  /// Identifies the connection among all that the shard has ever had.
  public long id() {
    return id;
  }

  ConnectionActivity activity() {
    return activity;
  }

  /// Follows the connection's socket. The receipts outlive it, for the other node to ask about.
  public void attach(Channel socket) {
    activity.attach(socket);
    socket
        .closeFuture()
        .addListener(_ -> {
          freeBuffer();
          reads.freeBuffer();
          log.disconnected(this);
        });
  }

  /// Takes effect at the next collection.
  private synchronized void freeBuffer() {
    if (receipts.capacity() > 0) {
      freesBuffer = true;
      list();
    }
  }

  ReceiptLog log() {
    return log;
  }

  /// A request starts, or resumes after [#suspend].
  ///
  /// @return a sequence before which its frame cannot end
  long begin(long position) {
    long sequence = log.nextSequence();
    record(position, sequence);
    return sequence;
  }

  /// See [Receipt#suspend].
  void suspend(long position) {
    record(position, NO_EFFECT);
  }

  private void record(long position, long sequence) {
    boolean isFull = false;
    synchronized (this) {
      if (runningPosition != 0 && runningPosition != position) {
        isFull = add(runningPosition, runningSequence, Unpooled.EMPTY_BUFFER, 0, 0);
      }
      begun = begun == CLOSED ? CLOSED : Math.max(begun, position);
      retained = null;
      runningPosition = position;
      runningSequence = sequence;
      list();
    }
    if (isFull) {
      log.collect();
    }
  }

  /// A request has the reply that is in `out` from index `from` on.
  void complete(long position, long sequence, ByteBuf out, int from) {
    int length = out.writerIndex() - from;
    boolean isFull;
    synchronized (this) {
      if (runningPosition == position) {
        runningPosition = 0;
      }
      isFull = add(position, sequence, out, from, length > MAX_REPLY_BYTES ? 0 : length);
      list();
    }
    if (isFull) {
      log.collect();
    }
  }

  /// Keeps the reply of a request that has waited, until another request starts.
  synchronized void retain(long position, long sequence, ByteBuf reply) {
    if (reply.readableBytes() <= MAX_REPLY_BYTES) {
      retained = new Retained(position, sequence, Bytes.of(ByteBufUtil.getBytes(reply)));
    }
  }

  synchronized int retainedBytes() {
    return retained == null ? 0 : retained.reply().length();
  }

  /// Records the retained reply again, as the newest receipt.
  synchronized void repeatRetained() {
    if (retained != null) {
      ByteBuf reply = Unpooled.wrappedBuffer(retained.reply().array());
      var _ = add(retained.position(), retained.sequence(), reply, 0, reply.readableBytes());
      list();
    }
  }

  @GuardedBy("this")
  private boolean add(long position, long sequence, ByteBuf reply, int from, int length) {
    int start = receipts.position();
    int end = start + RECEIPT_BYTES + length;
    if (end > receipts.capacity()) {
      receipts = ByteBuffer.allocate(2 * end).put(receipts.flip());
    }
    receipts.putLong(position).putLong(sequence).putShort((short) length).position(end);
    reply.getBytes(from, receipts.array(), start + RECEIPT_BYTES, length);
    freesBuffer |= length > KEPT_REPLY_BYTES;
    return end >= FULL_BYTES;
  }

  /// Has the log collect a chunk before it sends the next frames.
  synchronized void announce() {
    list();
  }

  @GuardedBy("this")
  private void list() {
    if (!isListed) {
      isListed = true;
      log.changed(this);
    }
  }

  /// All stores forget the connection, so its requests have unknown outcomes.
  void close() {
    synchronized (this) {
      begun = CLOSED;
      list();
    }
    log.closed(this);
  }

  /// Moves the receipts since the last call into a chunk.
  synchronized void drainTo(ByteBuf out) {
    writeHeader(out, receipts.position());
    out.writeBytes(receipts.array(), 0, receipts.position());
    receipts = freesBuffer ? ByteBuffer.allocate(0) : receipts.clear();
    freesBuffer = false;
    isListed = false;
  }

  /// Writes the last chunk's header as a chunk without receipts. After a change it writes nothing,
  /// because a newer header is valid only with its receipts; the next collection has both.
  synchronized void repeatHeader(ByteBuf out) {
    if (!isListed) {
      writeHeader(out, 0);
    }
  }

  @GuardedBy("this")
  private void writeHeader(ByteBuf out, int length) {
    out.writeLong(id).writeLong(begun).writeLong(runningPosition).writeLong(runningSequence);
    out.writeInt(length);
  }
}
