package io.trivet.cli.importing;

import io.trivet.cli.ingest.Bookmark;
import io.trivet.cli.ingest.Listener;
import io.trivet.cli.ingest.Shards;
import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Where an import goes, and what is to become of the keys that are there.
///
/// Threads: one.
final class Target implements Closeable {
  /// The price of beginning a merge again.
  static final String LEFT_OVER =
      "Keys that the source has deleted meanwhile stay in the target, because --merge keeps them";

  private static final int SCAN_KEYS = 1000;
  private static final Bytes SCAN_END = Bytes.utf8("0");

  /// What to do about keys that are there before.
  enum Mode {
    /// There must be none.
    EMPTY,
    FLUSH,
    MERGE
  }

  /// Takes keys of a database.
  @FunctionalInterface
  interface KeySink {
    void take(int database, List<Bytes> keys) throws IOException;
  }

  /// Hears of what the target will never take.
  @FunctionalInterface
  interface RejectSink {
    void take(Place place, String reason) throws IOException;
  }

  private final Shards shards;
  private final Mode mode;
  private final DatabaseMap map;
  private final long patienceMs;
  private final Progress progress;
  private final List<TargetWriter> writers = new ArrayList<>();

  /// For questions, on connections that watch no bookmark.
  private final TargetWriter asker;

  Target(Shards shards, Mode mode, DatabaseMap map, long patienceMs, Progress progress) {
    this.shards = shards;
    this.mode = mode;
    this.map = map;
    this.patienceMs = patienceMs;
    this.progress = progress;
    asker = writer(null, (_, _) -> {});
    if (shards.evictionPolicy().matches("(allkeys|volatile)-.*")) {
      progress.say(
          "Warning: the target's maxmemory-policy is %s, so it evicts keys that do not fit."
              .formatted(shards.evictionPolicy()));
    }
  }

  Shards shards() {
    return shards;
  }

  DatabaseMap map() {
    return map;
  }

  /// The databases that the import may change. The others are neither counted nor flushed.
  List<Integer> databases() {
    return map.targets(shards.databases());
  }

  /// For a command of the source that cannot be limited to the imported data.
  static IOException wouldDeleteOwnData(String command) {
    return new IOException(
        ("the source executed %s, which would delete data that the target must keep. The import"
                + " stopped. Start again from a newer snapshot")
            .formatted(command));
  }

  /// Whether it has keys that are none of the import's business.
  boolean isShared() {
    return mode == Mode.MERGE;
  }

  /// Whether a new snapshot may be loaded over what an earlier run has left.
  boolean allowsNewBeginning() {
    return mode != Mode.EMPTY;
  }

  /// What to advise when a run cannot be gone on with.
  String newBeginning() {
    return isShared() ? "repeat the command. " + LEFT_OVER : "start again with --flush";
  }

  /// The mode and the databases are part of it, lest a merge be resumed as an import that owns all
  /// keys.
  Bookmark bookmark(String source, int part) {
    // Under other placement rules, a shard's position would stand for other keys.
    int changes = shards.rules().changes();
    String rules = changes == 0 ? "" : "+rules" + changes;
    return new Bookmark(source + (isShared() ? "+merge" : "") + map.id() + rules, part);
  }

  /// One that is closed with this.
  TargetWriter writer(@Nullable Bookmark bookmark, RejectSink rejects) {
    Listener listener =
        new Listener() {
          @Override
          public void rejected(int database, Bytes key, String reason) throws IOException {
            rejects.take(new Place(database, key), reason);
          }

          @Override
          public void waiting(String reason) {
            progress.waiting("the target: " + reason);
          }

          @Override
          public void assembling(long parts) {
            progress.status("loading a large key  %,d parts".formatted(parts));
          }
        };
    writers.add(new TargetWriter(shards, bookmark, patienceMs, listener));
    return writers.getLast();
  }

  /// Refuses to begin where keys are that nobody has spoken of.
  void requireRoom() throws IOException {
    long keys = mode == Mode.EMPTY ? keys() : 0;
    if (keys > 0) {
      throw new IOException(
          ("%s holds %,d keys and no unfinished import of this source. Pass --flush to delete"
                  + " them first, or --merge to keep them")
              .formatted(shards.address(), keys));
    }
  }

  /// How many it has, in the imported databases.
  long keys() throws IOException {
    long keys = 0;
    for (int database : databases()) {
      keys += Words.number(ask(database, Words.of("DBSIZE")));
    }
    return keys;
  }

  /// Deletes what is there, if that was asked for.
  void clear() throws IOException {
    if (mode == Mode.FLUSH && map.isAll()) {
      order(0, Words.of("FLUSHALL"));
      order(0, Words.of("FUNCTION", "FLUSH"));
    } else if (mode == Mode.FLUSH) {
      for (int database : databases()) {
        order(database, Words.of("FLUSHDB"));
      }
    }
  }

  /// Executes a write that concerns all shards and does no harm twice.
  ///
  /// @throws IOException if it is refused, or not answered
  void order(int database, List<Bytes> command) throws IOException {
    TargetWriter.expectSuccess(asker.order(database, command));
  }

  /// The reply to a question that concerns all shards.
  ///
  /// @throws IOException if it is an error
  RespValue ask(int database, List<Bytes> command) throws IOException {
    return TargetWriter.expectSuccess(asker.ask(0, database, command));
  }

  /// The replies of one shard to commands that leave no change; they may be errors.
  List<RespValue> askShard(int shard, int database, List<List<Bytes>> commands) throws IOException {
    return asker.askAll(shard, database, commands);
  }

  /// The server that has a key.
  ScannedCollection.Server serverOf(Place place) {
    return commands -> askShard(shards.of(place.key()), place.database(), commands);
  }

  /// For each key the reply to a command of its name and the key.
  List<RespValue> askEach(int database, String name, List<Bytes> keys) throws IOException {
    Bytes word = Bytes.utf8(name);
    RespValue[] replies = new RespValue[keys.size()];
    int[] owners = keys.stream().mapToInt(shards::of).toArray();
    for (int shard = 0; shard < shards.count(); shard++) {
      int asked = shard;
      int[] own = IntStream.range(0, owners.length).filter(i -> owners[i] == asked).toArray();
      List<List<Bytes>> commands =
          IntStream.of(own).mapToObj(i -> List.of(word, keys.get(i))).toList();
      List<RespValue> answers = askShard(shard, database, commands);
      for (int i = 0; i < own.length; i++) {
        replies[own[i]] = answers.get(i);
      }
    }
    return List.of(replies);
  }

  /// Gives all keys but the bookmarks to a sink, some perhaps twice.
  void scan(KeySink sink) throws IOException {
    scan(() -> true, sink);
  }

  /// The same for as long as a condition holds.
  void scan(BooleanSupplier continues, KeySink sink) throws IOException {
    for (int database : databases()) {
      Bytes cursor = SCAN_END;
      do {
        if (!continues.getAsBoolean()) {
          return;
        }
        RespValue page = ask(database, Words.of("SCAN", cursor, "COUNT", SCAN_KEYS));
        cursor = Words.strings(page).getFirst();
        List<Bytes> keys = Words.strings(Words.items(page).getLast());
        if (database == 0) {
          keys.removeIf(Bookmark::isKey);
        }
        if (!keys.isEmpty()) {
          sink.take(database, keys);
        }
      } while (!cursor.equals(SCAN_END));
    }
  }

  @Override
  public void close() throws IOException {
    for (TargetWriter writer : writers) {
      writer.close();
    }
  }
}
