package io.trivet.server.backup;

import io.trivet.server.backup.ScheduleGuard.Position;
import io.trivet.server.backup.ScheduleGuard.Restore;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.repository.FolderStore;
import java.io.IOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A running member as its backup schedule sees it. Created before the storage starts.
///
/// Threads: the schedule's.
final class ScheduledMember implements ScheduleGuard.Member {
  private final Primacy primacy;
  private final FolderStore directory;
  private final @Nullable Archiver archiver;
  private final LongSupplier lastBackupMs;
  private final boolean startedEmpty;
  private boolean isRestored;

  ScheduledMember(
      Primacy primacy,
      FolderStore directory,
      @Nullable Archiver archiver,
      LongSupplier lastBackupMs)
      throws IOException {
    this.primacy = primacy;
    this.directory = directory;
    this.archiver = archiver;
    this.lastBackupMs = lastBackupMs;
    this.startedEmpty = primacy.storage().log().appendedSequence() == 0;
    this.isRestored = ArchiveClaim.isRestored(directory);
  }

  @Override
  public boolean isActive() {
    return primacy.isPrimary().getAsBoolean() && (archiver == null || archiver.ownsArchive());
  }

  @Override
  public long lastBackupMs() {
    return lastBackupMs.getAsLong();
  }

  @Override
  public Position position() {
    GroupLog log = primacy.storage().log();
    EpochTable epochs = log.epochs();
    return new Position(
        epochs.lastEpoch(),
        epochs.lastStartSequence(),
        log.appendedSequence(),
        startedEmpty && lastBackupMs() == 0);
  }

  @Override
  public boolean isRestored() {
    // A standby keeps its mark until it has archived, which may be many restarts later.
    return isRestored && lastBackupMs() == 0;
  }

  @Override
  public Restore restore() {
    if (archiver == null) {
      return isRestored ? Restore.UNCONFIRMED : Restore.NONE;
    }
    return isRestored && archiver.ownsArchive() && lastBackupMs() == 0
        ? Restore.REPLACES_ORIGINAL
        : Restore.NONE;
  }

  @Override
  public void confirmRestore() throws IOException {
    ArchiveClaim.confirmRestore(directory);
    isRestored = false;
  }
}
