package io.trivet.storage.log;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFullException;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.frame.MetadataFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The small files beside the segments: the epoch table, the mark of a clean stop, that of a forced
/// cut, where a log began that others had begun before, and the decision to cut the log.
///
/// The mark exists only between a clean stop and the next epoch or following: it holds the sequence
/// at which the log ended. The decision exists only until the log has been cut: it holds the
/// sequence at which it must end, and the one at which it ended, see [LogTruncation]. Sequences are
/// u64, little-endian.
///
/// A forced start takes the proofs of damage away with what it cuts. Its mark stays until the next
/// epoch or following, so that the next start still tells of the loss. An i8 says whether the log
/// began anew (1) or goes on where it was cut (0), another one whether somebody has taken note of
/// the loss (1); where that is missing nobody has.
///
/// An empty file, `cut-bytes` or `cut-frames`, says what an ordinary start erased behind the end
/// ([CutTail]), for just as long or until [GroupLog#lossIsKnown].
///
/// Threads: one at a time.
final class LogFiles {

  static final String EPOCHS = "epochs";
  static final String CLEAN_STOP = "clean-stop";
  static final String FORCED_CUT = "forced-cut";
  static final String CUT_BYTES = "cut-bytes";
  static final String CUT_FRAMES = "cut-frames";
  static final String BEGINNING = "beginning";
  static final String TRUNCATION = "truncation";

  /// Persistent: never change, never reuse. 1 was an epoch table that did not mark own epochs.
  private static final int CLEAN_STOP_KIND = 2;

  private static final int EPOCHS_KIND = 3;
  private static final int TRUNCATION_KIND = 4;
  private static final int BEGINNING_KIND = 11;
  private static final int FORCED_CUT_KIND = 16;

  private final Disk disk;
  private final MetadataFile epochs;
  private final MetadataFile cleanStop;
  private final MetadataFile forcedCut;
  private final MetadataFile beginning;
  private final MetadataFile truncation;

  LogFiles(Disk disk) {
    this.disk = disk;
    this.epochs = new MetadataFile(disk, EPOCHS, EPOCHS_KIND);
    this.cleanStop = new MetadataFile(disk, CLEAN_STOP, CLEAN_STOP_KIND);
    this.forcedCut = new MetadataFile(disk, FORCED_CUT, FORCED_CUT_KIND);
    this.beginning = new MetadataFile(disk, BEGINNING, BEGINNING_KIND);
    this.truncation = new MetadataFile(disk, TRUNCATION, TRUNCATION_KIND);
  }

  /// The decision to cut the log.
  ///
  /// @param sequence where it must end
  /// @param end where it ended
  record Truncation(long sequence, long end) {}

  /// What a forced start did to a damaged log.
  ///
  /// @param isAnew the log goes on behind frames that it lacks
  /// @param isKnown somebody has taken note of it
  record ForcedCut(boolean isAnew, boolean isKnown) {}

  /// Deletes what an interrupted replacement or preparation left.
  void deleteUnfinished() throws IOException {
    for (String name : disk.list()) {
      if (name.endsWith(MetadataFile.UNFINISHED_SUFFIX)) {
        disk.delete(name);
      }
    }
  }

  /// Deletes a segment that nothing needs any more. Durable after the next sync of the directory.
  void deleteSegment(long firstSequence) throws IOException {
    try {
      disk.delete(SegmentName.of(firstSequence));
    } catch (NoSuchFileException _) {
      // It was lost earlier, which no longer matters.
    }
  }

  /// The stored table; null if there is none.
  @Nullable EpochTable readEpochs() throws IOException {
    ByteBuffer payload = epochs.read();
    return payload == null ? null : EpochTable.decode(payload);
  }

  void writeEpochs(EpochTable table) throws IOException {
    epochs.replace(table.encode());
  }

  /// Where the log ended when it was closed; -1 if it was not closed, or if nobody can tell.
  long readCleanStop() throws IOException {
    try {
      ByteBuffer payload = cleanStop.read();
      return payload == null || payload.remaining() != Long.BYTES ? -1 : payload.getLong();
    } catch (CorruptFrameException e) {
      return -1; // the mark only ever adds certainty
    }
  }

  void writeCleanStop(long sequence) throws IOException {
    ByteBuffer payload = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    cleanStop.replace(payload.putLong(sequence).flip());
  }

