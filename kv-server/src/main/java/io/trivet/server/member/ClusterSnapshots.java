package io.trivet.server.member;

import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.crossshard.host.ResolvedDrafts;
import io.trivet.server.forward.Forwarding;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.server.view.Snapshots;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.draft.CommittedDraft;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.repository.LiveShard;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotMaker;
import io.trivet.storage.snapshot.SnapshotSettings;
import io.trivet.storage.snapshot.Visitor;
import io.trivet.storage.tier.Tiering;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Snapshots of all shards at one backup point, for SYNC on the node port (ADR 0155). They are
/// stored in a temporary directory of this node, and only one is open at a time.
///
/// Threads: any. One request runs at a time, on a thread of its own; each connection can queue one.
final class ClusterSnapshots implements Snapshots.Source, AutoCloseable {
  private static final String DIRECTORY = "rdb-export";
  private static final long IDLE_SECONDS = 10;

  private final Node node;
  private final Config config;
  private final Supplier<ClusterFacts> cluster;
  private final Forwarding forwarding;
  private final ExecutorService thread;

  ClusterSnapshots(
      Node node, Config config, Supplier<ClusterFacts> cluster, Forwarding forwarding) {
    this.node = node;
    this.config = config;
    this.cluster = cluster;
    this.forwarding = forwarding;
    this.thread =
        new ThreadPoolExecutor(
            0,
            1,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> node.runtime().daemons(DIRECTORY).newThread(task));
  }

  /// Deletes the temporary directory, which a crash may have left.
  void deleteFiles() throws IOException {
    if (Files.exists(root())) {
      RealDisk.deleteAt(root());
    }
  }

  @Override
  public CompletionStage<?> take(BooleanSupplier isWanted, Visitor<Snapshots> reader) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    try {
      thread.execute(() -> {
        try {
          show(isWanted, reader);
          done.complete(true);
        } catch (IOException e) {
          done.completeExceptionally(e);
        }
      });
    } catch (RejectedExecutionException e) {
      done.completeExceptionally(new IOException("the node is stopping", e));
    }
    return done;
  }

  private void show(BooleanSupplier isWanted, Visitor<Snapshots> reader) throws IOException {
    requireWanted(isWanted);
    ClusterFacts facts = cluster.get();
    if (!facts.coversAllSlots()) {
      throw new IOException("a shard is being split. Try again");
    }
    if (!facts.hasCrossShardTransactions()) { // the replay would load collections whole
      throw new IOException("the cluster's upgrade is not complete: use kv export");
    }
    deleteFiles();
    try {
      DataDirectory.prepare(root());
      finishTransactions(fetch(facts.shards(), isWanted));
      reader.visit(visitor -> {
        for (ShardFacts shard : facts.shards()) {
          requireWanted(isWanted);
          try (Snapshot snapshot = Snapshot.open(directory(shard.number()), settings().packs())) {
            visitor.visit(snapshot);
          }
        }
      });
    } finally {
      deleteFiles();
    }
  }

  /// Returns the transaction records of each shard.
  private Map<Integer, List<Bytes>> fetch(List<ShardFacts> shards, BooleanSupplier isWanted)
      throws IOException {
    long keptFreeBytes = 2 * Settings.diskReserveBytes(config); // writes are refused at half of it
    ExportConnection.Guard guard =
        () -> {
          requireWanted(isWanted);
          requireFree(keptFreeBytes);
        };
    List<LiveShard> copies =
        shards.stream()
            .map(shard ->
                new LiveShard(
                    shard.number(),
                    new ExportConnection(
                        shard.number(), forwarding.connect(shard, node.loops().next()), guard)))
            .toList();
    try {
      LiveShard.openAll(copies);
      LiveShard.cutAll(copies);
      for (int i = 0; i < copies.size(); i++) {
        requireSlots(copies.get(i), shards.get(i));
      }
      requireFree(keptFreeBytes + copies.stream().mapToLong(LiveShard::bytes).sum());
      Map<Integer, List<Bytes>> records = new HashMap<>();
      for (LiveShard copy : copies) {
        try (copy;
            Snapshot snapshot = download(copy)) {
          records.put(copy.number(), snapshot.transactionRecords());
        }
      }
      return records;
    } finally {
      for (LiveShard copy : copies) {
        copy.close();
      }
    }
  }

  private static void requireSlots(LiveShard copy, ShardFacts shard) throws IOException {
    SlotSpan slots = new SlotSpan(shard.range().first(), shard.range().last() + 1);
    copy.assumeSlots(slots);
    if (!slots.equals(copy.slots())) {
      throw new IOException("shard %d is being split. Try again".formatted(shard.number()));
    }
  }

  private Snapshot download(LiveShard copy) throws IOException {
    Path directory = directory(copy.number());
    Path files = Files.createDirectories(SnapshotMaker.imageFolder(directory));
    for (int i = 0; i < copy.image().files().size(); i++) {
      Files.copy(copy.file(i), files.resolve(copy.image().files().get(i).name()));
    }
    try (SnapshotMaker maker = SnapshotMaker.begin(directory, copy.image(), settings())) {
      maker.replay("the WAL of shard " + copy.number(), copy.frames(), (_, _) -> true);
      maker.keepOnly(Objects.requireNonNull(copy.slots()));
      return maker.finish();
    }
  }

  private void finishTransactions(Map<Integer, List<Bytes>> records) throws IOException {
    for (Map.Entry<Integer, List<CommittedDraft>> shard :
        ResolvedDrafts.resolve(records).committed().entrySet()) {
      Snapshot unfinished = Snapshot.open(directory(shard.getKey()), settings().packs());
      SnapshotMaker.withDrafts(unfinished, shard.getValue(), settings()).close();
    }
  }

  private void requireWanted(BooleanSupplier isWanted) throws IOException {
    if (thread.isShutdown() || !isWanted.getAsBoolean()) {
      throw new IOException("the client is gone");
    }
  }

  private void requireFree(long bytes) throws IOException {
    if (config.get(DurabilityOptions.DIR).toFile().getUsableSpace() < bytes) {
      throw new IOException(
          "this node's disk has no space for a copy of all shards: use kv export");
    }
  }

  private SnapshotSettings settings() {
    return NodeSnapshots.settings(node.clock(), node.runtime().threads())
        .withPacks(Tiering.of(node.runtime().tier(), 0).reader());
  }

  private Path directory(int shard) {
    return root().resolve(Integer.toString(shard));
  }

  private Path root() {
    return config.get(DurabilityOptions.DIR).resolve(DIRECTORY);
  }

  /// Aborts the running request, and waits until its files are deleted.
  @Override
  public void close() {
    NodeSnapshots.stop(thread);
  }
}
