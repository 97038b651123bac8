package io.trivet.server.member;

import io.trivet.server.forward.PrimaryClient;
import io.trivet.server.resp.Request;
import io.trivet.storage.repository.LiveShard;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// This node's connection to the primary of a [LiveShard], for an RDB export.
///
/// Threads: one that may block.
final class ExportConnection implements LiveShard.Connection {
  private static final long POLL_MS = 100;

  /// Runs before each reply and during long waits, and throws to abort the transfer.
  @FunctionalInterface
  interface Guard {
    void check() throws IOException;
  }

  private final int shard;
  private final PrimaryClient primary;
  private final Guard guard;

  /// A [PrimaryClient] takes one request at a time.
  private final Queue<Request> unsent = new ArrayDeque<>();

  private @Nullable Future<List<Bytes>> pending;

  ExportConnection(int shard, PrimaryClient primary, Guard guard) {
    this.shard = shard;
    this.primary = primary;
    this.guard = guard;
  }

  @Override
  public String name() {
    return "the primary of shard " + shard;
  }

  @Override
  public void send(String... request) {
    if (pending == null) {
      pending = primary.send(Request.of(request));
    } else {
      unsent.add(Request.of(request));
    }
  }

  @Override
  public List<Bytes> receive() throws IOException {
    List<Bytes> reply = await();
    pending = unsent.isEmpty() ? null : primary.send(unsent.remove());
    return reply;
  }

  private List<Bytes> await() throws IOException {
    for (long waitedMs = 0; waitedMs < LiveShard.TIMEOUT_MS; waitedMs += POLL_MS) {
      guard.check();
      try {
        return Objects.requireNonNull(pending).get(POLL_MS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        // The guard decides whether to keep waiting.
      } catch (ExecutionException e) {
        throw new IOException(
            "shard %d: %s"
                .formatted(shard, Objects.requireNonNullElse(e.getCause(), e).getMessage()),
            e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("the node is stopping", e);
      }
    }
    throw new IOException(name() + " does not answer");
  }

  /// The primary releases its copy.
  @Override
  public void close() {
    primary.close();
  }
}
