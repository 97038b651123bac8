package io.trivet.cli.backup;

import io.trivet.cli.ingest.Listener;
import io.trivet.cli.ingest.Shards;
import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.rdb.Parts;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.RespValue;
import io.trivet.server.RdbFormat;
import io.trivet.storage.repository.ShardCopy;
import io.trivet.storage.snapshot.ContentDigest;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotKey;
import io.trivet.storage.snapshot.StoredValue;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Restores into a node, group or cluster that runs, whatever its shards are: writes every key as a
/// client would, then takes the target as a backup would and compares the digests of both.
///
/// Threads: one.
final class Pouring implements Listener {
  private final ClientPort target;
  private final long patienceMs;
  private final Consumer<String> lines;

  /// @param patienceMs how long the target may accept nothing, as in a failover
  /// @param lines hears how far it is
  Pouring(ClientPort target, long patienceMs, Consumer<String> lines) {
    this.target = target;
    this.patienceMs = patienceMs;
    this.lines = lines;
  }

  /// Pours the shards of one moment into the target, which must be empty, and which nobody else
  /// writes to meanwhile.
  ///
  /// @param scratchParent has space for the data twice
  /// @return what the target has now, in words
  /// @throws IOException also if the target has not exactly the data afterwards
  String run(List<? extends ShardCopy> source, Path scratchParent) throws IOException {
    // A cluster splits no shard while a client of this name is connected.
    ClientPort named = new ClientPort(target.address(), target.login().named("kv-import"));
    try (TargetWriter writer = new TargetWriter(Shards.of(named), null, patienceMs, this);
        SnapshotFolder scratch = new SnapshotFolder(scratchParent)) {
      requireEmpty(writer);
      // Who may not compare is told so before anything is written.
      Origin origin = Origin.at(target, lines);
      List<Snapshot> snapshots = scratch.unpack(source, lines);
      requireDatabases(snapshots, writer.shards().databases());
      pour(snapshots, writer);
      return compare(snapshots, origin, scratch);
    }
  }

  /// A node's own port counts the keys of all shards.
  private void requireEmpty(TargetWriter writer) throws IOException {
    long things = 0;
    for (int database = 0; database < writer.shards().databases(); database++) {
      things += Long.parseLong(ask(writer, database, "DBSIZE").text());
    }
    if (ask(writer, 0, "FUNCTION", "LIST") instanceof RespValue.Array(List<RespValue> libraries)) {
      things += libraries.size();
    }
    if (things > 0) {
      throw new IOException(
          target.address()
              + " has keys or function libraries, so nothing was restored. To get some keys back,"
              + " restore into a new, empty server and copy them with MIGRATE. To replace all data,"
              + " delete it first with FLUSHALL and FUNCTION FLUSH");
    }
  }

  private static RespValue ask(TargetWriter writer, int database, String... words)
      throws IOException {
    return TargetWriter.expectSuccess(
        writer.ask(0, database, Stream.of(words).map(Bytes::utf8).toList()));
  }

  private void requireDatabases(List<Snapshot> snapshots, int databases) throws IOException {
    for (Snapshot snapshot : snapshots) {
      for (int database = databases; database < snapshot.databases(); database++) {
        if (snapshot.keys(database).all() > 0) {
          throw new IOException(
              "the backup has keys in database %d, which %s does not have; nothing was written"
                  .formatted(database, target.address()));
        }
      }
    }
  }

  private void pour(List<Snapshot> snapshots, TargetWriter writer) throws IOException {
    for (Bytes code : Snapshot.libraries(snapshots).values()) {
      writer.library(code);
    }
    KeyProgress progress = new KeyProgress(snapshots, lines, System::nanoTime);
    for (Snapshot snapshot : snapshots) {
      snapshot.forEach(
          System.currentTimeMillis(),
          key -> {
            put(key, writer);
            progress.key();
          });
    }
    writer.drain();
  }

