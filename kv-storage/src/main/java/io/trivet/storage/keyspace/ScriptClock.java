package io.trivet.storage.keyspace;

import java.util.concurrent.atomic.AtomicLong;

/// The latest TIME that a script on a shard's keys has seen, so that the next one sees no earlier
/// time, on whichever node it runs (ADR 0107). Frames carry it to the standbys.
///
/// Threads: any.
public final class ScriptClock {
  /// A time that is further ahead is ignored. Otherwise one wrong clock could stop TIME for years.
  private static final long MAX_LEAD_US = 60_000_000;

  private static final long US_PER_MS = 1_000;

  private final AtomicLong seenUs = new AtomicLong();
  private final AtomicLong replayedUs = new AtomicLong();

  /// The time for a script that holds its keys and whose own clock shows `clockUs`.
  public long advance(long clockUs) {
    return seenUs.accumulateAndGet(later(replayedUs.get(), clockUs), ScriptClock::later);
  }

  /// The time to put into a frame.
  public long frameMs(long clockMs) {
    long seen = seenUs.get();
    return seen == 0 ? clockMs : later(seen, clockMs * US_PER_MS) / US_PER_MS;
  }

  /// A frame with this time is being applied.
  public void replayed(long frameMs) {
    long endUs = (frameMs + 1) * US_PER_MS - 1;
    long known = replayedUs.get();
    if (later(known, endUs) != known) {
      replayedUs.accumulateAndGet(endUs, ScriptClock::later);
    }
  }

  private static long later(long knownUs, long clockUs) {
    return knownUs - clockUs > MAX_LEAD_US ? clockUs : Math.max(knownUs, clockUs);
  }
}
