package io.trivet.cli.importing;

import io.trivet.cli.ingest.Bookmark;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Keeps the target equal to a source that is read only with SCAN and DUMP.
///
/// A round first takes the changes from each [ChangeFeed], and then reads their keys. A write that
/// the reading misses is therefore reported to the next round, and a round during which the source
/// accepts no writes leaves both sides equal.
///
/// Threads: one.
final class ScanCopy implements Closeable {
  private final List<ChangeFeed> feeds;
  private final ScanLibraries libraries;
  private final Target target;
  private final Progress progress;
  private final Reconciler reconciler;
  private final KeyBatches batches = new KeyBatches();

  /// The imported databases that have had keys, in the target's numbering.
  private final Set<Integer> databases = new TreeSet<>();

  /// Names of streams, whose consumer groups change without an invalidation.
  private final Set<Bytes> streams = new HashSet<>();

  /// In a merge, the keys that came from the source. Only those may be deleted.
  private final Set<Place> merged = new HashSet<>();

  private boolean hasMetadata;
  private long visited;

  ScanCopy(
      List<SourceNode> nodes,
      ScanLibraries libraries,
      Target target,
      Rejects rejects,
      Progress progress) {
    this.feeds = nodes.stream().map(ChangeFeed::new).toList();
    this.libraries = libraries;
    this.target = target;
    this.progress = progress;
    reconciler = new Reconciler(target, rejects, new ArrayList<>(), this::isTheTargets);
  }

  Reconciler reconciler() {
    return reconciler;
  }

  /// Whether every node reports its changes, so that a round need not read all keys.
  boolean isTracking() throws IOException {
    for (ChangeFeed feed : feeds) {
      feed.poll();
    }
    return feeds.stream().allMatch(ChangeFeed::isSupported);
  }

  /// Copies all keys without reading the target.
  void copyAll() throws IOException {
    reconciler.restart();
    walk("copying", false, () -> true);
    reconciler.drain();
    progress.say("Copied %,d keys in %.1f s.".formatted(visited, progress.seconds()));
  }

  /// Compares and repairs the keys that have changed since the last complete round; the first round
  /// covers all keys. Returns false if the time ran out.
  ///
  /// @param includesStreams whether to compare all streams as well
  boolean round(boolean includesStreams, BooleanSupplier hasTime) throws IOException {
    List<ChangeFeed.Changes> changes = new ArrayList<>();
    for (ChangeFeed feed : feeds) {
      changes.add(feed.take());
    }
    libraries.copy(reconciler);
    boolean isComplete = true;
    if (changes.stream().anyMatch(ChangeFeed.Changes::isAll)) {
      reconciler.restart();
      isComplete = walk("comparing", true, hasTime) && deleteExtraKeys(hasTime);
    } else {
      countKeys();
      for (int i = 0; i < feeds.size() && isComplete; i++) {
        Set<Bytes> keys = new HashSet<>(changes.get(i).keys());
        keys.addAll(includesStreams && i == 0 ? streams : Set.of());
        isComplete = compare(keys, hasTime);
      }
    }
    for (int i = 0; i < feeds.size() && !isComplete; i++) {
      feeds.get(i).putBack(changes.get(i));
    }
    return isComplete;
  }

  /// Counts the source's keys, and notes the databases that have any.
  long countKeys() throws IOException {
    long keys = 0;
    for (ChangeFeed feed : feeds) {
      Map<Integer, Long> sizes = target.map().select(feed.source().databases());
      databases.addAll(sizes.keySet());
      keys += sizes.values().stream().mapToLong(size -> size).sum();
    }
    return keys;
  }

  private boolean walk(String step, boolean compares, BooleanSupplier hasTime) throws IOException {
    progress.begin(step, countKeys(), "keys");
    visited = 0;
    for (ChangeFeed feed : feeds) {
      SourceNode source = feed.source();
      batches.adaptTo(source);
      for (int database : databases) {
        KeyBatches.Page page =
            keys -> {
              visited += keys.size();
              progress.advance(visited, visited);
              return transfer(source, database, keys, compares, hasTime);
            };
        if (!KeyBatches.scan(source, target.map().toSource(database), page)) {
          return false;
        }
      }
    }
    return true;
  }

  private boolean deleteExtraKeys(BooleanSupplier hasTime) throws IOException {
    AtomicBoolean isComplete = new AtomicBoolean(true);
    target.scan(
        () -> isComplete.get(),
        (database, found) -> {
          List<Bytes> keys =
              found.stream().filter(key -> !isTheTargets(new Place(database, key))).toList();
          for (ChangeFeed feed : keys.isEmpty() ? List.<ChangeFeed>of() : feeds) {
            SourceNode source = feed.source();
            List<Bytes> absent = KeyBatches.absent(source, target.map().toSource(database), keys);
            if (!transfer(source, database, absent, true, hasTime)) {
              isComplete.set(false);
            }
          }
        });
    return isComplete.get();
  }

