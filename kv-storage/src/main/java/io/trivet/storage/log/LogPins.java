package io.trivet.storage.log;

import java.util.ArrayList;
import java.util.List;

/// What must not be pruned from a log.
///
/// Threads: any.
public final class LogPins {

  private final List<LogPin> pins = new ArrayList<>();
  private volatile long spareBytes = Long.MAX_VALUE;
  private volatile long maxBytes = Long.MAX_VALUE;

  LogPins() {}

  /// So much more may be put on the disk before writes are refused. A pin expires when it keeps
  /// more than that beyond what stays anyway.
  public void spareBytes(long bytes) {
    spareBytes = bytes;
  }

  /// A pin also expires when it keeps more than this beyond what stays anyway.
  public void maxBytes(long bytes) {
    maxBytes = bytes;
  }

  /// As [GroupLog#pin], but never waits for the disk: a prune that is under way does not see it.
  public synchronized LogPin add(long sequence, long maxBytes) {
    LogPin pin = new LogPin(this, sequence, maxBytes);
    pins.add(pin);
    return pin;
  }

  synchronized void remove(LogPin pin) {
    pins.remove(pin);
  }

  /// How far a prune may go that wants to go to `sequence`, in a log that ends at `endSequence`.
  /// Pins that are too far behind expire.
  synchronized long limit(long sequence, long endSequence) {
    long limit = sequence;
    for (LogPin pin : pins) {
      pin.look(endSequence, sequence - pin.sequence() > Math.min(spareBytes, maxBytes));
      if (!pin.isExpired()) {
        limit = Math.min(limit, pin.sequence());
      }
    }
    return limit;
  }
}
