package io.trivet.cli.importing;

import io.trivet.cli.rdb.SnapshotReader;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/// Compares the target with a source that goes on taking writes, key by key, and copies again what
/// differs.
///
/// Threads: one.
final class Comparison {
  /*
   * The source is asked for its offset, for some keys, and for its offset again. The target is
   * brought to the second offset, and held there while it is asked for the same keys. Those that no
   * command between the two offsets has named must be equal; the others stay suspects.
   */

  private static final int LARGE_BYTES = 1 << 20;

  private final List<Follower> followers;
  private final Target target;
  private final Suspects suspects;
  private final Progress progress;
  private final Reconciler reconciler;
  private final KeyBatches batches = new KeyBatches();
  private final LargeComparison largeComparison;
  private long compared;

  Comparison(
      List<Follower> followers,
      Target target,
      Suspects suspects,
      Rejects rejects,
      Progress progress) {
    this.followers = followers;
    this.target = target;
    this.suspects = suspects;
    this.progress = progress;
    reconciler = new Reconciler(target, rejects, suspects.keyless(), suspects::mayBeTheTargets);
    largeComparison = new LargeComparison(suspects, reconciler, batches);
  }

  Suspects suspects() {
    return suspects;
  }

  Reconciler reconciler() {
    return reconciler;
  }

  /// Compares all keys of both sides, each as it is at some moment from now on.
  void compareAll() throws IOException {
    do {
      reconciler.restart();
      largeComparison.restart();
      long keys = 0;
      for (Follower follower : followers) {
        follower.catchUp();
        batches.adaptTo(follower.source());
        keys += databases(follower).values().stream().mapToLong(size -> size).sum();
      }
      suspects.watch();
      compared = 0;
      progress.begin("comparing", keys, "keys");
      for (Follower follower : followers) {
        reloadLibraries(follower.source());
        for (int database : databases(follower).keySet()) {
          walk(follower, database);
        }
      }
      if (!target.isShared()) {
        progress.begin("looking for extra keys", keys, "keys");
        AtomicLong seen = new AtomicLong();
        target.scan((database, found) -> {
          doubtStrays(database, found);
          progress.advance(seen.addAndGet(found.size()), seen.get());
        });
      }
      compare(suspects.doubtful(), () -> true);
      suspects.knowTimes();
    } while (suspects.isUpset());
  }

  private Map<Integer, Long> databases(Follower follower) throws IOException {
    return target.map().select(follower.source().databases());
  }

  /// So that one which the target refuses is named in every run.
  private void reloadLibraries(SourceNode source) throws IOException {
    for (Bytes code :
        Objects.requireNonNullElse(source.libraries(), Map.<Bytes, Bytes>of()).values()) {
      reconciler.loadLibrary(code);
    }
  }

  private void walk(Follower follower, int database) throws IOException {
    KeyBatches.scan(
        follower.source(),
        target.map().toSource(database),
        keys -> {
          batches.forEach(keys, () -> true, batch -> compareBatch(follower, database, batch));
          compared += keys.size();
          progress.advance(compared, compared);
          return !suspects.isUpset();
        });
  }

  private void doubtStrays(int database, List<Bytes> keys) throws IOException {
    for (Follower follower : followers) {
      for (Bytes key :
          KeyBatches.absent(follower.source(), target.map().toSource(database), keys)) {
        suspects.doubt(new Place(database, key));
      }
      follower.catchUp();
      suspects.clear(database, List.of());
    }
  }

  /// Compares keys for as long as there is time.
  void compare(List<Place> places, BooleanSupplier hasTime) throws IOException {
    for (Follower follower : followers) {
      Map<Integer, List<Bytes>> databases = new TreeMap<>();
      for (Place place : places) {
        if (follower.source().scope().has(place.key())) {
          databases.computeIfAbsent(place.database(), _ -> new ArrayList<>()).add(place.key());
        }
      }
      for (Map.Entry<Integer, List<Bytes>> keys : databases.entrySet()) {
        batches.forEach(
            keys.getValue(), hasTime, batch -> compareBatch(follower, keys.getKey(), batch));
      }
    }
  }

  /// Returns the bytes of the values.
  private long compareBatch(Follower follower, int database, List<Bytes> keys) throws IOException {
    int sourceDatabase = target.map().toSource(database);
    Map<Bytes, ScannedCollection> large =
        batches.large(commands -> follower.source().attemptIn(sourceDatabase, commands), keys);
    long bytes =
        compareDumps(
            follower, database, keys.stream().filter(key -> !large.containsKey(key)).toList());
    for (ScannedCollection collection : large.values()) {
      largeComparison.compare(follower, new Place(database, collection.key()), collection);
    }
    return bytes;
  }

  private long compareDumps(Follower follower, int database, List<Bytes> keys) throws IOException {
    Follower.Answers answers =
        follower.ask(database, keys, batches.commands(keys), batches::baseMs);
    List<RespValue> replies = follower.source().sound(answers.replies());
    Map<Bytes, Reading> settled = new LinkedHashMap<>();
    long bytes = 0;
    for (int i = 0; i < keys.size() && !suspects.isUpset(); i++) {
      Place place = new Place(database, keys.get(i));
      Reading wanted = Reading.of(replies.get(2 * i + 1), replies.get(2 * i), answers.baseMs());
      bytes += note(place, wanted);
      if (suspects.isRecent(place)) {
        suspects.doubt(place);
      } else {
        settled.put(place.key(), wanted);
      }
    }
    reconciler.reconcile(database, settled, batches.slackMs(), false);
    return bytes;
  }

  /// Tells the suspects what they need of a key, and returns its bytes.
  private int note(Place place, Reading wanted) {
    Bytes dump = wanted.dump();
    if (dump == null) {
      return 0;
    }
    if (wanted.expiresAtMs() != SnapshotReader.NEVER || Value.hasFieldTimes(dump)) {
      suspects.noteTime(place.key());
    }
    if (dump.length() >= LARGE_BYTES) {
      suspects.noteLarge(place);
    }
    return dump.length();
  }

  /// What it has found, in words.
  String summary() {
    return reconciler.summary(compared);
  }
}
