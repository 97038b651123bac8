package io.trivet.cli.importing;

import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.rdb.CommandReader;
import io.trivet.cli.rdb.Parts;
import io.trivet.cli.rdb.RedisInput;
import io.trivet.cli.rdb.SnapshotReader;
import io.trivet.cli.rdb.Value;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Does to the target what a snapshot and the commands behind it say. A transaction of the source
/// is given to the writer only when its EXEC has come, and lies within one of each shard unless a
/// command in it spans shards.
///
/// Threads: one.
final class Replay {
  /// So seldom the clock is looked at.
  private static final int SHOW_MASK = 0x3FF;

  private static final Pattern SELECT_CALL = Pattern.compile("(?i)call\\s*\\(\\s*['\"]select['\"]");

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

    /// Whether [#wroteAll] leads to a comparison of all keys, which repairs any difference.
    default boolean compares() {
      return false;
    }
  }

  private record Queued(long position, Request request) {}

  private final TargetWriter writer;
  private final Target target;
  private final ExpiryHold hold;
  private final Witness witness;
  private final Dialect dialect;
  private final Spanning spanning;
  private final BulkCommands bulk;

  /// The selected database, in the target's numbering.
  private int database;

  private @Nullable List<Queued> transaction;
  private long keys;
  private long libraries;
  private long commands;

  Replay(TargetWriter writer, Target target, ExpiryHold hold, Scope scope, Witness witness) {
    this.writer = writer;
    this.target = target;
    this.hold = hold;
    this.witness = witness;
    dialect = new Dialect(hold);
    spanning = new Spanning(writer, target);
    bulk = new BulkCommands(writer, target, scope, witness);
    database = target.map().toTarget(0);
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
          public void key(int sourceDatabase, Bytes key, long expiresAtMs, Value value)
              throws IOException {
            int keyDatabase = target.map().toTarget(sourceDatabase);
            if (keyDatabase == DatabaseMap.EXCLUDED) {
              return;
            }
            writer.at(input.position());
            if (value instanceof Value.Text && expiresAtMs == SnapshotReader.NEVER) {
              writer.put(keyDatabase, key, expiresAtMs, value);
            } else {
              replace(keyDatabase, key, expiresAtMs, value);
            }
            writer.pass(database);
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
    writer.pass(database);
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
      writer.replace(
          keyDatabase,
          key,
          heldMs,
          value instanceof Value.Large large ? hold.ofFields(large) : value);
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
        database = target.map().toTarget(request.number(1));
        return;
      }
      List<Request> translated = dialect.translate(request);
      commands += translated.isEmpty() ? 0 : 1;
      for (Request command : translated) {
        execute(command);
      }
    } catch (NumberFormatException _) {
      if (database != DatabaseMap.EXCLUDED) {
        writer.reject(database, request.word(1), request.name() + ": a number is malformed");
      }
    }
  }

  private void execute(Request request) throws IOException {
    switch (request.name()) {
      case "FLUSHALL", "FLUSHDB", "SWAPDB", "TRIMSLOTS", "CLUSTER" ->
          bulk.execute(database, request);
      case "FUNCTION" -> changeLibraries(request);
      case "MOVE", "COPY" -> transfer(request);
      default -> {
        if (request.name().equals("EVAL") && !target.map().isAll() && selects(request.word(1))) {
          witness.wroteAll();
          writer.reject(0, Bytes.EMPTY, "EVAL: --db cannot map the SELECT in a script");
        } else if (database != DatabaseMap.EXCLUDED) {
          executeOnKeys(request);
        }
      }
    }
  }

  private static boolean selects(Bytes script) {
    return SELECT_CALL.matcher(script.toString()).find();
  }

  private void transfer(Request request) throws IOException {
    int at = request.destinationDatabase();
    int destination = at == 0 ? database : target.map().toTarget(request.number(at));
    boolean isMove = request.name().equals("MOVE");
    if (destination == DatabaseMap.EXCLUDED) {
      if (isMove && database != DatabaseMap.EXCLUDED) {
        executeOnKeys(Request.of(Words.of("DEL", request.word(1))));
      }
    } else if (database == DatabaseMap.EXCLUDED) {
      Bytes key = request.word(isMove ? 1 : 2);
      witness.wrote(destination, Request.of(Words.of("DEL", key)));
      writer.reject(destination, key, request.name() + " from a database that --db excludes");
    } else {
      executeOnKeys(at == 0 ? request : request.with(at, destination));
    }
  }

  private void executeOnKeys(Request request) throws IOException {
    witness.wrote(database, request);
    if (request.name().equals("RESTORE") || request.name().equals("RESTORE-ASKING")) {
      long ttl = request.number(2);
      boolean isAbsolute = ttl == 0 || request.find("ABSTTL", 4) >= 0;
      long expiresAtMs = isAbsolute ? ttl : System.currentTimeMillis() + ttl;
      replace(database, request.word(1), expiresAtMs, Value.ofDump(request.word(3)));
    } else {
      spanning.execute(database, request);
    }
  }

  private void changeLibraries(Request request) throws IOException {
    if (request.is(1, "LOAD")) {
      writer.library(request.words().getLast());
    } else if (request.is(1, "RESTORE") && !request.is(3, "FLUSH")) {
      writer.everywhere(Words.of("FUNCTION", "RESTORE", request.word(2), "REPLACE"));
    } else {
      if (!request.is(1, "DELETE") && (target.isShared() || !target.map().isAll())) {
        throw Target.wouldDeleteOwnData("FUNCTION " + request.word(1));
      }
      writer.everywhere(Words.of("FUNCTION", request.word(1), request.from(2)));
    }
  }
}
