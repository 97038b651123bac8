package io.trivet.storage.log;

import java.util.List;

/// What an operator wants to know of a start.
///
/// @param wasCleanStop the log had been closed, and ends where it ended then
/// @param isDamaged bytes that had been synced were gone, or the epoch table, without which nobody
///   can tell, and a forced start made do with the rest: this one, or one before it whose loss
///   nobody has taken note of ([GroupLog#lossIsKnown])
/// @param isAnew it was cut before what the checkpoint shows, and goes on behind that: it says
///   nothing of the frames that are missing between
/// @param consistentFromEpoch of the frame that ends at [GroupLog#consistentFromSequence], if there
///   is such a bound; 0: unknown
/// @param frames handed to the visitor
/// @param endSequence where the log goes on
/// @param cutBytes how much was erased behind that, a torn tail; 0 if there was none
/// @param cutTail what was erased there, by this start or by an earlier one after which the log did
///   not go on and nobody called [GroupLog#lossIsKnown]
/// @param lostFiles names of the files that keep valid frames which were cut off
public record RecoveryReport(
    boolean wasCleanStop,
    boolean isDamaged,
    boolean isAnew,
    int consistentFromEpoch,
    long frames,
    long endSequence,
    long cutBytes,
    CutTail cutTail,
    List<String> lostFiles) {

  public RecoveryReport {
    lostFiles = List.copyOf(lostFiles);
  }
}
