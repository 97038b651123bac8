package io.trivet.server.receipt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.storage.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Collects the receipts of a primary's forwarding connections for its standbys, during one epoch.
///
/// A request starts before its frame is appended. So if a feed reads frames, and then sends
/// [Reader#next] ahead of them, the standby knows of every request whose frame it has.
///
/// The primary keeps the newest receipts too, for connections that break while it serves (ADR
/// 0144).
///
/// Threads: any. Locks are taken in the order log, connection, `changed`. Bounded by
/// [Batch#MAX_BYTES] per standby, one [ReceiptStore] and [#MAX_DISCONNECTED_BYTES].
public final class ReceiptLog {
  /// A standby that falls further behind starts over.
  private static final int BACKLOG_BYTES = Batch.MAX_BYTES / 2;

  /// Long replies of reads may take this much of each batch, so that they displace few others.
  private static final int READ_BYTES = 32 << 10;

  /// A buffer that has grown beyond this is not reused.
  private static final int KEPT_BYTES = 64 << 10;

  /// The receipts of closed connections are kept within this much heap.
  static final int MAX_DISCONNECTED_BYTES = 2 << 20;

  /// What a closed connection counts for, without its retained reply.
  static final int CONNECTION_BYTES = 512;

  private record Disconnected(ConnectionReceipts connection, int bytes) {}

  /// The chunks of some [ConnectionReceipts].
  ///
  /// @param isReset whether chunks may be missing before these, which voids all earlier ones
  public record Batch(boolean isReset, Bytes chunks) {
    public static final int MAX_BYTES = 1 << 20;
  }

  private final int epoch;
  private final LongSupplier appendedSequence;
  private final ReceiptStore recorded = new ReceiptStore();
  private final AtomicInteger readBytesLeft = new AtomicInteger(READ_BYTES);

  @GuardedBy("changed")
  private final List<ConnectionReceipts> changed = new ArrayList<>();

  @GuardedBy("this")
  private final List<ConnectionReceipts> collected = new ArrayList<>();

  @GuardedBy("this")
  private final Map<Long, ConnectionReceipts> connections = new LinkedHashMap<>();

  @GuardedBy("this")
  private final Queue<Disconnected> disconnected = new ArrayDeque<>();

  @GuardedBy("this")
  private int disconnectedBytes;

  @GuardedBy("this")
  private final List<Reader> readers = new ArrayList<>();

  @GuardedBy("this")
  private final ByteBuf chunk = Unpooled.buffer(0);

  @GuardedBy("this")
  private int openedCount;

  /// @param appendedSequence the end of the WAL
  public ReceiptLog(int epoch, LongSupplier appendedSequence) {
    this.epoch = epoch;
    this.appendedSequence = appendedSequence;
  }

  /// The epoch in which a connection was opened.
  static int epochOf(long connection) {
    return (int) (connection >>> Integer.SIZE);
  }

  /// Adds a connection, which must execute nothing in a later epoch.
  synchronized ConnectionReceipts open() {
    long id = (long) epoch << Integer.SIZE | Integer.toUnsignedLong(++openedCount);
    ConnectionReceipts connection = new ConnectionReceipts(this, id);
    connections.put(id, connection);
    connection.announce();
    collect(); // a store trusts only the requests that follow its first chunk
    readers.forEach(reader -> reader.whenOpened.run());
    return connection;
  }

  /// Collects at once, because without a standby nothing else would release the connection.
  synchronized void closed(ConnectionReceipts connection) {
    connections.remove(connection.id());
    collect();
  }

  /// Keeps the receipts of a connection whose socket has closed, in place of the oldest such.
  synchronized void disconnected(ConnectionReceipts connection) {
    int bytes = CONNECTION_BYTES + connection.retainedBytes();
    disconnected.add(new Disconnected(connection, bytes));
    disconnectedBytes += bytes;
    while (disconnectedBytes > MAX_DISCONNECTED_BYTES) {
      Disconnected oldest = disconnected.remove();
      disconnectedBytes -= oldest.bytes();
      oldest.connection().close();
    }
    collect();
  }

