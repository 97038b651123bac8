package io.trivet.cli.backup;

import io.trivet.storage.repository.ArchivedMap;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.History;
import io.trivet.storage.repository.LogArchive;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tells the archive of a lost cluster from that of another cluster that took its place (ADR 0173).
final class OwnTimelines {
  private OwnTimelines() {}

  /// The IDs of the timelines that continue a backup, if only other clusters have archived since
  /// those ended. Null otherwise: after a gap in the cluster's own archive, the operator chooses.
  static @Nullable Set<String> ifReplaced(LogArchive archive, BackupManifest backup)
      throws IOException {
    if (backup.map().isEmpty()) {
      return null;
    }
    Set<String> own = Set.copyOf(archive.continuationsOf(backup));
    List<History> all = archive.histories();
    long endMs =
        all.stream()
            .filter(each -> own.contains(each.id()))
            .mapToLong(History::reachMs)
            .reduce(backup.timeMs(), Math::max);
    String clusterId = SlotCoverage.decode(backup.map()).clusterId();
    boolean isReplaced = false;
    for (History history : all) {
      if (own.contains(history.id())
          || history.reachMs() < backup.timeMs()
          || history.beginsWithSplit()) {
        continue;
      }
      ArchivedMap map = archive.lastMap(history);
      if (history.begunMs() < endMs
          || (map != null && SlotCoverage.decode(map.text()).clusterId().equals(clusterId))) {
        return null;
      }
      isReplaced |= map != null;
    }
    return isReplaced ? own : null;
  }
}
