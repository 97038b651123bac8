package io.trivet.cli.ingest;

import io.trivet.cli.rdb.SnapshotReader;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes keys, libraries and commands into a node, a group or a cluster, in one transaction after
/// the other for each shard. It waits out failovers, full memory and a full disk; what the target
/// will never take goes to a [Listener].
///
/// ```
/// try (TargetWriter writer = new TargetWriter(Shards.of(port), null, 60_000, listener)) {
///   writer.put(0, key, expiresAtMs, new Value.Payload(dump));
///   writer.drain();
/// }
/// ```
///
/// Without a bookmark a batch whose fate is unknown is sent again, which suits [#put] and
/// [#library] only. With one, say by [#at] where each write comes from: what an earlier run has
/// written is passed over, and nothing is executed twice.
///
/// Threads: one.
public final class TargetWriter implements Closeable {
  /// Long enough to hide a round trip, short enough not to hold up other clients of the target.
  private static final int BATCH_BYTES = 128 << 10;

  /// A larger string is sent in parts: neither side needs room for all of it at once.
  private static final int MOST_WHOLE_BYTES = 16 << 20;

  private static final int MOST_PAIR_BYTES = 16 << 10;
  private static final Bytes SET = Bytes.utf8("SET");
  private static final Bytes PXAT = Bytes.utf8("PXAT");
  private static final Bytes RESTORE = Bytes.utf8("RESTORE");
  private static final Bytes REPLACE = Bytes.utf8("REPLACE");
  private static final Bytes ABSTTL = Bytes.utf8("ABSTTL");
  private static final Bytes ZERO = Bytes.utf8("0");

  private final Shards shards;
  private final @Nullable Bookmark bookmark;
  private final Listener listener;
  private final List<Lane> lanes = new ArrayList<>();
  private final long batchBytes;

  /// All that ends at `whole` has been given; writes are given that end at `position`.
  private Mark whole = Mark.START;

  private long position;
  private boolean isFull;

  /// @param patienceMs for how long the target may take nothing before an IOException says so
  public TargetWriter(
      Shards shards, @Nullable Bookmark bookmark, long patienceMs, Listener listener) {
    this.shards = shards;
    this.bookmark = bookmark;
    this.listener = listener;
    batchBytes = Math.min(BATCH_BYTES, shards.mostRequestBytes() / 4);
    for (int shard = 0; shard < shards.count(); shard++) {
      lanes.add(new Lane(shards, shard, bookmark, patienceMs, listener));
    }
  }

  public Shards shards() {
    return shards;
  }

  /// Reads the bookmarks; false unless every shard has one of this source.
  public boolean resume() throws IOException {
    boolean hasAll = true;
    for (Lane lane : lanes) {
      hasAll &= lane.resume();
    }
    return hasAll;
  }

  /// Sets the bookmarks to the start.
  public void begin() throws IOException {
    for (Lane lane : lanes) {
      lane.restart();
    }
  }

  /// Up to where every shard has executed everything.
  public Mark done() {
    return lanes.stream()
        .map(Lane::done)
        .min(Comparator.comparingLong(Mark::position))
        .orElseThrow();
  }

  /// The writes that follow come from what ends at this position of the source.
  public void at(long sourcePosition) {
    position = sourcePosition;
  }

  /// Whether an earlier run has got to this position in a shard.
  public boolean hasPassed(int shard) {
    return lanes.get(shard).has(position);
  }

  /// Whether it has in any shard.
  public boolean hasAnyPassed() {
    return lanes.stream().anyMatch(lane -> lane.has(position));
  }

  /// All up to the position has been given, and a transaction of the target may end here.
  ///
  /// @param database the one that the source has selected
  public void pass(int database) throws IOException {
    whole = new Mark(position, database);
    if (isFull) {
      send();
    }
  }

  /// A key of a snapshot holds a value from now on, whatever it held. It may overtake what was
  /// given before it, so none of that may concern this key.
  ///
  /// @param expiresAtMs 0 for never
  public void put(int database, Bytes key, long expiresAtMs, Value value) throws IOException {
    if (value instanceof Value.Text(Bytes text)
        && expiresAtMs == SnapshotReader.NEVER
        && key.length() + text.length() <= MOST_PAIR_BYTES) {
      command(database, key, List.of(Write.PLAIN_SET, key, text));
      passIfUnmarked(database);
    } else {
      replace(database, key, expiresAtMs, value);
    }
  }

  /// The same in its turn.
  public void replace(int database, Bytes key, long expiresAtMs, Value value) throws IOException {
    Lane lane = lanes.get(shards.of(key));
    if (lane.has(position) || lacks(database, key)) {
      return;
    }
    long mostBytes = Math.min(MOST_WHOLE_BYTES, shards.mostRequestBytes() / 2);
    switch (value) {
      case Value.Foreign(String what) -> listener.rejected(database, key, what);
      case Value.Text(Bytes text) when text.length() <= mostBytes ->
          add(lane, database, key, set(key, text, expiresAtMs));
      // No command makes a pending entry whose message was deleted: a stream goes whole if it can.
      case Value.Payload(Bytes dump)
          when dump.length() <= (Value.isStream(dump) ? shards.mostRequestBytes() : mostBytes) ->
          add(lane, database, key, restore(key, dump, expiresAtMs));
      case Value.Text _, Value.Payload _, Value.Large _ ->
          assemble(lane, database, key, expiresAtMs, value);
    }
    passIfUnmarked(database);
  }

  private void passIfUnmarked(int database) throws IOException {
    if (bookmark == null) {
      pass(database);
    }
  }

  private static List<Bytes> set(Bytes key, Bytes text, long expiresAtMs) {
    return expiresAtMs == SnapshotReader.NEVER
        ? List.of(SET, key, text)
        : List.of(SET, key, text, PXAT, Bytes.utf8(Long.toString(expiresAtMs)));
  }

