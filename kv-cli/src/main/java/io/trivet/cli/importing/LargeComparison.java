package io.trivet.cli.importing;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.rdb.SnapshotReader;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The part of a [Comparison] for collections that are too large for DUMP (ADR 0083).
///
/// Length and expiry time are compared at one replication offset. A scan has no single offset, so
/// its result counts only if no replicated command has named the key meanwhile.
///
/// Threads: one.
final class LargeComparison {
  /// Ends a scan whose result would not count.
  private static final class WrittenException extends IOException {
    private static final long serialVersionUID = 1;
  }

  private final Suspects suspects;
  private final Reconciler reconciler;
  private final KeyBatches batches;

  /// Keys for which an equal length is enough from now on, so that later rounds are short.
  private final Set<Place> accepted = new HashSet<>();

  /// Keys that were written while they were copied. Their length proves nothing.
  private final Set<Place> torn = new HashSet<>();

  LargeComparison(Suspects suspects, Reconciler reconciler, KeyBatches batches) {
    this.suspects = suspects;
    this.reconciler = reconciler;
    this.batches = batches;
  }

  /// A comparison of all keys begins.
  void restart() {
    accepted.clear();
  }

  /// Compares one collection and repairs it, or leaves it doubtful.
  void compare(Follower follower, Place place, ScannedCollection source) throws IOException {
    Follower.Answers answers =
        follower.ask(
            place.database(),
            List.of(place.key()),
            List.of(
                batches.timeCommand(place.key()), Words.of(source.lengthCommand(), place.key())),
            batches::baseMs);
    if (suspects.isUpset()
        || suspects.isRecent(place)
        || !(answers.replies().getLast() instanceof RespValue.Int(long length) && length > 0)) {
      suspects.doubt(place);
      return;
    }
    Reading wanted = Reading.of(source.value(), answers.replies().getFirst(), answers.baseMs());
    suspects.noteLarge(place);
    if (wanted.expiresAtMs() != SnapshotReader.NEVER || source.type() == ValueType.HASH) {
      suspects.noteTime(place.key());
    }
    ValueSize size = new ValueSize(source.lengthCommand(), length);
    boolean isPlausible =
        !torn.contains(place)
            && reconciler.hasEqualSize(place, size, wanted.expiresAtMs(), batches.slackMs());
    if ((isPlausible && accepted.contains(place))
        || !compareContents(follower, place, source, wanted)) {
      if (isPlausible) {
        reconciler.acceptByLength(place);
        accepted.add(place);
      } else {
        suspects.doubt(place);
      }
    }
  }

  /// Returns false, without a change, if the key was written during the scan.
  private boolean compareContents(
      Follower follower, Place place, ScannedCollection source, Reading wanted) throws IOException {
    ScannedCollection.Server watched =
        commands -> {
          List<RespValue> replies = source.server().ask(commands);
          if (isWritten(follower, place)) {
            throw new WrittenException();
          }
          return replies;
        };
    Reading unchanged =
        new Reading(
            null,
            new ScannedCollection(watched, place.key(), source.type()).value(),
            wanted.expiresAtMs());
    boolean isEqual;
    try {
      isEqual = reconciler.matchesLarge(place, unchanged, batches.slackMs());
    } catch (WrittenException _) {
      return false;
    }
    reconciler.conclude(place, wanted, isEqual); // no command may meet the incomplete key
    if (!isEqual && isWritten(follower, place)) {
      torn.add(place);
      suspects.doubt(place);
    } else {
      torn.remove(place);
      accepted.add(place);
    }
    return true;
  }

  /// Catches up, and returns whether a command has named the key since the last call.
  private boolean isWritten(Follower follower, Place place) throws IOException {
    follower.catchUp();
    boolean isWritten = suspects.isUpset() || suspects.isRecent(place);
    suspects.clear(place.database(), List.of());
    return isWritten;
  }
}
