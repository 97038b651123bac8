package io.trivet.cli.importing;

import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.rdb.CommandReader;
import io.trivet.cli.rdb.Parts;
import io.trivet.cli.rdb.RedisInput;
import io.trivet.cli.rdb.SnapshotReader;
import io.trivet.cli.rdb.Value;
import io.trivet.storage.keyspace.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Does to the target what a snapshot and the commands behind it say. A transaction of the source
/// is given to the writer only when its EXEC has come, and lies within one of each shard unless a
/// command in it spans shards.
///
/// Threads: one.
final class Replay {
  /// So seldom the clock is looked at.
  private static final int SHOW_MASK = 0x3FF;

  /// Which keys are the source's.
  ///
  /// @param slots null for all
  record Scope(@Nullable BitSet slots) {
    static final Scope ALL = new Scope(null);

    boolean has(Bytes key) {
      return slots == null || slots.get(Slot.of(key.array()));
    }
  }

  /// Sees the commands go by.
  interface Witness {
    Witness NONE = new Witness() {};

    /// One that names its keys.
    default void wrote(int database, Request request) {}

    /// One that flushes or swaps databases.
    default void wroteAll() {}
  }

  private record Queued(long position, Request request) {}

  private final TargetWriter writer;
  private final Target target;
  private final ExpiryHold hold;
  private final Scope scope;
  private final Witness witness;
  private final Dialect dialect;
  private final Spanning spanning;

  private int database;
  private @Nullable List<Queued> transaction;
  private long keys;
  private long libraries;
  private long commands;

  Replay(TargetWriter writer, Target target, ExpiryHold hold, Scope scope, Witness witness) {
    this.writer = writer;
    this.target = target;
    this.hold = hold;
    this.scope = scope;
    this.witness = witness;
    dialect = new Dialect(hold);
    spanning = new Spanning(writer, target);
  }

  /// For going on in the middle of the commands.
  void select(int selected) {
    database = selected;
  }

  /// Reads a whole snapshot.
  void snapshot(RedisInput input, Progress progress) throws IOException {
    SnapshotReader.read(
        input,
        new SnapshotReader.Sink() {
          @Override
          public void key(int keyDatabase, Bytes key, long expiresAtMs, Value value)
              throws IOException {
            writer.at(input.position());
            if (value instanceof Value.Text && expiresAtMs == SnapshotReader.NEVER) {
              writer.put(keyDatabase, key, expiresAtMs, value);
            } else {
              replace(keyDatabase, key, expiresAtMs, value);
            }
            writer.pass(0);
            keys++;
            show(progress, input.position());
          }

          @Override
          public void library(Bytes code) throws IOException {
            writer.at(input.position());
            writer.library(code);
            libraries++;
          }
        });
    writer.at(input.position());
    writer.pass(0);
  }

  /// Reads one command.
  void next(RedisInput input) throws IOException {
    Request request = Request.of(CommandReader.read(input));
    if (request.name().equals("MULTI")) {
      transaction = new ArrayList<>();
      return;
    }
    boolean isEnd = request.name().equals("EXEC");
    if (transaction != null && !isEnd) {
      transaction.add(new Queued(input.position(), request));
      return;
    }
    for (Queued queued : Objects.requireNonNullElse(transaction, List.<Queued>of())) {
      writer.at(queued.position());
      apply(queued.request());
    }
    transaction = null;
    writer.at(input.position());
    if (!isEnd) {
      apply(request);
    }
    writer.pass(database);
  }

  boolean isInTransaction() {
    return transaction != null;
  }

  /// Now and then.
  void show(Progress progress, long position) {
    if (((keys + commands) & SHOW_MASK) == 0 || keys + commands < SHOW_MASK) {
      progress.advance(position, keys + commands);
    }
  }

  long keys() {
    return keys;
  }

  /// What was read, in words.
  String tally() {
    return "%,d keys, %,d libraries and %,d commands".formatted(keys, libraries, commands);
  }

