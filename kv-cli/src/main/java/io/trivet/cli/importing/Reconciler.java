package io.trivet.cli.importing;

import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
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
import java.util.function.Predicate;

/// Makes keys of the target equal to what was read from the source, and keeps the list of rejects.
///
/// Threads: one.
final class Reconciler {
  private final Target target;
  private final Rejects rejects;
  private final List<String> keyless;
  private final Predicate<Place> mayBeTheTargets;
  private final TargetWriter writer;

  /// The keys that were rejected at their last comparison.
  private final Map<Place, String> rejected = new LinkedHashMap<>();

  /// The keys of the current batch that differed and have not been rejected.
  private final Set<Place> repairing = new HashSet<>();

  private final Set<Place> oversized = new HashSet<>();
  private boolean isListCurrent;
  private long repaired;

  /// @param keyless the reasons of rejects that concern no key; the caller may add to it
  /// @param mayBeTheTargets whether a key that the source lacks must be kept
  Reconciler(
      Target target, Rejects rejects, List<String> keyless, Predicate<Place> mayBeTheTargets) {
    this.target = target;
    this.rejects = rejects;
    this.keyless = keyless;
    this.mayBeTheTargets = mayBeTheTargets;
    writer = target.writer(null, this::reject);
  }

  /// Starts a comparison of all keys, which meets every reject again.
  void restart() throws IOException {
    writer.fence(); // a write of a run that was killed must not come after the comparison
    rejected.clear();
    isListCurrent = false;
  }

  /// Loads a function library, replacing one of the same name.
  void loadLibrary(Bytes code) throws IOException {
    writer.library(code);
  }

  /// Deletes a function library if the target has it.
  void deleteLibrary(Bytes name) throws IOException {
    writer.everywhere(Words.of("FUNCTION", "DELETE", name));
  }

  /// Writes a key without looking at the target, and without waiting for it.
  void copy(Place place, Reading wanted) throws IOException {
    Value value = wanted.value();
    if (value != null) {
      writer.replace(place.database(), place.key(), wanted.expiresAtMs(), value);
    }
  }

  /// Waits until the target has executed all writes.
  void drain() throws IOException {
    writer.drain();
  }

  /// Compares keys with the target, and returns once those that differed are repaired or rejected.
  ///
  /// @param source what DUMP has answered
  /// @param slackMs by how much the expiry times may differ
  /// @param includesNotes whether to compare the delivery state and counters of streams, which
  ///   replicated commands do not reproduce exactly
  void reconcile(int database, Map<Bytes, Reading> source, long slackMs, boolean includesNotes)
      throws IOException {
    List<Bytes> keys = new ArrayList<>(source.keySet());
    boolean isThere = database < target.shards().databases();
    List<RespValue> times = isThere ? target.askEach(database, "PEXPIRETIME", keys) : List.of();
    List<RespValue> dumps = isThere ? target.askEach(database, "DUMP", keys) : List.of();
    long nowMs = System.currentTimeMillis();
    int i = 0;
    for (Map.Entry<Bytes, Reading> entry : source.entrySet()) {
      Place place = new Place(database, entry.getKey());
      Reading wanted = entry.getValue();
      if (isThere && dumps.get(i) instanceof RespValue.Failure) {
        settle(place, wanted, matchesLarge(place, wanted, slackMs));
      } else {
        Reading found = isThere ? Reading.of(dumps.get(i), times.get(i), 0) : Reading.ABSENT;
        boolean isEqual = wanted.matches(found, nowMs, slackMs, includesNotes);
        settle(place, wanted, isEqual);
        if (!isEqual && wanted.nearlyMatches(found, nowMs, slackMs)) {
          repairing.remove(place); // copied, but no evidence of a fault or of a running writer
        }
      }
      i++;
    }
    endBatch();
  }

