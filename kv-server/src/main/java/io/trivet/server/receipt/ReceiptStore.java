package io.trivet.server.receipt;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.util.collection.LongObjectHashMap;
import io.trivet.server.reply.CommandError;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;

/// The newest receipts of the primary that a standby follows. After its promotion they say what
/// became of the requests on that primary's forwarding connections. A primary also has a store of
/// its own receipts.
///
/// Receipts are stored undecoded, because almost none is ever needed. Dropping old ones only makes
/// outcomes unknown.
///
/// Threads: any. Bounded by the [StoredChunks] of writes and of reads, and by the connections that
/// the primary's [ReceiptLog] knows.
public final class ReceiptStore {
  private static final long NONE = -1;

  /// The newest header of a connection, and which of its receipts are stored.
  private static final class Connection {
    long begun;
    long runningPosition;
    long runningSequence;
    long lastChunk = StoredChunks.NONE;
    long lastReadChunk = StoredChunks.NONE;

    /// No receipt beyond this position is missing.
    long completeAfter;

    /// No receipt beyond this position is in the older generation.
    long olderEnd;
  }

  @GuardedBy("this")
  private final LongObjectHashMap<Connection> connections = new LongObjectHashMap<>();

  @GuardedBy("this")
  private final StoredChunks writes = new StoredChunks();

  @GuardedBy("this")
  private final StoredChunks reads = new StoredChunks();

  /// Where the frames of earlier primaries end; [#NONE] until this member is promoted.
  @GuardedBy("this")
  private long endSequence = NONE;

  /// Frames may arrive from now on whose requests the store has not heard of.
  public synchronized void clear() {
    connections.clear();
    endSequence = NONE;
  }

  /// Takes the next batch of the primary's [ReceiptLog].
  public synchronized void add(ReceiptLog.Batch batch) {
    if (endSequence != NONE) {
      return;
    }
    if (batch.isReset()) {
      connections.clear();
    }
    addChunks(Unpooled.wrappedBuffer(batch.chunks().array()));
  }

  /// Reads all chunks in a buffer.
  synchronized void addChunks(ByteBuf in) {
    while (in.isReadable()) {
      if (ConnectionReceipts.isOfReads(in.getLong(in.readerIndex()))) {
        addReads(in);
      } else {
        addChunk(in);
      }
    }
  }

  @GuardedBy("this")
  private void addReads(ByteBuf in) {
    Connection connection = connections.get(~in.getLong(in.readerIndex()));
    int length = in.skipBytes(ConnectionReceipts.HEADER_BYTES - Integer.BYTES).readInt();
    if (connection == null) {
      in.skipBytes(length);
    } else {
      var _ = reads.makeRoom(length);
      connection.lastReadChunk = reads.add(connection.lastReadChunk, in, length);
    }
  }

  @GuardedBy("this")
  private void addChunk(ByteBuf in) {
    long id = in.readLong();
    long begun = in.readLong();
    Connection connection = connections.get(id);
    if (connection == null) {
      connection = new Connection();
      connection.completeAfter = begun; // earlier chunks may be missing
      connections.put(id, connection);
    }
    connection.begun = begun;
    connection.runningPosition = in.readLong();
    connection.runningSequence = in.readLong();
    int length = in.readInt();
    if (length > 0) {
      makeRoom(length);
      connection.lastChunk = writes.add(connection.lastChunk, in, length);
    }
    if (connection.begun == ConnectionReceipts.CLOSED) {
      connections.remove(id);
    }
  }

  @GuardedBy("this")
  private void makeRoom(int bytes) {
    if (writes.makeRoom(bytes)) {
      for (Connection connection : connections.values()) {
        connection.completeAfter = Math.max(connection.completeAfter, connection.olderEnd);
        connection.olderEnd = connection.begun;
      }
    }
  }

  /// This member is about to append frames of its own after `sequence`. A second call before
  /// [#clear] changes nothing, because the WAL then ends in such frames.
  public synchronized void seal(long sequence) {
    if (endSequence == NONE) {
      endSequence = sequence;
    }
  }

  /// What became of the requests of a connection beyond a position. Nothing is known before
  /// [#seal].
  synchronized Outcomes outcomes(long id, long afterPosition) {
    return endSequence == NONE ? Outcomes.UNKNOWN : outcomes(id, afterPosition, endSequence);
  }

  /// The same if exactly the frames up to the sequence `end` survive.
  synchronized Outcomes outcomes(long id, long afterPosition, long end) {
    Connection connection = connections.get(id);
    if (connection == null) {
      return Outcomes.UNKNOWN;
    }
    Map<Long, Outcome> found = new HashMap<>();
    if (connection.runningPosition > afterPosition) {
      found.put(connection.runningPosition, outcome(connection.runningSequence, Bytes.EMPTY, end));
    }
    for (ByteBuf chunk : writes.newestFirst(connection.lastChunk)) {
      read(chunk, afterPosition, end).forEach(found::putIfAbsent);
    }
    for (ByteBuf chunk : reads.newestFirst(connection.lastReadChunk)) {
      read(chunk, afterPosition, end)
          .forEach((position, ofRead) ->
              found.merge(
                  position, ofRead, (old, _) -> old instanceof Outcome.NotApplied ? ofRead : old));
    }
    return new Outcomes(connection.completeAfter, found);
  }

  private static Map<Long, Outcome> read(ByteBuf receipts, long afterPosition, long end) {
    Map<Long, Outcome> found = new HashMap<>();
    while (receipts.isReadable()) {
      long position = receipts.readLong();
      long sequence = receipts.readLong();
      int length = receipts.readUnsignedShort();
      if (position > afterPosition) {
        Bytes reply = Bytes.of(ByteBufUtil.getBytes(receipts, receipts.readerIndex(), length));
        found.put(position, outcome(sequence, reply, end));
      }
      receipts.skipBytes(length);
    }
    return found;
  }

  /// An error may wait for a later sequence than that of its request's frame.
  private static Outcome outcome(long sequence, Bytes reply, long end) {
    boolean isError = !reply.isEmpty() && reply.at(0) == '-';
    if (isError && isRefusal(reply)) {
      return Outcome.NOT_APPLIED;
    }
    if (sequence > end) {
      return isError ? Outcome.UNKNOWN : Outcome.NOT_APPLIED;
    }
    return reply.isEmpty() ? Outcome.UNKNOWN : new Outcome.Replied(reply);
  }

  private static boolean isRefusal(Bytes error) {
    return CommandError.isOfRole(
        new String(error.array(), 1, error.length() - 1, StandardCharsets.ISO_8859_1));
  }
}