  /// The writer builds a large value by commands, and none makes a pending entry whose message is
  /// gone: such a stream goes as a whole.
  private static void put(SnapshotKey key, TargetWriter writer) throws IOException {
    if (key.value() instanceof StoredValue.Stream stream && awaitsWhatIsGone(stream)) {
      List<Bytes> restore =
          List.of(
              Bytes.utf8("RESTORE"),
              key.key(),
              Bytes.utf8(Long.toString(key.expiresAtMs())),
              RdbFormat.payload(stream),
              Bytes.utf8("REPLACE"),
              Bytes.utf8("ABSTTL"));
      writer.command(key.database(), key.key(), restore);
      writer.pass(key.database());
    } else {
      writer.put(key.database(), key.key(), key.expiresAtMs(), value(key.value()));
    }
  }

  private static boolean awaitsWhatIsGone(StoredValue.Stream stream) throws IOException {
    Set<StreamId> pending = new HashSet<>();
    stream.index().groups().values().forEach(group -> pending.addAll(group.owners().keySet()));
    if (!pending.isEmpty()) {
      stream.blocks().forEach(block -> block.forEach(entry -> pending.remove(entry.id())));
    }
    return !pending.isEmpty();
  }

  private static Value value(StoredValue stored) throws IOException {
    if (stored instanceof StoredValue.Elements elements && isLarge(elements)) {
      return new Value.Large(
          elements.type(),
          elements.firstExpiryMs() != HashValue.NEVER,
          sink -> elements.parts().forEach(part -> Parts.of(payloadOf(elements, part), sink)));
    }
    if (!(stored instanceof StoredValue.Text text)) {
      return new Value.Payload(RdbFormat.payload(stored));
    }
    ByteBuffer whole = ByteBuffer.allocate(text.length());
    text.pieces().forEach(whole::put);
    return new Value.Text(Bytes.of(whole.array()));
  }

  private static boolean isLarge(StoredValue.Elements elements) throws IOException {
    long[] bytes = {0};
    elements.parts().forEach(part -> bytes[0] += part.contentBytes());
    return bytes[0] > Value.Large.THRESHOLD_BYTES;
  }

  private static Value payloadOf(StoredValue.Elements whole, CollectionValue part)
      throws IOException {
    return new Value.Payload(
        RdbFormat.payload(
            new StoredValue.Elements(
                whole.type(), part.size(), whole.firstExpiryMs(), visitor -> visitor.visit(part))));
  }

  /// What has expired on either side by then is left out on both.
  private String compare(List<Snapshot> source, Origin origin, SnapshotFolder scratch)
      throws IOException {
    lines.accept("all is written; comparing");
    record Poured(long timeMs, List<Snapshot> snapshots) {}
    Poured poured =
        origin.read(cut -> new Poured(cut.timeMs(), scratch.unpack(cut.shards(), _ -> {})));
    long nowMs = Math.max(System.currentTimeMillis(), poured.timeMs);
    ContentDigest expected = digest(source, nowMs);
    ContentDigest found = digest(poured.snapshots, nowMs);
    if (found.sum() != expected.sum()) {
      throw new IOException(
          "%s has %,d keys with digest %s, the backup %,d with %s: did others write, or were keys evicted?"
              .formatted(target.address(), found.keys(), found, expected.keys(), expected));
    }
    return "%s has the %,d keys of the backup, digest %s"
        .formatted(target.address(), found.keys(), found);
  }

  private static ContentDigest digest(List<Snapshot> snapshots, long nowMs) throws IOException {
    ContentDigest digest = new ContentDigest(nowMs);
    for (Snapshot snapshot : snapshots) {
      digest.add(snapshot);
    }
    return digest;
  }

  @Override
  public void rejected(int database, Bytes key, String reason) throws IOException {
    throw new IOException(
        "%s does not take the key '%s' of database %d, and has only a part of the backup: %s"
            .formatted(target.address(), key, database, reason));
  }

  @Override
  public void waiting(String reason) {
    lines.accept("waiting: " + reason);
  }
}
