package io.trivet.server.replication;

import java.util.function.LongSupplier;

/// What the full resyncs of all groups on one node share: one may receive and one may send at a
/// time, at one configured rate (ADR-0066).
///
/// A transfer needs its turn on both nodes. It enters the sender's queue only after it has had its
/// turn in the receiver's, with the same priority in both, so transfers never wait for each other
/// in a cycle.
///
/// Threads: any.
public final class Transfers {
  /// The rate that stands for no limit.
  public static final long UNLIMITED = 0;

  private final TransferQueue inbound = new TransferQueue();
  private final TransferQueue outbound = new TransferQueue();
  private volatile LongSupplier bytesPerSecond = () -> UNLIMITED;

  /// Limits how fast this node sends images. The supplier is asked for each chunk, so a change
  /// applies to the running transfer; it must not block.
  public void limit(LongSupplier rate) {
    bytesPerSecond = rate;
  }

  long bytesPerSecond() {
    return bytesPerSecond.getAsLong();
  }

  TransferQueue inbound() {
    return inbound;
  }

  TransferQueue outbound() {
    return outbound;
  }
}
