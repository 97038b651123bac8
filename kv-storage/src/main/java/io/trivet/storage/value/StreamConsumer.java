package io.trivet.storage.value;

import java.util.NavigableMap;
import java.util.TreeMap;

/// A consumer of a [ConsumerGroup], which changes it.
///
/// Threads: confined to the holder of the slot's lock.
public final class StreamConsumer {
  /// In place of the time at which it was active.
  public static final long NEVER_ACTIVE = -1;

  private final Bytes name;
  private final Bytes row;
  private final NavigableMap<StreamId, PendingEntry> pending = new TreeMap<>();
  private long seenAtMs;
  private long activeAtMs;

  StreamConsumer(Bytes name, Bytes row) {
    this.name = name;
    this.row = row;
  }

  public Bytes name() {
    return name;
  }

  /// When it last asked for entries, milliseconds since 1970.
  public long seenAtMs() {
    return seenAtMs;
  }

  /// When it last got entries, milliseconds since 1970, or [#NEVER_ACTIVE].
  public long activeAtMs() {
    return activeAtMs;
  }

  /// What it has not acknowledged; to be read only.
  public NavigableMap<StreamId, PendingEntry> pending() {
    return pending;
  }

  Bytes row() {
    return row;
  }

  void times(long seenMs, long activeMs) {
    seenAtMs = seenMs;
    activeAtMs = activeMs;
  }
}
