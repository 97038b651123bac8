package io.trivet.server.member;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.WriteStalls;
import io.trivet.storage.member.Storage;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/// Samples whether a primary commits what it appends and admits the writes that wait for memory, so
/// that the write path itself pays nothing for [WriteStalls].
///
/// Threads: one.
final class WriteProgress {
  static final int SAMPLE_MS = 2_000;

  private final Storage storage;
  private final CommitWatermark watermark;
  private final BooleanSupplier mayWrite;
  private final WriteStalls stalls;
  private final Map<WriteStalls.Cause, Long> lastProgress = new EnumMap<>(WriteStalls.Cause.class);

  /// @param mayWrite false on a standby and during a pause, when no progress is due
  WriteProgress(
      Storage storage, CommitWatermark watermark, BooleanSupplier mayWrite, WriteStalls stalls) {
    this.storage = storage;
    this.watermark = watermark;
    this.mayWrite = mayWrite;
    this.stalls = stalls;
  }

  /// Call it every [#SAMPLE_MS].
  void sample() {
    long committed = watermark.committedSequence();
    sample(WriteStalls.Cause.COMMIT, storage.log().appendedSequence() > committed, committed);
    sample(WriteStalls.Cause.MEMORY, storage.evictor().isAwaited(), storage.evictor().endedWaits());
  }

  private void sample(WriteStalls.Cause cause, boolean isWaiting, long progress) {
    Long before = lastProgress.put(cause, progress);
    if (isWaiting && before != null && before == progress && mayWrite.getAsBoolean()) {
      stalls.waiting(cause, cause);
    } else {
      stalls.ended(cause);
    }
  }
}
