package io.trivet.cli.importing;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Reads the keys of a running source with SCAN and DUMP, in batches of about 2 MB.
///
/// Threads: one.
final class KeyBatches {
  /// For clocks that differ, and for a source that tells only how long a key has left.
  static final long SLACK_MS = 1000;

  private static final int MOST_KEYS = 1000;
  private static final int BATCH_BYTES = 2 << 20;

  /// A collection with a higher MEMORY USAGE is not dumped. Its DUMP would have to fit in this heap
  /// several times, and would block the source.
  private static final long MOST_DUMPED_BYTES =
      Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

  private static final Bytes SCAN_END = Bytes.utf8("0");
  private static final Bytes DUMP = Bytes.utf8("DUMP");
  private static final Bytes EXISTS = Bytes.utf8("EXISTS");
  private static final Bytes PEXPIRETIME = Bytes.utf8("PEXPIRETIME");
  private static final Bytes PTTL = Bytes.utf8("PTTL");

  /// Processes one batch, and returns the size of its values in bytes.
  @FunctionalInterface
  interface Action {
    long run(List<Bytes> keys) throws IOException;
  }

  /// Processes one reply to SCAN, and returns whether to continue.
  @FunctionalInterface
  interface Page {
    boolean take(List<Bytes> keys) throws IOException;
  }

  private boolean hasExactTimes = true;
  private boolean hasSizes = true;
  private int batchKeys = 1;

  /// Falls back to PTTL if this node lacks PEXPIRETIME, and to DUMP for all keys if it refuses
  /// MEMORY USAGE.
  void adaptTo(SourceNode source) throws IOException {
    hasExactTimes &= source.knows(Words.of(PEXPIRETIME, "trivet-import"));
    hasSizes &= source.knows(Words.of("MEMORY", "USAGE", "trivet-import"));
  }

  /// The collections among some keys that are too large for DUMP, by their keys.
  Map<Bytes, ScannedCollection> large(ScannedCollection.Server source, List<Bytes> keys)
      throws IOException {
    Map<Bytes, ScannedCollection> large = new LinkedHashMap<>();
    List<RespValue> sizes =
        hasSizes
            ? source.ask(keys.stream().map(key -> Words.of("MEMORY", "USAGE", key)).toList())
            : List.of();
    for (int i = 0; i < sizes.size(); i++) {
      boolean isLarge =
          sizes.get(i) instanceof RespValue.Int(long bytes) && bytes > MOST_DUMPED_BYTES;
      ScannedCollection found = isLarge ? ScannedCollection.at(source, keys.get(i)) : null;
      if (found != null) {
        large.put(keys.get(i), found);
      }
    }
    return large;
  }

  /// Scans a database of the source, and returns false if `page` stopped the scan.
  static boolean scan(SourceNode source, int database, Page page) throws IOException {
    Bytes cursor = SCAN_END;
    do {
      List<Bytes> scan = Words.of("SCAN", cursor, "COUNT", MOST_KEYS);
      RespValue reply = source.askIn(database, List.of(scan)).getFirst();
      cursor = Words.strings(reply).getFirst();
      if (!page.take(Words.strings(Words.items(reply).getLast()))) {
        return false;
      }
    } while (!cursor.equals(SCAN_END));
    return true;
  }

  /// The keys that belong to a node's slots, but that its database lacks.
  static List<Bytes> absent(SourceNode source, int database, List<Bytes> keys) throws IOException {
    List<Bytes> own = keys.stream().filter(source.scope()::has).toList();
    List<RespValue> replies =
        source.askIn(database, own.stream().map(key -> List.of(EXISTS, key)).toList());
    List<Bytes> absent = new ArrayList<>();
    for (int i = 0; i < own.size(); i++) {
      if (Words.number(replies.get(i)) == 0) {
        absent.add(own.get(i));
      }
    }
    return absent;
  }

  /// Splits keys into batches, and returns false if the time ran out first.
  boolean forEach(List<Bytes> keys, BooleanSupplier hasTime, Action action) throws IOException {
    for (int from = 0, to; from < keys.size(); from = to) {
      if (!hasTime.getAsBoolean()) {
        return false;
      }
      to = Math.min(keys.size(), from + batchKeys);
      long bytes = action.run(keys.subList(from, to));
      long fitting = (long) BATCH_BYTES * (to - from) / Math.max(1, bytes);
      batchKeys = Math.clamp(fitting, 1, Math.min(MOST_KEYS, 4 * batchKeys));
    }
    return true;
  }

  /// Two commands for each key: one for its expiry time, then DUMP. The list may be changed.
  List<List<Bytes>> commands(List<Bytes> keys) {
    List<List<Bytes>> commands = new ArrayList<>();
    for (Bytes key : keys) {
      commands.add(timeCommand(key));
      commands.add(List.of(DUMP, key));
    }
    return commands;
  }

  /// The command for a key's expiry time.
  List<Bytes> timeCommand(Bytes key) {
    return List.of(hasExactTimes ? PEXPIRETIME : PTTL, key);
  }

  /// What to add to the times in replies that have just arrived.
  long baseMs() {
    return hasExactTimes ? 0 : System.currentTimeMillis();
  }

  /// By how much those times may be off.
  long slackMs() {
    return hasExactTimes ? 0 : SLACK_MS;
  }
}
