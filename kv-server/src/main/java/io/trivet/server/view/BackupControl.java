package io.trivet.server.view;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.object.Chunk;
import io.trivet.storage.repository.FrameMark;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Copies of this member's data that clients take for a backup, and how the archive of its log
/// does.
///
/// Threads: any. Nothing waits: each copy has a thread of its own.
public interface BackupControl {

  /// Of a member without data.
  BackupControl ABSENT =
      new BackupControl() {
        @Override
        public void begin(long client) {
          throw new CommandError(ErrorText.BACKUP_ON_REPLICA);
        }

        @Override
        public CompletionStage<Reply> submit(long client, Step step) {
          throw new CommandError(ErrorText.BACKUP_NOT_OPEN);
        }

        @Override
        public void sweep(LongPredicate isConnected) {}

        @Override
        public void noteBackup(long timeMs) {}

        @Override
        public long lastBackupMs() {
          return 0;
        }

        @Override
        public String scheduleError() {
          return "";
        }

        @Override
        public String dataName() {
          return "";
        }

        @Override
        public boolean hasCopy(long client) {
          return false;
        }

        @Override
        public int copies() {
          return 0;
        }

        @Override
        public Archive archive() {
          return Archive.OFF;
        }
      };

  /// What one client takes, in the order of these methods. Each throws once this member is no
  /// longer the primary that it was at the beginning.
  interface Copy {
    /// What [#digest] returns if it is to be asked the same again. Persistent: never change.
    long STILL_WAITING = -1;

    /// Makes an image, and keeps the log behind it.
    ImageManifest open() throws IOException;

    /// Puts the digests of the slots `[firstSlot, lastSlot]` into the log; returns their keys, or
    /// after a minute in which digests went on, as those of a VERIFY before them, [#STILL_WAITING].
    long digest(int firstSlot, int lastSlot) throws IOException;

    /// Holds writes back until [#cut], for a second at most.
    void hold() throws IOException;

    /// Settles where the copy ends: behind all that was acknowledged before the call.
    ///
    /// @throws IOException also if writes were to be held, and have gone on before
    Cut cut() throws IOException;

    /// The next bytes of the log between image and cut; none at the end.
    byte[] frames(int mostBytes) throws IOException;

    /// The sum of the `index`th chunk of a file.
    Chunk sum(int file, int index) throws IOException;

    /// Bytes of a file; fewer at its end.
    byte[] read(int file, long offset, int mostBytes) throws IOException;

    /// The copy has become a backup.
    void done() throws IOException;
  }

  /// Where a copy ends; it is committed.
  ///
  /// @param last the frame that ends there; null if the log has none
  /// @param slots that the data covers: all, unless the shard took part in a split
  record Cut(long sequence, long timeMs, @Nullable FrameMark last, SlotSpan slots) {}

  /// Something that is done with a copy, and may wait.
  @FunctionalInterface
  interface Step {
    Reply take(Copy copy) throws IOException;
  }

  /// What the archive of the log does.
  enum ArchiveStatus {
    OFF,
    /// Another member writes it.
    STANDBY,
    OK,
    /// The last turn has failed.
    ERR
  }

  /// How the archive does.
  ///
  /// @param sequence up to which it has the log, as far as is known here
  /// @param lagMs since it had all that was acknowledged; 0 unless this member is to write it
  /// @param breaks histories that were begun here because the last one could not go on
  /// @param error of the last turn; empty if there was none
  record Archive(
      ArchiveStatus status,
      long sequence,
      long lagMs,
      long lagBytes,
      long failures,
      long breaks,
      String error) {
    public static final Archive OFF = new Archive(ArchiveStatus.OFF, 0, 0, 0, 0, 0, "");
  }

  /// Gives a client a copy, which ends by a [#sweep].
  ///
  /// @throws CommandError if this is no primary, the client has one, or there are too many
  void begin(long client);

  /// Has a step done with the copy of a client.
  ///
  /// @throws CommandError if it has none
  CompletionStage<Reply> submit(long client, Step step);

  /// Ends the copies of clients that are gone or hang, and those that the disk cannot spare.
  void sweep(LongPredicate isConnected);

  /// Records the time of a backup that may have been taken from another copy. Does not block.
  void noteBackup(long timeMs);

  /// The time of the last backup that this member knows of; 0 if there is none.
  long lastBackupMs();

  /// Why this member's scheduled backups or prunes are failing, in one line; else empty.
  String scheduleError();

  /// Tells this member's data from that of others; a restart and a restore keep it.
  String dataName();

  /// Whether a copy is open for that client.
  boolean hasCopy(long client);

  /// Copies that are open.
  int copies();

  Archive archive();
}