  /// Closes a connection of this epoch, and reports its requests beyond a position once none is
  /// running. The outcomes hold only if the WAL is then committed to its end.
  ///
  /// @return null if the connection is not known
  public @Nullable CompletionStage<Outcomes> fence(long id, long afterPosition) {
    ConnectionReceipts connection;
    synchronized (this) {
      connection = connections.get(id);
    }
    return connection == null
        ? null
        : connection
            .activity()
            .stop()
            .thenApply(_ -> {
              connection.repeatRetained();
              collect();
              return recorded.outcomes(id, afterPosition, ConnectionReceipts.NO_EFFECT - 1);
            });
  }

  /// No frame that is appended from now on ends before this.
  public long nextSequence() {
    return appendedSequence.getAsLong() + 1;
  }

  /// Whether the next batch has room for a long reply of a request without effect.
  boolean takesRead(int bytes) {
    return readBytesLeft.get() >= bytes && readBytesLeft.addAndGet(-bytes) >= 0;
  }

  void changed(ConnectionReceipts connection) {
    synchronized (changed) {
      changed.add(connection);
    }
  }

  /// Gives every reader a chunk of each connection that has changed.
  synchronized void collect() {
    synchronized (changed) {
      changed.forEach(collected::add);
      changed.clear();
    }
    for (ConnectionReceipts connection : collected) {
      connection.drainTo(chunk.clear());
      for (Reader reader : readers) {
        if (ConnectionReceipts.isOfReads(connection.id())) {
          reader.addReads(chunk);
        } else {
          reader.add(chunk);
        }
      }
      recorded.addChunks(chunk);
    }
    collected.clear();
    if (readers.isEmpty()) {
      readBytesLeft.set(READ_BYTES);
    }
  }

  /// Starts the receipts for one standby.
  public synchronized Reader newReader() {
    Reader reader = new Reader();
    readers.add(reader);
    return reader;
  }

  /// What one standby has yet to get. Its fields are guarded by the log.
  public final class Reader implements AutoCloseable {
    private final ByteBuf pending = Unpooled.buffer(0);
    private final ByteBuf pendingReads = Unpooled.buffer(0);
    private boolean isReset = true;
    private Runnable whenOpened = () -> {};

    private Reader() {}

    /// Sets who is told of each new connection, under the log's lock. Until the standby knows a
    /// connection, the outcomes of its requests are unknown.
    public void whenOpened(Runnable listener) {
      synchronized (ReceiptLog.this) {
        whenOpened = listener;
      }
    }

    private void add(ByteBuf added) {
      if (pending.readableBytes() + added.readableBytes() > BACKLOG_BYTES) {
        pending.clear();
        isReset = true;
      }
      pending.writeBytes(added, 0, added.readableBytes());
    }

    private void addReads(ByteBuf added) {
      if (pendingReads.readableBytes() + added.readableBytes() > BACKLOG_BYTES) {
        pendingReads.clear();
      }
      pendingReads.writeBytes(added, 0, added.readableBytes());
    }

    /// All that was recorded since the last call; null if that is nothing.
    public @Nullable Batch next() {
      synchronized (ReceiptLog.this) {
        collect();
        if (isReset) {
          connections.values().stream() // the outcomes of any further connections are unknown
              .limit((Batch.MAX_BYTES - BACKLOG_BYTES) / ConnectionReceipts.HEADER_BYTES)
              .forEach(connection -> connection.repeatHeader(pending));
        }
        return isReset || pending.isReadable() || pendingReads.isReadable() ? takePending() : null;
      }
    }

    /// Reads come last, when the standby knows their connections.
    private Batch takePending() {
      readBytesLeft.set(READ_BYTES);
      int length = pending.readableBytes();
      if (length + pendingReads.readableBytes() > Batch.MAX_BYTES) {
        pendingReads.clear();
      }
      byte[] chunks = new byte[length + pendingReads.readableBytes()];
      drain(pending, chunks, 0);
      drain(pendingReads, chunks, length);
      Batch batch = new Batch(isReset, Bytes.of(chunks));
      isReset = false;
      return batch;
    }

    private static void drain(ByteBuf buffer, byte[] to, int at) {
      buffer.readBytes(to, at, buffer.readableBytes()).clear();
      if (buffer.capacity() > KEPT_BYTES) {
        buffer.capacity(0);
      }
    }

    @Override
    public void close() {
      synchronized (ReceiptLog.this) {
        readers.remove(this);
      }
    }
  }
}