  private static List<Bytes> restore(Bytes key, Bytes dump, long expiresAtMs) {
    return expiresAtMs == SnapshotReader.NEVER
        ? List.of(RESTORE, key, ZERO, dump, REPLACE)
        : List.of(RESTORE, key, Bytes.utf8(Long.toString(expiresAtMs)), dump, REPLACE, ABSTTL);
  }

  /// The expiry time is set last, so that the key cannot expire between its parts. That step is a
  /// write as any other: it moves the bookmark.
  private void assemble(Lane lane, int database, Bytes key, long expiresAtMs, Value value)
      throws IOException {
    lane.catchUp();
    Assembly assembly = new Assembly(lane, listener, position, database, key);
    String refusal = assembly.build(value);
    if (refusal != null) {
      listener.rejected(database, key, refusal);
    }
    if (refusal != null || assembly.isEmpty()) {
      add(lane, database, key, Words.of("DEL", key));
    } else if (expiresAtMs != SnapshotReader.NEVER) {
      add(lane, database, key, Words.of("PEXPIREAT", key, expiresAtMs));
    }
    add(lane, database, key, Words.of("DEL", assembly.marker()));
  }

  /// Loads a library of functions into all shards, in place of one with its name.
  public void library(Bytes code) throws IOException {
    everywhere(Words.of("FUNCTION", "LOAD", "REPLACE", code));
  }

  /// Gives the whole target a command that does no harm twice, after all that came before it.
  public void everywhere(List<Bytes> command) throws IOException {
    if (!hasAnyPassed()) {
      catchUp();
      if (order(0, command) instanceof RespValue.Failure(String message)
          && !message.equals("ERR Library not found")) { // deleted before a crash
        listener.rejected(0, Bytes.EMPTY, command.get(0) + " " + command.get(1) + ": " + message);
      }
    }
  }

  /// A command whose keys are all in the shard of this one.
  public void command(int database, Bytes key, List<Bytes> words) throws IOException {
    Lane lane = lanes.get(shards.of(key));
    if (lane.has(position) || lacks(database, key)) {
      return;
    }
    long bytes = 0;
    for (Bytes word : words) {
      bytes += word.length();
    }
    if (bytes > shards.mostRequestBytes()) {
      listener.rejected(database, key, tooLong(bytes));
    } else {
      add(lane, database, key, words);
    }
  }

  /// A command that flushes or swaps databases of a target with one shard. The bookmark is taken
  /// out of its way, and is back at the end of the transaction.
  public void acrossDatabases(int database, List<Bytes> words) throws IOException {
    Lane lane = lanes.getFirst();
    add(lane, 0, Bytes.EMPTY, Words.of("DEL", lane.bookmarkKey()));
    command(database, Bytes.EMPTY, words);
  }

  /// Tells the listener of something that cannot be written, unless an earlier run has.
  public void reject(int database, Bytes key, String reason) throws IOException {
    if (!hasPassed(shards.of(key))) {
      listener.rejected(database, key, reason);
    }
  }

  static String tooLong(long bytes) {
    return bytes + " bytes in one request: raise proto-max-bulk-len and client-query-buffer-limit";
  }

  private boolean lacks(int database, Bytes key) throws IOException {
    if (database >= shards.databases()) {
      listener.rejected(database, key, "the target has no database " + database);
    }
    return database >= shards.databases();
  }

  private void add(Lane lane, int database, Bytes key, List<Bytes> words) {
    lane.add(new Write(position, database, key, words));
    isFull |= lane.gatheredBytes() >= batchBytes;
  }

  /// Sends all that was given, and does not wait for it. Only right after [#pass].
  public void send() throws IOException {
    isFull = false;
    for (Lane lane : lanes) {
      lane.send(whole);
    }
  }

  /// Returns when all that was given is executed. With a bookmark only right after [#pass].
  public void drain() throws IOException {
    send();
    for (Lane lane : lanes) {
      lane.settle();
    }
  }

  /// Returns when all that was given is executed, also in the middle of a transaction.
  public void catchUp() throws IOException {
    for (Lane lane : lanes) {
      lane.catchUp();
    }
  }

  /// The reply to a write that concerns all shards and does no harm twice.
  ///
  /// @throws TargetException if there is none: it might still be executed, after all that follows
  public RespValue order(int database, List<Bytes> command) throws IOException {
    return lanes.getFirst().order(database, command);
  }

  /// What a writer without a bookmark has left in doubt in an earlier run is not executed after
  /// this.
  public void fence() throws IOException {
    for (Lane lane : lanes) {
      lane.fence();
    }
  }

  /// The reply of a shard to a command that leaves no change. It comes after what was sent, and
  /// before what was only given.
  public RespValue ask(int shard, int database, List<Bytes> command) throws IOException {
    return lanes.get(shard).ask(database, command);
  }

  /// The same for many.
  public List<RespValue> askAll(int shard, int database, List<List<Bytes>> commands)
      throws IOException {
    return lanes.get(shard).askAll(database, commands);
  }

  /// Drains, and removes the bookmarks.
  public void finish() throws IOException {
    drain();
    for (Lane lane : lanes) {
      lane.removeBookmark();
    }
  }

  /// The reply, if it is no error.
  ///
  /// @throws IOException if it is one
  public static RespValue expectSuccess(RespValue reply) throws IOException {
    if (reply instanceof RespValue.Failure error) {
      throw new ErrorReplyException("the target answers: " + error.message(), error);
    }
    return reply;
  }

  /// What was not drained may be lost.
  @Override
  public void close() throws IOException {
    for (Lane lane : lanes) {
      lane.close();
    }
  }
}
