package io.trivet.storage.log;

import io.trivet.storage.disk.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A log that begins behind the start of the group's log, because it lies beside a copy of another
/// node's checkpoint: it has no frame at or below `sequence`, and the copy may show frames up to
/// `endSequence` that this log has yet to get. Or because a forced start left nothing of it: then
/// both are where it goes on.
///
/// ```
///  0                8                16          20
///  +----------------+----------------+-----------+
///  | sequence       | end sequence   | end epoch |
///  +----------------+----------------+-----------+
/// ```
///
/// Persistent, little-endian, inside a [io.trivet.storage.frame.MetadataFile] named `beginning`.
/// The file is there until the checkpoint beside the log needs nothing from before `endSequence`.
///
/// @param sequence the redo sequence of the copy, the end of a frame; 0: the log has no frame yet
/// @param endSequence no row of the copy shows a frame above it; at least `sequence`
/// @param endEpoch of the frame that ends there in the log that the copy was made from; 0: unknown,
///   as in a file that ends before it
public record LogBeginning(long sequence, long endSequence, int endEpoch) {

  public LogBeginning {
    if (sequence < 0 || endSequence < sequence) {
      throw new IllegalArgumentException("a log from " + sequence + ", complete at " + endSequence);
    }
  }

  /// One whose end epoch is unknown; [#replaceLog] looks it up.
  public LogBeginning(long sequence, long endSequence) {
    this(sequence, endSequence, 0);
  }

  /// That of the log in a directory, if nothing there tells that it has had a frame since; else
  /// null. A reign of its own begins with one.
  public static @Nullable LogBeginning ofLogWithoutFrames(Disk wal) throws IOException {
    LogFiles files = new LogFiles(wal);
    LogBeginning beginning = files.readBeginning();
    EpochTable epochs = files.readEpochs();
    boolean hasReigned = epochs != null && epochs.isOwn(epochs.lastEpoch());
    return beginning == null || hasReigned || files.readCleanStop() > beginning.sequence()
        ? null
        : beginning;
  }

  /// Takes a whole log away and begins another in its place, without a frame. The bytes that were
  /// cut off earlier logs, in `lost-*.wal` and `diverged-*.wal`, stay. On return the new beginning
  /// is durable; a call that was cut short is to be made again before anybody opens the log. Nobody
  /// has it open meanwhile.
  ///
  /// @param epochs of the log that the frames will come from; what it says of frames above the
  ///   beginning is left out, since it comes with the frames
  public void replaceLog(Disk wal, EpochTable epochs) throws IOException {
    for (String name : wal.list()) {
      if (!SegmentName.isKept(name)) {
        wal.delete(name);
      }
    }
    wal.syncDirectory();
    LogFiles files = new LogFiles(wal);
    files.writeEpochs(epochsBefore(epochs));
    files.writeBeginning(new LogBeginning(sequence, endSequence, epochs.epochOf(endSequence)));
  }

  /// True if the checkpoint beside the log, which begins at `redoSequence` and has no version above
  /// `storedSequence`, may be ahead of the log.
  boolean explains(long redoSequence, long storedSequence) {
    return sequence <= redoSequence && redoSequence < endSequence && storedSequence <= endSequence;
  }

  /// The epochs of the frames below the beginning. If the table does not go back that far, the
  /// epoch that begins there has to stand for them, so that the two logs have one in common.
  private EpochTable epochsBefore(EpochTable epochs) {
    List<EpochTable.Entry> before = new ArrayList<>();
    for (EpochTable.Entry entry : epochs.entries()) {
      boolean isOnly = before.isEmpty() && sequence > 0 && entry.startSequence() == sequence;
      if (entry.startSequence() < sequence || isOnly) {
        before.add(entry);
      }
    }
    return new EpochTable(before);
  }
}
