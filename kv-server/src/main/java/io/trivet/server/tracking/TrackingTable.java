package io.trivet.server.tracking;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.event.ChangeListener;
import io.trivet.storage.event.KeyReader;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// Which clients of a member have read which keys, and which listen to which prefixes. As in Redis
/// a key is its name, in whatever database, and is forgotten when its readers have been told.
///
/// With too many keys, or too many bytes, some are invalidated though they have not changed (I36).
/// While nobody tracks, the table is empty and does not listen to the keyspace.
///
/// Threads: any. The readers of a key are touched only inside the map's operations on it, or by who
/// has removed it.
public final class TrackingTable implements ChangeListener {

  /// What a key takes of the heap besides its bytes, and each of its readers, about.
  private static final int KEY_BYTES = 200;

  private static final int ITEM_BYTES = 64;

  private final LongFunction<@Nullable Recipient> recipients;
  private final Map<Long, Tracker> trackers = new ConcurrentHashMap<>();
  private final Map<Bytes, Set<Long>> readers = new ConcurrentHashMap<>();
  private final NavigableMap<Bytes, Set<Tracker>> prefixes = new ConcurrentSkipListMap<>();
  private final AtomicLong items = new AtomicLong();
  private final AtomicLong keyBytes = new AtomicLong();
  private volatile long mostKeys;
  private volatile long mostBytes = Long.MAX_VALUE;

  @GuardedBy("this")
  private @Nullable Keyspace keyspace;

  /// Goes round: to begin anew each time would pass over ever more empty buckets.
  @GuardedBy("this")
  private Iterator<Bytes> victims = Collections.emptyIterator();

  /// @param recipients the clients by their numbers
  public TrackingTable(LongFunction<@Nullable Recipient> recipients) {
    this.recipients = recipients;
  }

  /// Tracks the keys of this keyspace, within so much of the heap; before any client comes.
  public synchronized void attach(Keyspace tracked, long heapBytes) {
    keyspace = tracked;
    mostBytes = heapBytes;
  }

  /// Keeps so many keys at most from now on; 0 for any number.
  public void mostKeys(long keys) {
    mostKeys = keys;
    shrink();
  }

  /// The client of a number; null if there is none.
  public @Nullable Recipient recipient(long id) {
    return recipients.apply(id);
  }

  public int clientCount() {
    return trackers.size();
  }

  public int keyCount() {
    return readers.size();
  }

  /// Pairs of a key and a reader.
  public long itemCount() {
    return items.get();
  }

  public int prefixCount() {
    return prefixes.size();
  }

  @Override
  public void changed(List<Bytes> keys, @Nullable KeyReader author, long sequence) {
    keys.forEach(key -> invalidate(key, author, sequence));
    if (prefixes.isEmpty()) {
      return;
    }
    Map<Bytes, List<Bytes>> byPrefix = new TreeMap<>();
    for (Bytes key : new TreeSet<>(keys)) {
      prefixesOf(key, prefix -> byPrefix.computeIfAbsent(prefix, _ -> new ArrayList<>()).add(key));
    }
    byPrefix.forEach((prefix, matching) ->
        prefixes
            .getOrDefault(prefix, Set.of())
            .forEach(tracker -> tracker.invalidate(matching, author, sequence)));
  }

  /// Finds the tracked prefixes of a key, longest first. A write must not look at all the others:
  /// one client may have a great many.
  private void prefixesOf(Bytes key, Consumer<Bytes> found) {
    Bytes candidate = prefixes.floorKey(key);
    while (candidate != null) {
      int common = Arrays.mismatch(candidate.array(), key.array());
      if (common < 0 || common == candidate.length()) {
        found.accept(candidate);
        candidate = prefixes.lowerKey(candidate);
      } else {
        candidate = prefixes.floorKey(key.slice(0, common));
      }
    }
  }

  @Override
  public void flushed(long sequence) {
    readers.keySet().forEach(this::forget);
    trackers.values().forEach(tracker -> tracker.invalidate(null, null, sequence));
  }

  synchronized void add(Tracker tracker, Set<Bytes> itsPrefixes) {
    trackers.put(tracker.id(), tracker);
    for (Bytes prefix : itsPrefixes) {
      prefixes.computeIfAbsent(prefix, _ -> ConcurrentHashMap.newKeySet()).add(tracker);
    }
    if (keyspace != null) {
      keyspace.changeListener(this);
    }
  }

  /// Its keys stay until they change, since nobody knows which they are.
  synchronized void remove(Tracker tracker, Set<Bytes> itsPrefixes) {
    trackers.remove(tracker.id());
    for (Bytes prefix : itsPrefixes) {
      Set<Tracker> all = prefixes.get(prefix);
      if (all != null && all.remove(tracker) && all.isEmpty()) {
        prefixes.remove(prefix);
      }
    }
    if (trackers.isEmpty() && keyspace != null) {
      keyspace.changeListener(null);
      readers.keySet().forEach(this::forget);
    }
  }

  void remember(Bytes key, long id) {
    readers.compute(
        key,
        (_, known) -> {
          Set<Long> ids = known == null ? new HashSet<>(2) : known;
          if (known == null) {
            keyBytes.addAndGet(KEY_BYTES + (long) key.length());
          }
          if (ids.add(id)) {
            items.incrementAndGet();
          }
          return ids;
        });
    if (isTooLarge()) {
      shrink();
    }
  }

  static boolean begins(Bytes key, Bytes prefix) {
    return prefix.length() <= key.length() && prefix.contentEquals(key.array(), 0, prefix.length());
  }

  private boolean isTooLarge() {
    long most = mostKeys;
    return (most > 0 && readers.size() > most)
        || keyBytes.get() + ITEM_BYTES * items.get() > mostBytes;
  }

  private synchronized void shrink() {
    while (isTooLarge() && !readers.isEmpty()) {
      if (victims.hasNext()) {
        invalidate(victims.next(), null, 0);
      } else {
        victims = readers.keySet().iterator();
      }
    }
  }

  private void invalidate(Bytes key, @Nullable KeyReader author, long sequence) {
    for (long id : forget(key)) {
      Tracker tracker = trackers.get(id);
      if (tracker != null && tracker.options().mode() != TrackingOptions.Mode.BCAST) {
        tracker.invalidate(List.of(key), author, sequence);
      }
    }
  }

  /// Takes a key out; returns its readers.
  private Set<Long> forget(Bytes key) {
    Set<Long> ids = readers.remove(key);
    if (ids == null) {
      return Set.of();
    }
    keyBytes.addAndGet(-(KEY_BYTES + (long) key.length()));
    items.addAndGet(-ids.size());
    return ids;
  }
}
