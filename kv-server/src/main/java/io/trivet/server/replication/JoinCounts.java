package io.trivet.server.replication;

import java.util.concurrent.atomic.AtomicLong;

/// How standbys have joined this node while it was primary, since the last reset.
///
/// Threads: any.
public final class JoinCounts {
  private final AtomicLong images = new AtomicLong();
  private final AtomicLong resumptions = new AtomicLong();

  /// How often one asked for the image of a checkpoint.
  public long images() {
    return images.get();
  }

  /// How often one went on from what it had, by the log alone.
  public long resumptions() {
    return resumptions.get();
  }

  /// Begins to count anew.
  public void reset() {
    images.set(0);
    resumptions.set(0);
  }

  void countImage() {
    images.incrementAndGet();
  }

  void countResumption() {
    resumptions.incrementAndGet();
  }
}
