package io.trivet.storage.effect;

/// A key as the effects of one frame name it: in full the first time, by its number from then on.
///
/// Threads: the transaction's.
public interface FrameKey {

  /// The generation of the database that holds the key.
  int space();

  /// Where the bytes of the key lie, in native memory, until the frame is appended.
  long keyAddress();

  int keyLength();

  /// Which of the frame's keys it is, counted from 1; 0 if no effect of the frame has named it.
  int numberInFrame();

  /// For the [EffectWriter] alone.
  void numberInFrame(int number);

  /// Throws if the key must not change. Called before each of its effects is written.
  default void requireChangeable() {}
}
