package io.trivet.storage.checkpoint;

/// How much log may gather before the next checkpoint begins.
///
/// Less log means a shorter start. Where every frame changes another key, a checkpoint in the
/// middle costs nothing: what it writes the next one need not. Where the same keys change over and
/// over, it writes them twice. The last checkpoint tells which it is, by the bytes that it wrote
/// for those of the log that it covered, and by the entries that it wrote for their changes. Bytes
/// alone miss small changes of large values, such as EXPIRE of a hash or ZINCRBY. A deletion
/// cancels an entry: of keys that come and go, as in a cache, a later checkpoint writes fewer.
///
/// Threads: the checkpoint's.
final class CheckpointPace {

  private static final int SHORTEST = 16;

  private double writtenShare = 1;

  /// A checkpoint that covered so much of the log, and so many changes of entries, is complete.
  ///
  /// @param lastingEntries those that it wrote, without its deletions and as many others
  void completed(long logBytes, long writtenBytes, long changes, long lastingEntries) {
    if (logBytes > 0) {
      writtenShare = Math.min(share(writtenBytes, logBytes), share(lastingEntries, changes));
    }
  }

  private static double share(long part, long all) {
    return part >= all ? 1 : (double) part / all;
  }

  /// Bytes of log at which the next is due: a sixteenth of `most` up to all of it. By the square,
  /// because rows are somewhat smaller than their frames also where nothing is spared.
  ///
  /// @param spareBytes of the disk: the log is pruned only behind a checkpoint
  long dueBytes(long most, long spareBytes) {
    double spared = 1 - writtenShare;
    return Math.max(most / SHORTEST, Math.min(spareBytes, (long) (most * spared * spared)));
  }
}
