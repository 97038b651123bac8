package io.trivet.server.acl;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The last denials, for ACL LOG, and how many there were.
///
/// Threads: any. Bounded by acllog-max-len; the oldest go.
public final class DenialLog {
  /// Of a key, a channel or a name only so many bytes are kept.
  public static final int NAME_BYTES = 1_024;

  /// The same denial within this time, and among so many of the newest, counts in its entry.
  private static final long JOINED_MS = 60_000;

  private static final int JOINED_ENTRIES = 10;

  /// Where a command was denied.
  public enum Context {
    TOPLEVEL,
    MULTI,
    LUA;

    /// The name in ACL LOG.
    public String wireName() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// What was denied to whom.
  ///
  /// @param object the command, key or channel
  public record Event(Denial.Reason reason, Context context, String object, String username) {}

  /// An event and its repetitions.
  ///
  /// @param client the last one, as CLIENT LIST shows it
  public record Entry(
      long id, Event event, long count, String client, long createdAtMs, long updatedAtMs) {}

  private final LongSupplier maxEntries;

  /// The newest first.
  @GuardedBy("this")
  private final Deque<Entry> entries = new ArrayDeque<>();

  @GuardedBy("this")
  private final Map<Denial.Reason, Long> counts = new EnumMap<>(Denial.Reason.class);

  @GuardedBy("this")
  private long nextId;

  DenialLog(LongSupplier maxEntries) {
    this.maxEntries = maxEntries;
  }

  /// Notes a denial.
  public synchronized void add(Event event, String client, long nowMs) {
    counts.merge(event.reason(), 1L, Long::sum);
    Entry same = takeSame(event, nowMs);
    entries.addFirst(
        same == null
            ? new Entry(nextId++, event, 1, client, nowMs, nowMs)
            : new Entry(same.id, event, same.count + 1, client, same.createdAtMs, nowMs));
    while (entries.size() > maxEntries.getAsLong()) {
      entries.removeLast();
    }
  }

  @GuardedBy("this")
  private @Nullable Entry takeSame(Event event, long nowMs) {
    Iterator<Entry> newest = entries.iterator();
    for (int i = 0; i < JOINED_ENTRIES && newest.hasNext(); i++) {
      Entry entry = newest.next();
      if (entry.event.equals(event) && Math.abs(nowMs - entry.updatedAtMs) <= JOINED_MS) {
        newest.remove();
        return entry;
      }
    }
    return null;
  }

  /// So many entries at most, the newest first.
  public synchronized List<Entry> newest(long count) {
    return entries.stream().limit(count).toList();
  }

  /// Forgets the entries, and not the counts.
  public synchronized void clear() {
    entries.clear();
  }

  /// Denials since the start.
  public synchronized long count(Denial.Reason reason) {
    return counts.getOrDefault(reason, 0L);
  }
}
