package io.trivet.server.backup;

import io.trivet.storage.log.LogPin;
import io.trivet.storage.repository.History;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Handles a repository that has lost a member's timeline: its volume may be unmounted, or it was
/// emptied on purpose (ADR 0177).
///
/// Archiving fails for a grace period, or until the repository has a backup. The WAL stays pinned
/// even after that, within `archive-keep-size`, so the timeline continues if it comes back.
///
/// Threads: the archiver's.
final class MissingTimeline {
  static final Duration GRACE = Duration.ofMinutes(10);

  private final Clock clock;
  private final KnownRepository known;
  private String currentId;
  private String missingId = "";
  private long missingSinceNs;
  private @Nullable LogPin pin;

  MissingTimeline(KnownRepository known, Clock clock) {
    this.known = known;
    this.currentId = known.timeline();
    this.clock = clock;
  }

  /// Notes the timeline that has the member's WAL.
  void archivedIn(History timeline) {
    currentId = timeline.id();
    known.noteTimeline(currentId);
    if (currentId.equals(missingId)) {
      release();
    }
  }

  /// Checks that a new timeline may start.
  ///
  /// @param timelines those of the shard that the repository has now
  /// @param unarchived pins the WAL that the current timeline lacks
  void check(Repository repository, List<History> timelines, Supplier<LogPin> unarchived)
      throws IOException {
    if (currentId.isEmpty() || timelines.stream().anyMatch(each -> each.id().equals(currentId))) {
      return;
    }
    if (!currentId.equals(missingId)) {
      release();
      pin = unarchived.get();
      missingId = currentId;
      missingSinceNs = clock.monotonicNs();
    }
    if (clock.monotonicNs() - missingSinceNs < GRACE.toNanos() && repository.timesMs().isEmpty()) {
      throw lost(repository, "timeline " + missingId);
    }
  }

  /// The failure during the grace period, with its remedies.
  static IOException lost(Repository repository, String what) {
    return new IOException(
        "%s has lost %s. Check that its volume is mounted. If it was emptied on purpose, run kv backup, or wait %d minutes"
            .formatted(repository.store().place(), what, GRACE.toMinutes()));
  }

  /// Stops keeping WAL for a missing timeline.
  void release() {
    if (pin != null) {
      pin.close();
    }
    pin = null;
    missingId = "";
  }
}
