package io.trivet.server.cluster.host;

import java.io.IOException;

/// A clone that follows the WAL of its parent's copy (ADR 0068). After an [IOException] it can only
/// be closed.
///
/// Threads: one at a time. Blocks on the disk.
public interface OpenClone {
  /// Who it is; that is durable.
  StoredClone identity();

  /// The end of its last frame.
  long sequence();

  /// Takes a batch of committed frames; returns whether there was one.
  boolean step() throws IOException;

  /// Whether it lacks little, and a start on its files would replay little.
  boolean isNear();

  /// Makes its WAL end at that committed sequence, durably.
  ///
  /// @return false if the parent's copy has not received that much yet
  boolean syncThrough(long endSequence) throws IOException;

  /// Frees its memory, its threads and its pin on the parent's WAL. Its files stay.
  void close() throws IOException;
}
