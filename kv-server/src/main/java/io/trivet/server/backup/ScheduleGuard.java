package io.trivet.server.backup;

import io.trivet.storage.object.RepositoryException;
import io.trivet.storage.repository.BackupManifest;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Keeps the schedule of an emptied deployment or a trial copy from displacing the backups of the
/// real data (ADR 0151).
///
/// An emptied WAL soon grows past the backup's position, and another member may be primary by then.
/// A refusal is therefore recorded in the repository, as the empty object `holds/BACKUP-ID`. It
/// applies while that backup is the newest, to members that were not notified of the backup.
///
/// Threads: the schedule's.
final class ScheduleGuard {
  /// Persistent: never change, never reuse.
  private static final String HOLDS = "holds";

  /// Whether a member's data comes from a restore that no backup has followed yet.
  enum Restore {
    NONE,
    /// The original may still run.
    UNCONFIRMED,
    /// The archive shows that the original has stopped.
    REPLACES_ORIGINAL
  }

  /// The member that runs the schedule. No method touches a file of the storage.
  interface Member {
    /// Whether it is the primary, and no other server writes its archive.
    boolean isActive();

    /// The time of the last backup of its data, into any repository; 0 if it knows of none.
    long lastBackupMs();

    /// The end of its WAL.
    Position position();

    /// Whether it has restored data and no backup since. Unlike [#restore], this does not wait for
    /// the archive.
    boolean isRestored();

    /// Where its data comes from.
    Restore restore();

    /// Ends [Restore#UNCONFIRMED], also for later starts.
    void confirmRestore() throws IOException;
  }

  /// The end of a primary's WAL.
  ///
  /// @param epochStart the sequence at which `epoch` began
  /// @param isNew whether the member started empty and knows of no backup since
  record Position(int epoch, long epochStart, long sequence, boolean isNew) {

    /// Whether this WAL cannot have passed through a backup point.
    boolean lacks(BackupManifest.Shard shard) {
      FrameMark last = shard.last();
      if (last == null) {
        return shard.sequence() > sequence;
      }
      return last.epoch() == epoch
          ? isNew || shard.sequence() > sequence
          : last.epoch() > epoch || shard.sequence() > epochStart;
    }
  }

  private final Member member;
  private final Clock clock;
  private String acceptedId = "";
  private boolean hasUnrecordedRestore;

  ScheduleGuard(Member member, Clock clock) {
    this.member = member;
    this.clock = clock;
    this.hasUnrecordedRestore = member.isRestored();
  }

  /// Whether a standby has to [#follow] the repository.
  boolean mustFollow() {
    return hasUnrecordedRestore || member.restore() == Restore.UNCONFIRMED;
  }

  /// Checks that a primary may add to a repository and prune it.
  ///
  /// @param ids of its backups, the oldest first
  /// @throws IOException if it may not; the message has the remedy
  void check(Repository repository, List<String> ids) throws IOException {
    BackupManifest newest = unrecognized(repository, ids);
    if (newest == null) {
      return;
    }
    Restore restore = member.restore();
    if (restore == Restore.REPLACES_ORIGINAL) {
      recordRestore(repository);
      releaseHolds(repository);
    } else if (restore == Restore.UNCONFIRMED) {
      throw hold(repository, newest, "this data was restored, and its original may still run");
    } else if (isHeld(repository, newest)
        || newest.shards().stream().limit(1).anyMatch(member.position()::lacks)) {
      throw hold(
          repository,
          newest,
          "this data may lack the writes of backup %s, which you can restore"
              .formatted(newest.id()));
    }
    acceptedId = newest.id();
  }

  /// Lets a restored standby notice a backup of its data, since it may miss later notifications.
  void follow(Repository repository, List<String> ids) throws IOException {
    var _ = unrecognized(repository, ids);
  }

  /// The schedule has taken a backup.
  void backedUp(Repository repository, BackupManifest backup) throws IOException {
    accept(repository, backup);
    releaseHolds(repository);
  }

  /// The newest readable backup; null if there is none, or it is known to be of this data.
  private @Nullable BackupManifest unrecognized(Repository repository, List<String> ids)
      throws IOException {
    for (String id : ids.reversed()) {
      if (id.equals(acceptedId)) {
        return null;
      }
      try {
        BackupManifest backup = repository.backup(id);
        if (backup.timeMs() != member.lastBackupMs()) {
          return backup;
        }
        accept(repository, backup);
        return null;
      } catch (RepositoryException _) {
        // A corrupt manifest must not suspend the schedule; pruning reports it.
      }
    }
    return null;
  }

  private void accept(Repository repository, BackupManifest backup) throws IOException {
    recordRestore(repository);
    if (member.restore() == Restore.UNCONFIRMED) {
      member.confirmRestore();
    }
    acceptedId = backup.id();
  }

  private void recordRestore(Repository repository) throws IOException {
    if (hasUnrecordedRestore) {
      RestoreRetention.begin(repository.store(), clock.wallMs());
      hasUnrecordedRestore = false;
    }
  }

  private static IOException hold(Repository repository, BackupManifest newest, String why)
      throws IOException {
    if (!isHeld(repository, newest)) {
      releaseHolds(repository);
      repository.store().put(HOLDS + "/" + newest.id(), new byte[0]);
    }
    return new IOException(
        "the schedule is suspended because %s. To continue with this data, run kv backup %s once; give a trial copy its own backup-to instead"
            .formatted(why, repository.store().place()));
  }

  private static boolean isHeld(Repository repository, BackupManifest backup) throws IOException {
    return repository.store().list(HOLDS).contains(backup.id());
  }

  private static void releaseHolds(Repository repository) throws IOException {
    for (String id : repository.store().list(HOLDS)) {
      repository.store().delete(HOLDS + "/" + id);
    }
  }
}
