package io.trivet.server.command;

import io.trivet.raft.SlotRange;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.StorageFacts;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The fields of INFO keyspace, summed over members or nodes.
///
/// ```
/// db0:keys=12,expires=3,avg_ttl=1500
/// trivet_missing_slots:0-99,5461-10921
/// ```
///
/// No slot is counted twice, and those that are not counted are listed (E11). Nodes read each
/// other's fields, and skip unknown ones. Between versions: never change, never reuse.
///
/// Threads: one.
public final class KeyCounts {
  /// The field that is present only if the counts are incomplete.
  public static final String MISSING_SLOTS = "trivet_missing_slots";

  private static final Pattern DATABASE =
      Pattern.compile("db(\\d+):keys=(\\d+),expires=(\\d+),avg_ttl=(\\d+)(?:,subexpiry=(\\d+))?");
  private static final Pattern RANGE = Pattern.compile("(\\d+)-(\\d+)");

  private record Counts(long keys, long expires, long averageTtlMs, long timedHashes) {
    Counts plus(Counts other) {
      long all = expires + other.expires;
      double sumMs = (double) averageTtlMs * expires + (double) other.averageTtlMs * other.expires;
      long averageMs = all == 0 ? 0 : (long) (sumMs / all);
      return new Counts(keys + other.keys, all, averageMs, timedHashes + other.timedHashes);
    }

    /// Parsers that were written for Redis 7.2 count the parts: only who uses the expiry of fields,
    /// which came with 7.4, gets the part that came with it.
    String text() {
      String hashes = timedHashes == 0 ? "" : ",subexpiry=" + timedHashes;
      return "keys=" + keys + ",expires=" + expires + ",avg_ttl=" + averageTtlMs + hashes;
    }
  }

  private final SortedMap<Integer, Counts> databases = new TreeMap<>();
  private final BitSet counted = new BitSet();

  /// Adds the keys of a member that has these slots.
  public void add(ServerAccess member, List<SlotRange> ranges) {
    BitSet slots = new BitSet();
    ranges.forEach(range -> slots.set(range.first(), range.last() + 1));
    StorageFacts storage = member.storage();
    Map<Integer, Counts> counts = new HashMap<>();
    for (int database = 0; database < storage.databases(); database++) {
      long keys = storage.keys(database);
      if (keys > 0) {
        long averageMs = storage.averageTtlMs(database, member.clock().wallMs());
        long hashes = storage.timedHashes(database);
        counts.put(database, new Counts(keys, storage.expiringKeys(database), averageMs, hashes));
      }
    }
    add(counts, slots);
  }

  /// Adds the lines that another node made of its [#fields].
  public void addFields(String lines) {
    BitSet slots = new BitSet();
    slots.set(0, SlotRange.SLOTS);
    Map<Integer, Counts> counts = new HashMap<>();
    for (String line : lines.lines().toList()) {
      Matcher field = DATABASE.matcher(line);
      if (field.lookingAt()) {
        counts.put(
            (int) number(field, 1),
            new Counts(number(field, 2), number(field, 3), number(field, 4), number(field, 5)));
      } else if (line.startsWith(MISSING_SLOTS + ":")) {
        for (Matcher range = RANGE.matcher(line); range.find(); ) {
          slots.clear((int) number(range, 1), (int) number(range, 2) + 1);
        }
      }
    }
    add(counts, slots);
  }

  private static long number(Matcher match, int group) {
    return match.group(group) == null ? 0 : Long.parseLong(match.group(group));
  }

  /// Two nodes report the same slots if a failover or a split falls between their answers.
  private void add(Map<Integer, Counts> counts, BitSet slots) {
    if (!counted.intersects(slots)) {
      counted.or(slots);
      counts.forEach((database, more) -> databases.merge(database, more, Counts::plus));
    }
  }

  /// The keys of all databases.
  public long keys() {
    return databases.values().stream().mapToLong(Counts::keys).sum();
  }

  /// The values by their names, in the order of INFO.
  public SequencedMap<String, String> fields() {
    SequencedMap<String, String> fields = new LinkedHashMap<>();
    databases.forEach((database, counts) -> fields.put("db" + database, counts.text()));
    StringJoiner missing = new StringJoiner(",");
    for (int from = counted.nextClearBit(0); from < SlotRange.SLOTS; ) {
      int next = counted.nextSetBit(from);
      int to = next < 0 ? SlotRange.SLOTS : next;
      missing.add(from + "-" + (to - 1));
      from = counted.nextClearBit(to);
    }
    if (missing.length() > 0) {
      fields.put(MISSING_SLOTS, missing.toString());
    }
    return fields;
  }
}
