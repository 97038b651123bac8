package io.trivet.storage.repository;

/// How far a restore goes.
public sealed interface Moment {

  /// To the cut of a backup; the archive is not read.
  record OfBackup() implements Moment {}

  /// To the first frame that was made after a time of the primary's wall clock, without it. All
  /// that was acknowledged by then is in it.
  record AtTime(long timeMs) implements Moment {}

  /// To the last frame that ends at or below a sequence.
  record AtSequence(long sequence) implements Moment {}

  /// As far as the archive goes, in a cluster for each shard by itself: one moment for all would
  /// leave out acknowledged writes that are there. Only a dependency ends a shard earlier (T13).
  record Latest() implements Moment {}

  /// Whether a frame belongs to the moment, if all before it do.
  default boolean takes(FrameMark frame) {
    return switch (this) {
      case OfBackup _ -> false;
      case AtTime(long timeMs) -> frame.timeMs() <= timeMs;
      case AtSequence(long sequence) -> frame.sequence() <= sequence;
      case Latest _ -> true;
    };
  }
}
