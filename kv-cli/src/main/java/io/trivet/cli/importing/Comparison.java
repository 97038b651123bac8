package io.trivet.cli.importing;

import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.rdb.SnapshotReader;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  private static final int MOST_BATCH_KEYS = 1000;
  private static final int BATCH_BYTES = 2 << 20;
  private static final int LARGE_BYTES = 1 << 20;

  /// For clocks that differ, and for a source that tells only how long a key has left.
  private static final long SLACK_MS = 1000;

  private static final Bytes DUMP = Bytes.utf8("DUMP");
  private static final Bytes EXISTS = Bytes.utf8("EXISTS");
  private static final Bytes PEXPIRETIME = Bytes.utf8("PEXPIRETIME");
  private static final Bytes PTTL = Bytes.utf8("PTTL");

  private final List<Follower> followers;
  private final Target target;
  private final Suspects suspects;
  private final Rejects rejects;
  private final Progress progress;
  private final TargetWriter mender;

  /// What cannot be taken, as of its last comparison.
  private final Map<Place, String> untaken = new LinkedHashMap<>();

  private boolean isListCurrent;
  private final Set<Place> oversized = new HashSet<>();
  private boolean hasExactTimes = true;
  private int batchKeys = 1;
  private long compared;
  private long mended;

  Comparison(
      List<Follower> followers,
      Target target,
      Suspects suspects,
      Rejects rejects,
      Progress progress) {
    this.followers = followers;
    this.target = target;
    this.suspects = suspects;
    this.rejects = rejects;
    this.progress = progress;
    mender = target.writer(null, this::reject);
  }

  Suspects suspects() {
    return suspects;
  }

  /// Compares all keys of both sides, each as it is at some moment from now on.
  void compareAll() throws IOException {
    mender.fence(); // a copy of a run that was killed must not come after the comparison
    do {
      long keys = 0;
      for (Follower follower : followers) {
        follower.catchUp();
        hasExactTimes &= follower.source().knows(Words.of(PEXPIRETIME, "trivet-import"));
        keys += follower.source().databases().values().stream().mapToLong(size -> size).sum();
      }
      suspects.watch();
      untaken.clear();
      isListCurrent = false;
      compared = 0;
      progress.begin("comparing", keys, "keys");
      for (Follower follower : followers) {
        reloadLibraries(follower.source());
        for (int database : follower.source().databases().keySet()) {
          walk(follower, database);
        }
      }
      if (!target.isShared()) {
        progress.begin("looking for keys too many", keys, "keys");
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

  /// So that one which the target refuses is named in every run.
  private void reloadLibraries(SourceNode source) throws IOException {
    if (source.attempt("FUNCTION", "LIST", "WITHCODE") instanceof RespValue.Array(var libraries)) {
      for (RespValue library : libraries) {
        List<Bytes> fields = Words.strings(library);
        mender.library(fields.get(fields.lastIndexOf(Bytes.utf8("library_code")) + 1));
      }
    }
  }

  private void walk(Follower follower, int database) throws IOException {
    SourceNode source = follower.source();
    Bytes end = Bytes.utf8("0");
    Bytes cursor = end;
    do {
      List<Bytes> scan = Words.of("SCAN", cursor, "COUNT", MOST_BATCH_KEYS);
      RespValue page = source.askIn(database, List.of(scan)).getFirst();
      cursor = Words.strings(page).getFirst();
      List<Bytes> keys = Words.strings(Words.items(page).getLast());
      compare(follower, database, keys, () -> true);
      compared += keys.size();
      progress.advance(compared, compared);
    } while (!cursor.equals(end) && !suspects.isUpset());
  }

  private void doubtStrays(int database, List<Bytes> keys) throws IOException {
    for (Follower follower : followers) {
      List<Bytes> own = keys.stream().filter(follower.source().scope()::has).toList();
      List<RespValue> answers =
          follower.source().askIn(database, own.stream().map(key -> List.of(EXISTS, key)).toList());
      for (int i = 0; i < own.size(); i++) {
        if (Words.number(answers.get(i)) == 0) {
          suspects.doubt(new Place(database, own.get(i)));
        }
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
        compare(follower, keys.getKey(), keys.getValue(), hasTime);
      }
    }
  }

  private void compare(Follower follower, int database, List<Bytes> keys, BooleanSupplier hasTime)
      throws IOException {
    for (int from = 0, to; from < keys.size() && hasTime.getAsBoolean(); from = to) {
      to = Math.min(keys.size(), from + batchKeys);
      long bytes = compareBatch(follower, database, keys.subList(from, to));
      long fitting = (long) BATCH_BYTES * (to - from) / Math.max(1, bytes);
      batchKeys = Math.clamp(fitting, 1, Math.min(MOST_BATCH_KEYS, 4 * batchKeys));
    }
  }

  /// Returns the bytes of the values.
  private long compareBatch(Follower follower, int database, List<Bytes> keys) throws IOException {
    SourceNode source = follower.source();
    List<List<Bytes>> questions = new ArrayList<>(List.of(SourceNode.OFFSET));
    for (Bytes key : keys) {
      questions.add(List.of(hasExactTimes ? PEXPIRETIME : PTTL, key));
      questions.add(List.of(DUMP, key));
    }
    questions.add(SourceNode.OFFSET);
    List<RespValue> answers = source.askIn(database, questions); // may wait for the source
    long sinceMs = hasExactTimes ? 0 : System.currentTimeMillis();
    follower.advanceTo(source.offset(answers.getFirst()));
    follower.drain(); // a refusal of what came before is settled by this comparison
    suspects.clear(database, keys);
    follower.advanceTo(source.offset(answers.getLast()));
    follower.drain();

    boolean isThere = database < target.shards().databases();
    List<RespValue> times = isThere ? target.askEach(database, "PEXPIRETIME", keys) : List.of();
    List<RespValue> dumps = isThere ? target.askEach(database, "DUMP", keys) : List.of();
    long dueMs = System.currentTimeMillis() + SLACK_MS;
    long bytes = 0;
    for (int i = 0; i < keys.size() && !suspects.isUpset(); i++) {
      Place place = new Place(database, keys.get(i));
      Reading wanted = reading(answers.get(2 + 2 * i), answers.get(1 + 2 * i), sinceMs);
      bytes += note(place, wanted);
      if (suspects.isRecent(place)) {
        suspects.doubt(place);
      } else if (isThere && dumps.get(i) instanceof RespValue.Failure) {
        judgeBySize(place, wanted, Words.number(times.get(i)));
      } else {
        Reading found = isThere ? reading(dumps.get(i), times.get(i), 0) : new Reading(null, 0);
        settle(place, wanted, wanted.matches(found, dueMs, slackMs()));
      }
    }
    mender.drain();
    return bytes;
  }

  private long slackMs() {
    return hasExactTimes ? 0 : SLACK_MS;
  }

  private static Reading reading(RespValue dump, RespValue time, long sinceMs) throws IOException {
    long ms = Words.number(time);
    return new Reading(
        dump instanceof RespValue.Bulk(Bytes bytes) ? bytes : null,
        ms < 0 ? SnapshotReader.NEVER : sinceMs + ms);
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

  /// For a value that is too large for the target to dump.
  private void judgeBySize(Place place, Reading wanted, long expiresAtMs) throws IOException {
    oversized.add(place);
    boolean isEqual = false;
    if (wanted.dump() != null) {
      ValueSize size = ValueSize.of(Value.ofDump(wanted.dump()));
      isEqual =
          Math.abs(Math.max(0, expiresAtMs) - wanted.expiresAtMs()) <= slackMs()
              && target
                  .askEach(place.database(), size.command(), List.of(place.key()))
                  .getFirst()
                  .equals(new RespValue.Int(size.count()));
    }
    settle(place, wanted, isEqual);
  }

  private void settle(Place place, Reading wanted, boolean isEqual) throws IOException {
    if (!untaken.isEmpty() && untaken.remove(place) != null) {
      isListCurrent = false;
    }
    if (isEqual || (wanted.dump() == null && suspects.mayBeTheTargets(place))) {
      return;
    }
    mended++;
    if (place.database() < target.shards().databases()) {
      mender.command(place.database(), place.key(), Words.of("DEL", place.key()));
    }
    if (wanted.dump() != null) {
      mender.replace(
          place.database(), place.key(), wanted.expiresAtMs(), Value.ofDump(wanted.dump()));
    }
  }

  private void reject(Place place, String reason) {
    if (place.key().isEmpty()) {
      suspects.keyless().add(reason);
    } else if (untaken.put(place, reason) == null) {
      mended--;
    }
    isListCurrent = false;
  }

  /// The file of rejects, brought up to date.
  Rejects rejects() throws IOException {
    Set<String> keyless = new LinkedHashSet<>(suspects.keyless());
    if (!isListCurrent || rejects.count() != untaken.size() + keyless.size()) {
      rejects.clear();
      for (String reason : keyless) {
        rejects.add(new Place(0, Bytes.EMPTY), reason);
      }
      for (Map.Entry<Place, String> reject : untaken.entrySet()) {
        rejects.add(reject.getKey(), reject.getValue());
      }
      isListCurrent = true;
    }
    return rejects;
  }

  /// What it has found, in words.
  String summary() {
    return "Compared %,d keys: %s.%s"
        .formatted(
            compared,
            mended == 0 ? "no difference" : "%,d differed and were copied again".formatted(mended),
            oversized.isEmpty()
                ? ""
                : " Of %,d that are too large for DUMP only the length."
                    .formatted(oversized.size()));
  }
}
