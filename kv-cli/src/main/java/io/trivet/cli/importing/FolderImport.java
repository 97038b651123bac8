package io.trivet.cli.importing;

import io.trivet.cli.node.EmptyDir;
import io.trivet.cli.rdb.DamagedInputException;
import io.trivet.cli.rdb.RedisInput;
import io.trivet.cli.rdb.SnapshotReader;
import io.trivet.cli.rdb.Value;
import io.trivet.server.SnapshotValues;
import io.trivet.storage.snapshot.KeyTwiceException;
import io.trivet.storage.snapshot.SnapshotBuilder;
import io.trivet.storage.snapshot.SnapshotSettings;
import io.trivet.storage.time.SystemClock;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.CorruptValueException;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.TreeMap;

/// An import of a snapshot into the empty `dir` of a node that is stopped (ADR 0036).
///
/// Threads: one.
final class FolderImport {
  /// What the directive `databases` may be.
  static final int MOST_DATABASES = 1_000_000;

  /// So seldom the clock is looked at.
  private static final int SHOW_MASK = 0x3FF;

  private final Path file;
  private final DatabaseMap map;
  private final Warnings warnings = new Warnings();
  private final Rejects rejects;
  private final Progress progress;
  private final long nowMs = System.currentTimeMillis();
  private final Map<Bytes, Bytes> libraries = new TreeMap<>();
  private long keys;

  /// @throws IOException if the files are more or less than a snapshot
  FolderImport(DataFiles data, DatabaseMap map, Rejects rejects, Progress progress)
      throws IOException {
    if (data.files().isEmpty()) {
      throw new IOException(data.last() + " is empty");
    }
    this.file = data.files().getFirst();
    this.map = map;
    this.rejects = rejects;
    this.progress = progress;
    if (data.files().size() > 1) {
      throw hasCommands(data.files().getLast());
    }
  }

  /// Returns what to tell the operator.
  String run(Path dir) throws IOException {
    EmptyDir target = EmptyDir.at(dir, "import");
    rejects.clear();
    progress.begin("loading", Files.size(file), "keys");
    target.fill(this::build);
    return "Read %,d keys and %,d libraries into %s in %.1f s."
        .formatted(keys, libraries.size(), dir, progress.seconds());
  }

  private void build(Path folder) throws IOException {
    SnapshotSettings settings =
        new SnapshotSettings(
            Runtime.getRuntime().maxMemory() / 8,
            new SystemClock(),
            Thread.ofPlatform().daemon().factory());
    try (RedisInput input = DataFiles.open(file, 0);
        SnapshotValues values = new SnapshotValues(nowMs);
        SnapshotBuilder builder = new SnapshotBuilder(folder, settings, new SecureRandom())) {
      if (!SnapshotReader.isNext(input)) {
        throw input.beginsWith("*") || input.beginsWith("#TS:")
            ? hasCommands(file)
            : new IOException(
                file + " is not an RDB file. If it is compressed, decompress it first");
      }
      SnapshotReader.read(input, new Sink(input, values, builder));
      warnings.print(progress);
      long rest = DataFiles.contentBytes(file) - input.position();
      if (rest > 0) {
        throw "*#".indexOf(input.octet()) >= 0
            ? hasCommands(file)
            : new IOException("%s has %,d extra bytes after the RDB data".formatted(file, rest));
      }
      if (rejects.areInTheWay()) {
        throw new IOException(
            rejects.summary()
                + ". The directory was left empty. Pass --accept-rejects to import the rest");
      }
      builder.putLibraries(libraries);
      builder.finish().close();
    } catch (DamagedInputException | EOFException e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    } catch (KeyTwiceException e) {
      throw new IOException(
          file + " contains a key twice, which --dir does not support. Import it with --to", e);
    }
  }

  private static IOException hasCommands(Path file) {
    return new IOException(
        file + " holds commands, which only a running node can execute. Import it with --to");
  }

  /// Leaves out what has expired, as a Redis that loads the file does.
  private final class Sink implements SnapshotReader.Sink {
    private final RedisInput input;
    private final SnapshotValues values;
    private final SnapshotBuilder builder;

    Sink(RedisInput input, SnapshotValues values, SnapshotBuilder builder) {
      this.input = input;
      this.values = values;
      this.builder = builder;
    }

    @Override
    public void key(int source, Bytes key, long expiresAtMs, Value value) throws IOException {
      int database = map.toTarget(source);
      if (database == DatabaseMap.EXCLUDED) {
        warnings.add("A key of a database that --db does not name was skipped");
        return;
      }
      if ((++keys & SHOW_MASK) == 0 || keys < SHOW_MASK) {
        progress.advance(input.position(), keys);
      }
      if (database >= MOST_DATABASES) {
        rejects.add(new Place(database, key), "no node has a database " + database);
      } else if (expiresAtMs == SnapshotReader.NEVER || expiresAtMs > nowMs) {
        try {
          put(database, key, expiresAtMs, value);
        } catch (SnapshotValues.RefusedException
            | DamagedInputException
            | CorruptValueException e) {
          rejects.add(new Place(database, key), String.valueOf(e.getMessage()));
        }
      }
    }

    private void put(int database, Bytes key, long expiresAtMs, Value value) throws IOException {
      values.requireKey(key);
      switch (value) {
        case Value.Text(Bytes text) -> builder.put(database, key, text, expiresAtMs);
        case Value.Payload(Bytes dump) -> {
          CollectionValue collection = values.collection(dump);
          if (collection.size() > 0) {
            builder.put(database, key, collection, expiresAtMs);
          }
        }
        case Value.Large large ->
            builder.put(
                database,
                key,
                large.type(),
                loader -> PartLoader.load(large, loader, values, nowMs),
                expiresAtMs);
        case Value.Foreign(String what) -> rejects.add(new Place(database, key), what);
      }
    }

    @Override
    public void warning(String text) {
      warnings.add(text);
    }

    @Override
    public void clusterNode() {
      warnings.addOnce(Warnings.CLUSTER_NODE);
    }

    @Override
    public void library(Bytes code) throws IOException {
      try {
        libraries.put(values.libraryName(code), code);
      } catch (SnapshotValues.RefusedException e) {
        rejects.add(new Place(0, Bytes.EMPTY), "FUNCTION LOAD: " + e.getMessage());
      }
    }
  }
}
