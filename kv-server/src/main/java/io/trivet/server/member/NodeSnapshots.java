package io.trivet.server.member;

import io.trivet.server.crossshard.host.PartialDrafts;
import io.trivet.server.process.Machine;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.draft.CommittedDraft;
import io.trivet.storage.member.Storage;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotMaker;
import io.trivet.storage.snapshot.SnapshotSettings;
import io.trivet.storage.snapshot.Visitor;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Snapshots of a member that clients ask for: one at a time, on a thread of their own, in a folder
/// beside the data that shares its files with the checkpoint and is deleted afterwards.
///
/// Threads: any. Bounded by the number of connections: each waits for one.
final class NodeSnapshots implements AutoCloseable {

  private static final long MOST_MEMORY_BYTES = 128L << 20;
  private static final int PART_OF_HEAP = 16;
  private static final long IDLE_SECONDS = 10;

  /// For so long a member that stops lets the making of a snapshot go on.
  private static final long LAST_SECONDS = 30;

  private final Storage storage;
  private final LongSupplier committedSequence;
  private final SnapshotSettings settings;
  private final ThreadPoolExecutor thread;

  NodeSnapshots(
      Storage storage, LongSupplier committedSequence, Clock clock, ThreadFactory threads) {
    this.storage = storage;
    this.committedSequence = committedSequence;
    this.settings = settings(clock, threads);
    this.thread =
        new ThreadPoolExecutor(
            0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
  }

  /// The limits for making a snapshot inside a running node.
  static SnapshotSettings settings(Clock clock, ThreadFactory threads) {
    long memoryBytes = Math.min(MOST_MEMORY_BYTES, Machine.heapBytes() / PART_OF_HEAP);
    return new SnapshotSettings(memoryBytes, clock, threads);
  }

  /// See [io.trivet.server.view.SaveControl#snapshot].
  CompletionStage<?> take(BooleanSupplier isWanted, Visitor<Snapshot> reader) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    try {
      thread.execute(() -> {
        Thread.currentThread().setName("snapshot");
        try {
          if (isWanted.getAsBoolean()) {
            show(reader);
          }
          done.complete(true);
        } catch (IOException e) {
          done.completeExceptionally(e);
        }
      });
    } catch (RejectedExecutionException e) {
      done.completeExceptionally(new IOException("the member is stopping", e));
    }
    return done;
  }

  private void show(Visitor<Snapshot> reader) throws IOException {
    requireRoom();
    Path folder = storage.imageDirectory(0);
    RealDisk.deleteAt(folder);
    try (Snapshot snapshot =
        finishDrafts(SnapshotMaker.ofRunning(storage, committedSequence, folder, settings))) {
      reader.visit(snapshot);
    } finally {
      RealDisk.deleteAt(folder);
    }
  }

  /// The commit point may be between two batches of an acknowledged transaction (T14).
  private Snapshot finishDrafts(Snapshot snapshot) throws IOException {
    List<CommittedDraft> drafts;
    try {
      drafts = PartialDrafts.in(snapshot.transactionRecords());
    } catch (IOException e) {
      snapshot.close();
      throw e;
    }
    return drafts.isEmpty() ? snapshot : SnapshotMaker.withDrafts(snapshot, drafts, settings);
  }

  /// Each large collection that was changed since the last checkpoint comes to the heap a second
  /// time, and a heap that runs out would end the node.
  private void requireRoom() throws IOException {
    if (thread.isShutdown()) {
      throw new IOException("the member is stopping");
    }
    if (NodeStorage.isDiskShort(storage)) {
      throw new IOException("disk space is low: free space, or use kv export");
    }
    boolean replays = storage.redoSequence() < committedSequence.getAsLong();
    if (replays && 2 * storage.keyspace().heapBytes() > Machine.heapBytes() / 4 * 3) {
      throw new IOException(
          "the heap has no room for a copy of the large collections: use kv export");
    }
  }

  /// Waits until no snapshot reads the storage any more. Their clients are gone by now.
  @Override
  public void close() {
    stop(thread);
  }

  /// Ends a thread that makes snapshots, and interrupts it if that takes too long.
  static void stop(ExecutorService thread) {
    thread.shutdown();
    try {
      if (!thread.awaitTermination(LAST_SECONDS, TimeUnit.SECONDS)) {
        thread.shutdownNow(); // it waits for a checkpoint that waits for space
        thread.close();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
