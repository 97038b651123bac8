package io.trivet.cli.backup;

import io.trivet.server.PreparedDrafts;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.draft.CommittedDraft;
import io.trivet.storage.repository.ShardCopy;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotMaker;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A [Scratch] directory with the snapshots that are open in it.
///
/// Threads: one.
public final class SnapshotFolder implements AutoCloseable {
  private final Scratch scratch;
  private final List<Snapshot> snapshots = new ArrayList<>();
  private int names;

  /// Makes one in `parent`.
  public SnapshotFolder(Path parent) throws IOException {
    if (!Files.isDirectory(parent)) {
      throw new IOException(parent + " is not a directory");
    }
    scratch = Scratch.in(parent);
  }

  /// A place in it at which nothing is yet.
  public Path next() {
    return scratch.path().resolve(Integer.toString(names++));
  }

  /// The snapshot is closed with this.
  public Snapshot keep(Snapshot snapshot) {
    snapshots.add(snapshot);
    return snapshot;
  }

  /// Makes a snapshot of each copy in it, [with its transactions finished][#finishTransactions]. A
  /// failure to fetch leaves nothing, so that another attempt has the space.
  ///
  /// @param lines hears of each before it is fetched
  public List<Snapshot> unpack(List<? extends ShardCopy> copies, Consumer<String> lines)
      throws IOException {
    Path all = next();
    List<Path> folders = new ArrayList<>();
    try {
      for (ShardCopy copy : copies) {
        lines.accept(
            "%sfetching %s and the WAL after it"
                .formatted(Words.heading(copy), Words.size(copy.image().totalBytes())));
        folders.add(all.resolve(Integer.toString(folders.size())));
        Unpacking.unpack(copy, folders.getLast());
      }
    } catch (IOException e) {
      RealDisk.deleteAt(all);
      throw e;
    }
    Map<Integer, Snapshot> made = new LinkedHashMap<>();
    for (int i = 0; i < folders.size(); i++) {
      made.put(
          copies.get(i).number(), keep(Snapshot.open(folders.get(i), copies.get(i).packReader())));
    }
    return finishTransactions(made, lines);
  }

  /// Applies the prepared transactions that their homes have committed, as a cluster would that
  /// started on these snapshots. Those that it changes are closed and replaced.
  ///
  /// @param shards kept snapshots of one backup point, by shard number
  /// @param warnings hears of transactions whose home is not among them
  /// @return a snapshot of each shard, in the same order
  public List<Snapshot> finishTransactions(Map<Integer, Snapshot> shards, Consumer<String> warnings)
      throws IOException {
    Map<Integer, List<Bytes>> records = new HashMap<>();
    for (Map.Entry<Integer, Snapshot> shard : shards.entrySet()) {
      records.put(shard.getKey(), shard.getValue().transactionRecords());
    }
    PreparedDrafts prepared = PreparedDrafts.resolve(records);
    if (!prepared.missingHomes().isEmpty()) {
      warnings.accept(
          "prepared transactions are left out, because the shards %s that decide them are not included"
              .formatted(prepared.missingHomes()));
    }
    List<Snapshot> finished = new ArrayList<>();
    for (Map.Entry<Integer, Snapshot> shard : shards.entrySet()) {
      Snapshot snapshot = shard.getValue();
      List<CommittedDraft> drafts = prepared.committed().get(shard.getKey());
      if (drafts != null) {
        snapshots.remove(snapshot);
        snapshot = keep(SnapshotMaker.withDrafts(snapshot, drafts, Unpacking.settings()));
      }
      finished.add(snapshot);
    }
    return finished;
  }

  @Override
  public void close() throws IOException {
    for (Snapshot snapshot : snapshots) {
      snapshot.close();
    }
    scratch.close();
  }
}