  /// Compares a key that one side cannot dump. A collection is read in parts; of a string or a
  /// stream only the length is compared.
  boolean matchesLarge(Place place, Reading wanted, long slackMs) throws IOException {
    Value value = wanted.value();
    if (value == null || place.database() >= target.shards().databases()) {
      return false;
    }
    ScannedCollection found = ScannedCollection.at(target.serverOf(place), place.key());
    if (found != null) {
      Reading reading = Reading.of(found.value(), ask("PEXPIRETIME", place), 0);
      return wanted.matches(reading, System.currentTimeMillis(), slackMs, false);
    }
    if (wanted.large() != null) {
      return false;
    }
    oversized.add(place);
    return hasEqualSize(place, ValueSize.of(value), wanted.expiresAtMs(), slackMs);
  }

  /// Whether the target's key has this length and expiry time.
  boolean hasEqualSize(Place place, ValueSize size, long expiresAtMs, long slackMs)
      throws IOException {
    return place.database() < target.shards().databases()
        && Math.abs(Math.max(0, Words.number(ask("PEXPIRETIME", place))) - expiresAtMs) <= slackMs
        && ask(size.command(), place).equals(new RespValue.Int(size.count()));
  }

  private RespValue ask(String command, Place place) throws IOException {
    return target.askEach(place.database(), command, List.of(place.key())).getFirst();
  }

  /// Notes that only the length of a key was compared, and was equal.
  void acceptByLength(Place place) {
    oversized.add(place);
    forgetReject(place);
  }

  /// Acts on the comparison of one key, and returns once that is repaired or rejected.
  void conclude(Place place, Reading wanted, boolean isEqual) throws IOException {
    settle(place, wanted, isEqual);
    endBatch();
  }

  private void endBatch() throws IOException {
    writer.drain();
    repaired += repairing.size();
    repairing.clear();
  }

  private void forgetReject(Place place) {
    if (!rejected.isEmpty() && rejected.remove(place) != null) {
      isListCurrent = false;
    }
  }

  private void settle(Place place, Reading wanted, boolean isEqual) throws IOException {
    forgetReject(place);
    if (isEqual || (wanted.isAbsent() && mayBeTheTargets.test(place))) {
      return;
    }
    repairing.add(place);
    if (place.database() < target.shards().databases()) {
      writer.command(place.database(), place.key(), Words.of("DEL", place.key()));
    }
    copy(place, wanted);
  }

  /// Lists a key as rejected until it is compared again.
  void reject(Place place, String reason) {
    if (place.key().isEmpty()) {
      keyless.add(reason);
    } else {
      rejected.put(place, reason);
    }
    repairing.remove(place);
    isListCurrent = false;
  }

  /// How many keys differed and were copied again or deleted.
  long repaired() {
    return repaired;
  }

  /// The file of rejects, brought up to date.
  Rejects rejects() throws IOException {
    Set<String> reasons = new LinkedHashSet<>(keyless);
    if (!isListCurrent || rejects.count() != rejected.size() + reasons.size()) {
      rejects.clear();
      for (String reason : reasons) {
        rejects.add(new Place(0, Bytes.EMPTY), reason);
      }
      for (Map.Entry<Place, String> reject : rejected.entrySet()) {
        rejects.add(reject.getKey(), reject.getValue());
      }
      isListCurrent = true;
    }
    return rejects;
  }

  /// Stops a cut-over that would leave data behind without the operator's consent.
  void requireNoRejects() throws IOException {
    if (rejects().areInTheWay()) {
      throw new IOException(
          rejects.summary()
              + ". No cut-over was made. Fix the cause or pass --accept-rejects, and repeat the"
              + " command");
    }
  }

  /// The result of a comparison of `compared` keys.
  String summary(long compared) {
    List<String> findings = new ArrayList<>();
    if (!rejected.isEmpty()) {
      findings.add("%,d were rejected and are missing from the target".formatted(rejected.size()));
    }
    if (repaired > 0) {
      findings.add("%,d differed and were copied again".formatted(repaired));
    }
    if (!keyless.isEmpty()) {
      findings.add("the target may be incomplete, as the list of rejects explains");
    }
    return "Compared %,d keys: %s.%s"
        .formatted(
            compared,
            findings.isEmpty() ? "no difference" : String.join("; ", findings),
            oversized.isEmpty()
                ? ""
                : " %,d values are too large for DUMP and were compared by length only."
                    .formatted(oversized.size()));
  }
}
