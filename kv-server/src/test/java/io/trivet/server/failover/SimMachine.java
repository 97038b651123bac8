package io.trivet.server.failover;

import io.trivet.raft.NodeId;
import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.storage.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A machine: clocks, power, and the process on it with all its parts, if one runs.
final class SimMachine implements Clock {
  private static final long WALL_MS = 1_700_000_000_000L;

  final SimWorld world;
  final int index;
  final NodeId id;
  final List<SimPart> parts = new ArrayList<>();
  final List<SimCopy> copies = new ArrayList<>();
  long pausedUntilNs;
  long stalledUntilNs;
  boolean isPowered = true;

  /// How fast each of its connections sends; 0 for no limit.
  int sentBytesPerSecond;

  /// Whether its process is stopping in good order.
  boolean isLeaving;

  /// Which others its process hears.
  PeerPulse pulse = new PeerPulse();

  /// Null while none runs.
  @Nullable SimProcess process;

  /// Whether its process has hit a fatal error, and ends after the current event.
  boolean hasExited;

  /// Grows whenever something runs on it.
  long steps;

  private final long clockOffsetNs;
  private final double clockRate;
  private long wallOffsetMs;
  private int boot = 1;

  SimMachine(SimWorld world, int index) {
    this.world = world;
    this.index = index;
    this.id = new NodeId("n" + (index + 1));
    this.clockOffsetNs = world.random.nextLong() >> 2;
    this.clockRate = 1 + 0.01 * (2 * world.random.nextDouble() - 1);
  }

  @Override
  public long monotonicNs() {
    return clockOffsetNs + (long) (world.nowNs() * clockRate);
  }

  @Override
  public long wallMs() {
    return WALL_MS + wallOffsetMs + world.nowNs() / NS_PER_MS;
  }

  /// So much true time passes until this clock has moved by that much.
  long trueNs(long clockNs) {
    return (long) (clockNs / clockRate);
  }

  void jump(long wallMs) {
    wallOffsetMs += wallMs;
  }

  UUID bootId() {
    return new UUID(index, boot);
  }

  boolean isRunning() {
    return parts.stream().anyMatch(SimPart::isRunning);
  }

  void powerOn() {
    isPowered = true;
  }

  /// The process stands still, if it does not already; a pause is never made longer or shorter, so
  /// that what comes meanwhile keeps its order.
  void pause(long durationNs) {
    if (world.nowNs() >= pausedUntilNs) {
      pausedUntilNs = world.nowNs() + durationNs;
    }
  }

  /// No call of a disk will fail that has not.
  void heal() {
    stalledUntilNs = 0;
    sentBytesPerSecond = 0;
    copies.forEach(SimCopy::heal);
  }

  void endProcess() {
    hasExited = false;
    if (process != null) {
      process.end();
      process = null;
    }
  }

  /// Whether the process died in a call of a disk, or has exited.
  boolean hasCrashed() {
    for (SimCopy copy : copies) {
      if (copy.hasCrashed()) {
        return true;
      }
    }
    return hasExited;
  }

  /// The process is gone; what it had written stays.
  void killed() {
    pausedUntilNs = 0;
    copies.forEach(SimCopy::killed);
  }

  /// The machine is without power, and without what was not synced.
  void powerCut() {
    loseWhatIsNotSynced();
    copies.forEach(SimCopy::vouchesForNothing);
  }

  /// The process has stopped in good order, and then the machine.
  void shutDown() {
    loseWhatIsNotSynced();
  }

  private void loseWhatIsNotSynced() {
    pausedUntilNs = 0;
    isPowered = false;
    boot++;
    copies.forEach(SimCopy::losePower);
  }

  @Override
  public String toString() {
    return "machine " + id;
  }
}