  /// A placement rule lets a node report keys outside its slots. The owner of the slot forwards.
  private boolean compare(Collection<Bytes> keys, BooleanSupplier hasTime) throws IOException {
    for (ChangeFeed feed : feeds) {
      if (!compareAt(feed.source(), keys, hasTime)) {
        return false;
      }
    }
    return true;
  }

  private boolean compareAt(SourceNode source, Collection<Bytes> keys, BooleanSupplier hasTime)
      throws IOException {
    List<Bytes> own = keys.stream().filter(source.scope()::has).toList();
    for (int database : databases) {
      if (!transfer(source, database, own, true, hasTime)) {
        return false;
      }
    }
    return true;
  }

  private boolean transfer(
      SourceNode source, int database, List<Bytes> keys, boolean compares, BooleanSupplier hasTime)
      throws IOException {
    // A source that was itself the target of an import may have bookmarks.
    List<Bytes> wanted = keys.stream().filter(key -> !Bookmark.isKey(key)).toList();
    return hasTime.getAsBoolean()
        && batches.forEach(
            wanted, hasTime, batch -> transferBatch(source, database, batch, compares));
  }

  private long transferBatch(SourceNode source, int database, List<Bytes> all, boolean compares)
      throws IOException {
    ScannedCollection.Server server =
        commands -> {
          List<RespValue> replies = source.attemptIn(target.map().toSource(database), commands);
          for (ChangeFeed feed : feeds) {
            feed.poll();
          }
          return replies;
        };
    Map<Bytes, ScannedCollection> large = batches.large(server, all);
    List<Bytes> keys = all.stream().filter(key -> !large.containsKey(key)).toList();
    List<RespValue> replies =
        source.attemptIn(target.map().toSource(database), batches.commands(keys));
    long baseMs = batches.baseMs();
    Map<Bytes, Reading> readings = new LinkedHashMap<>();
    Map<Place, String> unreadable = new HashMap<>();
    long bytes = 0;
    for (int i = 0; i < keys.size(); i++) {
      Place place = new Place(database, keys.get(i));
      if (replies.get(2 * i + 1) instanceof RespValue.Failure(String message)) {
        ScannedCollection collection = ScannedCollection.at(server, place.key());
        if (collection != null) {
          large.put(place.key(), collection);
        } else {
          unreadable.put(place, "the source refuses DUMP: " + message);
          readings.put(place.key(), Reading.ABSENT); // an earlier copy would be stale
        }
        continue;
      }
      Reading reading = Reading.of(replies.get(2 * i + 1), replies.get(2 * i), baseMs);
      bytes += note(place, reading);
      if (compares) {
        readings.put(place.key(), reading);
      } else {
        reconciler.copy(place, reading);
      }
    }
    if (compares) {
      reconciler.reconcile(database, readings, batches.slackMs(), true);
    }
    unreadable.forEach(reconciler::reject);
    for (ScannedCollection collection : large.values()) {
      transferLarge(new Place(database, collection.key()), collection, compares);
    }
    for (ChangeFeed feed : feeds) {
      feed.poll();
    }
    return bytes;
  }

  /// A write during the scan is reported to the next round, as one after a DUMP is.
  private void transferLarge(Place place, ScannedCollection collection, boolean compares)
      throws IOException {
    RespValue time = collection.server().ask(List.of(batches.timeCommand(place.key()))).getFirst();
    Reading reading = Reading.of(collection.value(), time, batches.baseMs());
    if (target.isShared()) {
      merged.add(place);
    }
    if (compares) {
      reconciler.conclude(
          place, reading, reconciler.matchesLarge(place, reading, batches.slackMs()));
    } else {
      reconciler.copy(place, reading);
    }
  }

  /// Returns the size of the value.
  private int note(Place place, Reading reading) throws IOException {
    Bytes dump = reading.dump();
    if (dump == null) {
      return 0;
    }
    if (target.isShared()) {
      merged.add(place);
    }
    if (Value.isStream(dump)) {
      streams.add(place.key());
    }
    if (!hasMetadata && Value.hasMetadata(dump)) {
      hasMetadata = true;
      progress.say("Warning: " + Value.METADATA_WARNING + ".");
    }
    return dump.length();
  }

  private boolean isTheTargets(Place place) {
    return target.isShared() && !merged.contains(place);
  }

  /// The result of the last comparison of all keys and of the rounds since.
  String summary() {
    return reconciler.summary(visited);
  }

  @Override
  public void close() throws IOException {
    for (ChangeFeed feed : feeds) {
      feed.close();
    }
  }
}
