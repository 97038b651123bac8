package io.trivet.server.failover;

import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.SimWorld;
import io.trivet.storage.disk.SimCrash;
import io.trivet.storage.member.SimStorage.ImageWanted;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The life of something on a machine, as a member of a group: what it meant to do does not happen
/// once it has ended.
final class SimRun {
  /// The open connections of its event loops.
  final Set<SimChannel> channels = new LinkedHashSet<>();

  final SimAllocator allocator = new SimAllocator();

  /// If set, runs what is given to an event loop at once; see [SimProcess#runBlocking].
  @Nullable Runnable drainLoops;

  private final SimMachine machine;
  private final Runnable died;
  private final Consumer<ImageWanted> wantsImage;
  private @Nullable SimThread current;
  private boolean hasEnded;

  /// @param died told when the process has died in a call of a disk
  /// @param wantsImage told when this cannot go on without an image
  SimRun(SimMachine machine, Runnable died, Consumer<ImageWanted> wantsImage) {
    this.machine = machine;
    this.died = died;
    this.wantsImage = wantsImage;
  }

  SimMachine machine() {
    return machine;
  }

  SimWorld world() {
    return machine.world;
  }

  void end() {
    hasEnded = true;
  }

  boolean isGone() {
    return hasEnded || machine.hasCrashed();
  }

  /// Does something after a true delay; a paused process does it when it goes on, one that is gone
  /// never.
  void later(long delayNs, Runnable task) {
    world().after(delayNs, () -> arrive(task));
  }

  /// Likewise, after a delay by the machine's own clock.
  void laterByOwnClock(long delayNs, Runnable task) {
    later(machine.trueNs(delayNs), task);
  }

  /// A thread of it that runs each task as soon as it is due.
  AgentScheduler scheduler() {
    return new AgentScheduler() {
      @Override
      public long nowNs() {
        return machine.monotonicNs();
      }

      @Override
      public void execute(Runnable task) {
        later(0, task);
      }

      @Override
      public void after(long delayNs, Runnable task) {
        laterByOwnClock(delayNs, task);
      }
    };
  }

  boolean isOn(SimThread thread) {
    return current == thread;
  }

  /// Does something now, on a thread.
  void on(@Nullable SimThread thread, Runnable task) {
    machine.steps++;
    SimThread before = current;
    current = thread;
    try {
      task.run();
    } finally {
      current = before;
    }
  }

  private void arrive(Runnable task) {
    if (isGone()) {
      return;
    }
    long pausedNs = machine.pausedUntilNs - world().nowNs();
    if (pausedNs > 0) {
      later(pausedNs, task);
      return;
    }
    try {
      on(null, task);
    } catch (SimCrash e) {
      died.run();
    } catch (ImageWanted e) {
      wantsImage.accept(e);
    }
    if (!hasEnded && machine.hasCrashed()) {
      died.run();
    }
  }
}