  private void replace(int keyDatabase, Bytes key, long expiresAtMs, Value value)
      throws IOException {
    boolean expires = expiresAtMs != SnapshotReader.NEVER;
    long heldMs = expires ? hold.ofKey(expiresAtMs) : expiresAtMs;
    if (!(hold.isOn() && value instanceof Value.Payload(Bytes dump) && Value.hasFieldTimes(dump))) {
      writer.replace(keyDatabase, key, heldMs, value);
      return;
    }
    writer.command(keyDatabase, key, Words.of("DEL", key)); // RESTORE would drop what is due
    Parts.of(
        value,
        part -> {
          for (Request command : dialect.translate(Request.of(part.command(key)))) {
            writer.command(keyDatabase, key, command.words());
          }
        });
    if (expires) {
      writer.command(keyDatabase, key, Words.of("PEXPIREAT", key, heldMs));
    }
  }

  private void apply(Request request) throws IOException {
    try {
      if (request.name().equals("SELECT")) {
        database = Math.clamp(request.number(1), 0, Integer.MAX_VALUE);
        return;
      }
      List<Request> translated = dialect.translate(request);
      commands += translated.isEmpty() ? 0 : 1;
      for (Request command : translated) {
        execute(command);
      }
    } catch (NumberFormatException _) {
      writer.reject(database, request.word(1), request.name() + ": a number is malformed");
    }
  }

  private void execute(Request request) throws IOException {
    switch (request.name()) {
      case "FLUSHALL", "FLUSHDB", "SWAPDB" -> {
        changeDatabases(request);
        witness.wroteAll();
      }
      case "FUNCTION" -> changeLibraries(request);
      case "RESTORE", "RESTORE-ASKING" -> {
        witness.wrote(database, request);
        long ttl = request.number(2);
        boolean isAbsolute = ttl == 0 || request.find("ABSTTL", 4) >= 0;
        long expiresAtMs = isAbsolute ? ttl : System.currentTimeMillis() + ttl;
        replace(database, request.word(1), expiresAtMs, Value.ofDump(request.word(3)));
      }
      default -> {
        witness.wrote(database, request);
        spanning.execute(database, request);
      }
    }
  }

  private void changeLibraries(Request request) throws IOException {
    if (request.is(1, "LOAD")) {
      writer.library(request.words().getLast());
    } else if (request.is(1, "RESTORE") && !request.is(3, "FLUSH")) {
      writer.everywhere(Words.of("FUNCTION", "RESTORE", request.word(2), "REPLACE"));
    } else {
      if (!request.is(1, "DELETE")) {
        requireOwnTarget("FUNCTION " + request.word(1));
      }
      writer.everywhere(Words.of("FUNCTION", request.word(1), request.from(2)));
    }
  }

  private void changeDatabases(Request request) throws IOException {
    requireOwnTarget(request.name());
    boolean isAll = request.name().equals("FLUSHALL");
    if (request.name().equals("FLUSHDB") && database >= target.shards().databases()) {
      return;
    }
    if (!target.shards().isCluster() && scope.slots() == null) {
      writer.acrossDatabases(isAll ? 0 : database, request.words());
    } else if (request.name().equals("SWAPDB")) {
      writer.reject(0, Bytes.EMPTY, "SWAPDB: a cluster has database 0 only");
    } else if (!writer.hasAnyPassed()) {
      // Key by key: the bookmarks must stay, and what other nodes of the source have sent.
      writer.catchUp();
      target.scan((keyDatabase, found) -> {
        List<Bytes> own = found.stream().filter(scope::has).toList();
        if (!own.isEmpty() && (isAll || keyDatabase == database)) {
          target.order(keyDatabase, Words.of("UNLINK", own));
        }
      });
    }
  }

  private void requireOwnTarget(String command) throws IOException {
    if (target.isShared()) {
      throw new IOException(
          "the source has executed %s, which would hit what --merge is to keep. Begin again from a newer snapshot"
              .formatted(command));
    }
  }
}
