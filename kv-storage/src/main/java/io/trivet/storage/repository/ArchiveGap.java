package io.trivet.storage.repository;

/// WAL `[from, to)` that is missing within a timeline.
public record ArchiveGap(History timeline, long from, long to) {

  /// Whether it keeps a restore of a backup from reaching the end of the timeline.
  public boolean follows(BackupManifest backup) {
    return timeline.isNewerThan(backup)
        && backup.shards().stream()
            .noneMatch(each -> History.isOf(timeline.id(), each.number()) && each.sequence() >= to);
  }

  /// For messages.
  public String describe() {
    return "timeline %s has a gap: the WAL from sequence %d to %d is missing"
        .formatted(timeline.id(), from, to);
  }
}
