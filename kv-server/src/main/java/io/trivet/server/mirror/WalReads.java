package io.trivet.server.mirror;

import io.trivet.server.backup.LogTap;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.ShardPosition;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves MIRROR READ. Only frames that every in-sync copy has fsynced leave the primary (M2).
///
/// Threads: the shard's. A client has one request at a time, and its tap belongs to a worker
/// meanwhile.
final class WalReads {
  private static final Logger LOG = LoggerFactory.getLogger(WalReads.class);
  private static final int REPLY_BYTES = 1 << 20;
  private static final int MAX_CURSORS = 32;
  private static final long SYNC_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(60);

  /// @param timeMs 0 unless the sequence was the WAL's end after the request had arrived
  private record End(long sequence, long timeMs) {}

  private record Cursor(LogTap tap, long usedNs) {}

  private final LinkContext context;

  /// By client, least recently used first.
  private final LinkedHashMap<Long, Cursor> cursors = new LinkedHashMap<>();

  private @Nullable CompletableFuture<End> nextEnd;
  private long lastSyncNs;
  private long durableSequence;
  private boolean isSweepScheduled;
  private boolean isClosed;

  WalReads(LinkContext context) {
    this.context = context;
    this.lastSyncNs = context.thread().nowNs() - SYNC_INTERVAL_NS;
  }

  /// Completes with the reply.
  CompletableFuture<List<Bytes>> read(long client, LinkRequest.Read request) {
    if (request.sequence() == LinkRequest.Read.CONTINUE) {
      return readNext(client);
    }
    drop(client);
    return context
        .onWorker(() -> verified(request))
        .thenCompose(sequence -> {
          keep(client, new LogTap(context.storage(), context.shard().epoch(), sequence));
          return readNext(client);
        });
  }

  private long verified(LinkRequest.Read request) throws IOException {
    long sequence = request.sequence();
    long first = context.storage().log().firstSequence();
    if (sequence < first) {
      throw new CommandError(ErrorText.LINK_GAP);
    }
    if (sequence > first) {
      FrameMark frame = LogTap.frameEndingAt(context.storage(), context.shard().epoch(), sequence);
      if (frame == null
          || (request.crc() != ShardPosition.UNKNOWN_CRC && frame.crc() != request.crc())) {
        throw new CommandError(ErrorText.LINK_OTHER_TIMELINE, sequence);
      }
    }
    return sequence;
  }

  private CompletableFuture<List<Bytes>> readNext(long client) {
    return tapOf(client).position() < durableSequence
        ? readUpTo(client, new End(durableSequence, 0))
        : awaitEnd().thenCompose(end -> readUpTo(client, end));
  }

  private CompletableFuture<List<Bytes>> readUpTo(long client, End end) {
    LogTap tap = tapOf(client);
    cursors.remove(client);
    CompletableFuture<byte[]> frames =
        tap.position() >= end.sequence
            ? CompletableFuture.completedFuture(new byte[0])
            : context.onWorker(() -> tap.take(end.sequence, REPLY_BYTES));
    return frames
        .thenApply(bytes ->
            List.of(
                Bytes.of(bytes),
                Bytes.utf8(Long.toString(tap.position() >= end.sequence ? end.timeMs : 0))))
        .whenComplete((_, failure) -> {
          if (failure == null) {
            keep(client, tap);
          } else {
            closeTap(tap);
          }
        });
  }

  /// All readers share one fsync per interval.
  private CompletableFuture<End> awaitEnd() {
    if (nextEnd == null) {
      CompletableFuture<End> end = new CompletableFuture<>();
      nextEnd = end;
      context
          .thread()
          .after(
              Math.max(0, lastSyncNs + SYNC_INTERVAL_NS - context.thread().nowNs()),
              () -> sync(end));
    }
    return nextEnd;
  }

  private void sync(CompletableFuture<End> end) {
    nextEnd = null;
    lastSyncNs = context.thread().nowNs();
    long timeMs = context.server().clock().wallMs();
    long sequence = context.storage().log().appendedSequence();
    context
        .log()
        .whenDurable(
            sequence,
            () -> {
              durableSequence = Math.max(durableSequence, sequence);
              end.complete(new End(sequence, timeMs));
            });
  }

  private LogTap tapOf(long client) {
    Cursor cursor = cursors.get(client);
    if (cursor == null) {
      throw new CommandError(
          ErrorText.LINK_BUSY, "the connection's position in the WAL has expired");
    }
    return cursor.tap;
  }

  private void keep(long client, LogTap tap) {
    drop(client);
    cursors.put(client, new Cursor(tap, context.thread().nowNs()));
    if (isClosed || cursors.size() > MAX_CURSORS) {
      drop(cursors.sequencedKeySet().getFirst());
    }
    scheduleSweep();
  }

  private void scheduleSweep() {
    if (!isSweepScheduled && !cursors.isEmpty()) {
      isSweepScheduled = true;
      context
          .thread()
          .after(
              IDLE_NS,
              () -> {
                isSweepScheduled = false;
                while (!cursors.isEmpty()
                    && context.thread().nowNs() - cursors.sequencedValues().getFirst().usedNs
                        > IDLE_NS) {
                  drop(cursors.sequencedKeySet().getFirst());
                }
                scheduleSweep();
              });
    }
  }

  private void drop(long client) {
    Cursor cursor = cursors.remove(client);
    if (cursor != null) {
      closeTap(cursor.tap);
    }
  }

  private static void closeTap(LogTap tap) {
    try {
      tap.close();
    } catch (IOException e) {
      LOG.warn("cannot close a WAL segment that a link has read reason={}", e.getMessage());
    }
  }

  /// The epoch has ended.
  void close() {
    isClosed = true;
    List.copyOf(cursors.keySet()).forEach(this::drop);
  }
}
