package io.trivet.server.crossshard.host;

import java.util.function.LongConsumer;

/// A primary's WAL during one epoch. No callback runs after the epoch has ended.
///
/// Threads: the shard's.
public interface EpochLog {

  /// Appends a frame as soon as that is possible.
  ///
  /// @param appended gets its sequence
  void append(FrameWork work, LongConsumer appended);

  /// Runs an action once every in-sync copy has fsynced up to a sequence (T12).
  void whenDurable(long sequence, Runnable action);
}
