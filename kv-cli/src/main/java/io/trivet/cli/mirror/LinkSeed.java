package io.trivet.cli.mirror;

import io.trivet.cli.backup.Cut;
import io.trivet.cli.backup.KeyProgress;
import io.trivet.cli.backup.SnapshotFolder;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkRole;
import io.trivet.server.link.SourcePosition;
import io.trivet.server.link.reader.Change;
import io.trivet.server.link.reader.SeedPosition;
import io.trivet.server.link.runner.LinkTarget;
import io.trivet.server.link.runner.SiteLink;
import io.trivet.storage.change.Edit;
import io.trivet.storage.change.ValueEffects;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.repository.LiveShard;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Replaces a claimed target's data with a snapshot of the source. After an interruption it starts
/// again.
final class LinkSeed {
  private static final long HEARTBEAT_NS = TimeUnit.SECONDS.toNanos(1);

  private record Fetched(List<Snapshot> snapshots, SourcePosition position) {}

  private final OpenLink link;
  private final LinkTarget target;
  private final KeyScope scope;
  private final Consumer<String> lines;
  private long committedNs = System.nanoTime();

  LinkSeed(OpenLink link, Consumer<String> lines) {
    this.link = link;
    this.target = link.target();
    this.scope = link.definition().scope();
    this.lines = lines;
  }

  /// Returns when the target is following.
  void run(Path scratch) throws IOException {
    SiteLink source = link.source();
    if (!source.known().all(LinkRole.OWNER)) {
      throw new BrokenLinkException(
          source.name() + " no longer owns the link's keys. Run kv mirror reseed from their owner");
    }
    long mark = source.site().newId();
    source.update(state -> state.withMark(mark));
    target.sourceLinks(source.reports().getFirst().links());
    try (SnapshotFolder folder = new SnapshotFolder(scratch)) {
      Fetched fetched = fetch(folder);
      target.clear();
      commit();
      target.settle();
      write(fetched.snapshots, fetched.position.timeMs());
      target.commit(fetched.position);
      target.settle();
      target.update(state -> state.withRole(LinkRole.FOLLOWER));
    }
  }

  private Fetched fetch(SnapshotFolder folder) throws IOException {
    try (ClaimKeeper _ = new ClaimKeeper(target);
        Cut cut = link.sourceSite().origin().cut()) {
      List<Snapshot> snapshots = folder.unpack(cut.shards(), lines);
      List<SeedPosition.ShardCut> cuts = new ArrayList<>();
      for (LiveShard shard : cut.shards()) {
        cuts.add(
            new SeedPosition.ShardCut(
                shard.number(),
                shard.sequence(),
                shard.last(),
                snapshots.get(cuts.size()).transactionRecords()));
      }
      return new Fetched(
          snapshots, SeedPosition.of(link.source().known().marks(), cuts, cut.timeMs()));
    }
  }

  private void write(List<Snapshot> snapshots, long timeMs) throws IOException {
    Map<Bytes, Bytes> libraries = scope.isAll() ? Snapshot.libraries(snapshots) : Map.of();
    if (!libraries.isEmpty()) {
      add(
          new Edit.Effect(
              Edit.LIBRARIES,
              Libraries.KEY,
              ValueEffects.string(Libraries.encode(libraries, new SecureRandom()), 0)),
          timeMs);
    }
    KeyProgress progress = new KeyProgress(snapshots, lines, System::nanoTime);
    for (Snapshot snapshot : snapshots) {
      snapshot.forEach(
          0,
          key -> {
            if (scope.contains(key.database(), key.key())) {
              ValueEffects.of(
                  key, effect -> add(new Edit.Effect(key.database(), key.key(), effect), timeMs));
            }
            if (System.nanoTime() - committedNs > HEARTBEAT_NS) {
              commit();
            }
            progress.key();
          });
    }
  }

  private void add(Edit edit, long timeMs) throws IOException {
    target.add(new Change(timeMs, List.of(edit), null));
    if (target.isFull()) {
      commit();
    }
  }

  private void commit() throws IOException {
    target.commit(SourcePosition.NONE);
    committedNs = System.nanoTime();
  }
}
