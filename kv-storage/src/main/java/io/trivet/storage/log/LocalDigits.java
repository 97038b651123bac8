package io.trivet.storage.log;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.frame.CorruptFrameException;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/// Segments that an earlier version named with the digits of its locale, as Persian has them.
///
/// That version did not find them at its next start, and may have gone on without them. It began an
/// epoch then, so the epoch table tells which of them still belong to the log.
final class LocalDigits {

  private static final Pattern NAME = Pattern.compile("[\\p{Nd}&&[^0-9]]{20}\\.wal");

  private LocalDigits() {}

  /// Gives those of the log their names, and keeps the others as `lost-*.wal`; durable on return.
  static void rename(Disk disk, LogFiles files) throws IOException {
    for (String name : disk.list()) {
      if (NAME.matcher(name).matches()) {
        long first = SegmentName.firstSequence(name);
        List<String> used = disk.list();
        boolean isLost = used.contains(SegmentName.of(first)) || isOfOtherEpoch(disk, files, name);
        disk.rename(name, isLost ? SegmentName.unusedLost(first, used) : SegmentName.of(first));
        disk.syncDirectory();
      }
    }
  }

  private static boolean isOfOtherEpoch(Disk disk, LogFiles files, String name) throws IOException {
    long first = SegmentName.firstSequence(name);
    try (SegmentFrames segment = SegmentFrames.open(disk, name, first)) {
      SegmentDescriptor header = segment.descriptor();
      EpochTable epochs = files.readEpochs();
      return header != null && epochs != null && header.epoch() != epochs.epochOfFrameAt(first);
    } catch (CorruptFrameException e) {
      return false; // recovery meets the damage, and knows whether the start is forced
    }
  }
}
