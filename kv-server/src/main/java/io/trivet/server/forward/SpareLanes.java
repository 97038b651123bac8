package io.trivet.server.forward;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Lanes for one client at a time, between two uses. A connection for each use would soon leave no
/// port for any connection to that node: one that was closed keeps its port for a minute.
///
/// Threads: the event loop. Bounded by how many were in use at once a short time ago.
final class SpareLanes {
  private static final int KEPT_MS = 10_000;

  private record Kind(Target target, int protocol) {}

  private record Spare(Lane lane, long sinceNs) {}

  private final LaneLoop loop;
  private final Map<Kind, ArrayDeque<Spare>> spares = new HashMap<>();
  private boolean isSweepAwaited;

  SpareLanes(LaneLoop loop) {
    this.loop = loop;
  }

  /// A lane to the primary of a shard, which the caller closes or gives back.
  Lane borrow(Target target, int protocol) {
    Spare last = of(target, protocol).pollLast();
    return last == null ? new Lane(loop, target, protocol) : last.lane();
  }

  /// Takes a lane on which nothing is watched or waited for when all that it was given is executed.
  void takeBack(Lane lane) {
    lane.unbind();
    of(lane.target(), lane.protocol()).add(new Spare(lane, loop.nowNs()));
    sweepLater();
  }

  private ArrayDeque<Spare> of(Target target, int protocol) {
    return spares.computeIfAbsent(new Kind(target, protocol), _ -> new ArrayDeque<>());
  }

  private void sweepLater() {
    if (!isSweepAwaited) {
      isSweepAwaited = true;
      loop.schedule(this::sweep, KEPT_MS);
    }
  }

  private void sweep() {
    isSweepAwaited = false;
    long oldestNs = loop.nowNs() - TimeUnit.MILLISECONDS.toNanos(KEPT_MS);
    for (ArrayDeque<Spare> all : spares.values()) {
      while (!all.isEmpty() && all.getFirst().sinceNs() - oldestNs <= 0) {
        all.remove().lane().close();
      }
      if (!all.isEmpty()) {
        sweepLater();
      }
    }
  }
}