  /// Takes the mark away; durable after the next sync of the directory.
  void deleteCleanStop() throws IOException {
    cleanStop.delete();
  }

  /// What was cut by force since the log last went on; null if nothing was.
  @Nullable ForcedCut readForcedCut() throws IOException {
    try {
      ByteBuffer payload = forcedCut.read();
      return payload == null
          ? null
          : new ForcedCut(payload.get() == 1, payload.hasRemaining() && payload.get() == 1);
    } catch (CorruptFrameException e) {
      return new ForcedCut(true, false); // the worst that it can have said
    }
  }

  /// Durable on return.
  void writeForcedCut(ForcedCut cut) throws IOException {
    ByteBuffer payload = ByteBuffer.allocate(2);
    payload.put((byte) (cut.isAnew ? 1 : 0)).put((byte) (cut.isKnown ? 1 : 0));
    forcedCut.replace(payload.flip());
  }

  /// Records what is about to be erased, durably unless the disk is full.
  ///
  /// @return the worst that was recorded since the log last went on
  CutTail noteCutTail(CutTail found) throws IOException {
    List<String> names = disk.list();
    CutTail before = names.contains(CUT_BYTES) ? CutTail.BYTES : CutTail.NONE;
    if (names.contains(CUT_FRAMES)) {
      before = CutTail.FRAMES;
    }
    if (found == CutTail.NONE) {
      return before;
    }
    boolean isWorse = found.compareTo(before) > 0;
    try {
      if (isWorse) {
        disk.create(found == CutTail.FRAMES ? CUT_FRAMES : CUT_BYTES).close();
      }
      disk.syncDirectory();
    } catch (DiskFullException _) {
      // A full disk must not prevent the start; the caller still learns of the cut.
    }
    return isWorse ? found : before;
  }

  /// See [GroupLog#lossIsKnown]. Durable on return, but a full disk may keep the cut tail's file.
  void markKnown(RecoveryReport recovery) throws IOException {
    if (recovery.isDamaged()) {
      writeForcedCut(new ForcedCut(recovery.isAnew(), true));
    }
    if (recovery.cutTail() != CutTail.NONE) {
      deleteCutTail();
    }
  }

  private void deleteCutTail() throws IOException {
    try {
      for (String name : disk.list()) {
        if (name.equals(CUT_BYTES) || name.equals(CUT_FRAMES)) {
          disk.delete(name);
        }
      }
      disk.syncDirectory();
    } catch (DiskFullException _) {
      // A full disk must not prevent the start; the next one reports the cut again.
    }
  }

  /// The log goes on, so whoever opened it knows what was cut. Durable after the next sync of the
  /// directory.
  void deleteCutMarks() throws IOException {
    for (String name : disk.list()) {
      if (name.equals(FORCED_CUT) || name.equals(CUT_BYTES) || name.equals(CUT_FRAMES)) {
        disk.delete(name);
      }
    }
  }

  /// Where the log began, if it lies beside a copy of another node's checkpoint that it has not
  /// caught up with; null otherwise.
  ///
  /// @throws CorruptFrameException if the file is not what was written
  @Nullable LogBeginning readBeginning() throws IOException {
    ByteBuffer payload = beginning.read();
    return payload == null
        ? null
        : new LogBeginning(
            payload.getLong(), payload.getLong(), payload.hasRemaining() ? payload.getInt() : 0);
  }

  void writeBeginning(LogBeginning stored) throws IOException {
    ByteBuffer payload =
        ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    payload.putLong(stored.sequence()).putLong(stored.endSequence()).putInt(stored.endEpoch());
    beginning.replace(payload.flip());
  }

  /// The log has caught up. Durable after the next sync of the directory; until then it does no
  /// harm.
  void deleteBeginning() throws IOException {
    beginning.delete();
  }

  /// What was decided; null if nothing was.
  ///
  /// @throws CorruptFrameException if something was, and cannot be read
  @Nullable Truncation readTruncation() throws IOException {
    ByteBuffer payload = truncation.read();
    return payload == null ? null : new Truncation(payload.getLong(), payload.getLong());
  }

  /// Decides; durable on return.
  void writeTruncation(Truncation decided) throws IOException {
    ByteBuffer payload = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
    truncation.replace(payload.putLong(decided.sequence).putLong(decided.end).flip());
  }

  /// Takes the decision away; durable after the next sync of the directory.
  void deleteTruncation() throws IOException {
    truncation.delete();
  }
}
