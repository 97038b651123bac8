package io.trivet.cli.backup;

import io.trivet.storage.object.RepositoryException;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.History;
import io.trivet.storage.repository.Moment;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.repository.RestorePlan;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The recovery points to offer when the latest cannot be restored. Each is planned before it is
/// offered.
record ReachablePoints(Repository repository, BackupManifest backup) {

  /// A heading, and a line of options for each point.
  String describe() {
    List<String> lines = new ArrayList<>(List.of("Use one of these recovery points instead:"));
    try {
      List<String> ids = repository.archive().continuationsOf(backup);
      List<History> timelines =
          repository.archive().histories().stream()
              .filter(each ->
                  ids.contains(each.id())
                      || (each.beginsWithSplit() && each.begunMs() > backup.timeMs()))
              .toList();
      for (String restore :
          timelines.reversed().stream().map(History::restore).distinct().toList()) {
        offer(timelines.stream().filter(each -> each.restore().equals(restore)).toList(), lines);
      }
    } catch (IOException _) {
      // The backup needs no archive.
    }
    lines.add("--backup " + backup.id() + " (without archived writes)");
    return String.join("\n  ", lines);
  }

  private void offer(List<History> timelines, List<String> lines) throws IOException {
    long timeMs = Long.MAX_VALUE;
    boolean areComplete = true;
    for (History timeline : timelines) {
      long reachableMs = repository.archive().reachableMs(timeline, backup);
      areComplete &= reachableMs == timeline.reachMs();
      timeMs = Math.min(timeMs, reachableMs);
    }
    List<String> ids = timelines.stream().map(History::id).toList();
    String from = " --backup " + backup.id();
    if (areComplete && canPlan(new Moment.Latest(), Set.copyOf(ids))) {
      lines.add(
          "--to-latest%s --history %s (up to about %s)"
              .formatted(from, String.join(" --history ", ids), Instant.ofEpochMilli(timeMs)));
    } else if (canPlan(new Moment.AtTime(timeMs), Set.of())) {
      lines.add("--to-time " + Instant.ofEpochMilli(timeMs) + from);
    }
  }

  private boolean canPlan(Moment moment, Set<String> timelines) throws IOException {
    try {
      var _ = RestorePlan.choose(repository, moment, backup.id(), timelines);
      return true;
    } catch (RepositoryException _) {
      return false;
    }
  }
}
