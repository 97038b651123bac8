package io.trivet.storage.page;

/// A part of a collection that has a row of its own and can leave memory by itself: a node of a
/// [PageTree], or a block of a stream. A page that is only in the checkpoint store is *cold*.
///
/// Threads: any may pin it and ask for its row's name; the rest is confined to the holder of the
/// slot's lock.
public interface Page {
  /// Once in memory it stays there until [#unpin] was called as often.
  void pin();

  /// Takes one call of [#pin] back.
  void unpin();

  /// The name of its row.
  byte[] row();

  /// The bytes of its elements, wherever they are.
  int bytes();
}
