package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.AckLevel;
import io.trivet.raft.agent.SimWorld;
import io.trivet.storage.disk.SimCrash;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The machines of a simulation: starts them, breaks them, and starts them again. What happens to
/// one happens to all that runs on it.
final class SimMachines {
  final SimWorld world;
  final SimNetwork network;
  final ClientHistory history = new ClientHistory();

  /// Whether the clients send nothing new.
  boolean areClientsHeld;

  /// Whether the nodes start with `read-from nearest`.
  boolean readsNearest;

  private final List<SimMachine> all;
  private boolean areFaultsOver;
  private @Nullable AssertionError broken;

  SimMachines(SimWorld world, int count) {
    this.world = world;
    this.network = new SimNetwork(world);
    this.all = IntStream.range(0, count).mapToObj(index -> new SimMachine(world, index)).toList();
  }

  List<SimMachine> all() {
    return all;
  }

  SimMachine any() {
    return all.get(world.random.nextInt(all.size()));
  }

  boolean areFaultsOver() {
    return areFaultsOver;
  }

  /// Something is wrong, and must be told even if whoever noticed it is not listened to.
  void broken(String what, @Nullable Throwable cause) {
    if (broken == null) {
      broken = new AssertionError(what, cause);
    }
  }

  /// The root of a thread was reached, which ends a process; one that died is gone already.
  void thrown(Throwable thrown) {
    if (!(thrown instanceof SimCrash)) {
      broken("thrown: " + thrown, thrown);
    }
  }

  /// Tells what was wrong, if anything was.
  void look() {
    if (broken != null) {
      throw broken;
    }
    for (SimMachine machine : all) {
      if (machine.hasCrashed() && machine.process != null) {
        died(machine);
      }
    }
  }

  /// Starts all that does not run.
  void start(SimMachine machine) {
    if (machine.isLeaving || machine.hasExited) {
      return;
    }
    machine.powerOn();
    try {
      for (SimPart part : machine.parts) {
        if (!part.isRunning() && !machine.hasCrashed()) {
          part.start();
        }
      }
    } catch (SimCrash e) {
      died(machine);
    } catch (IOException e) {
      if (machine.copies.stream().noneMatch(SimCopy::hasFailed)) {
        throw new AssertionError(machine + " does not start: " + e, e);
      }
      died(machine);
    }
  }

  /// Its process is gone by the fault of a disk, and comes back.
  void died(SimMachine machine) {
    stop(machine, machine::killed);
    startSoon(machine);
  }

  private void startSoon(SimMachine machine) {
    world.after(world.between(MS, 400 * MS), () -> start(machine));
  }

  /// Ends all that runs on a machine, at once.
  ///
  /// @param how what the machine loses
  void stop(SimMachine machine, Runnable how) {
    machine.parts.forEach(SimPart::halt);
    how.run();
    machine.isLeaving = false;
    machine.endProcess();
  }

  void stopFor(SimMachine machine, long durationNs, Runnable how) {
    if (machine.isRunning()) {
      stop(machine, how);
      world.after(durationNs, () -> start(machine));
    }
  }

  /// The machine is shut down, and booted later.
  private void shutDown(SimMachine machine, long durationNs) {
    if (machine.isLeaving || !machine.isRunning()) {
      return;
    }
    machine.isLeaving = true;
    for (SimPart part : machine.parts) {
      part.shutDown(() -> {
        if (machine.isLeaving && !machine.isRunning()) {
          machine.isLeaving = false;
          machine.endProcess();
          machine.shutDown();
          world.after(durationNs, () -> start(machine));
        }
      });
    }
  }

  /// One member begins anew, and its neighbours go on.
  void restart(SimCopy copy) {
    if (!copy.machine.isLeaving && copy.isRunning()) {
      copy.shutDown(() -> startSoon(copy.machine));
    }
  }

  /// An empty copy takes the place of one, while its process is down.
  void replace(SimCopy copy) {
    died(copy.machine);
    copy.replace();
  }

  /// Breaks something now and then, until [#heal].
  void breakOften() {
    if (!areFaultsOver) {
      breakSomething(any());
      world.after(world.between(20 * MS, 1200 * MS), this::breakOften);
    }
  }

  void heal() {
    areFaultsOver = true;
    network.heal();
    for (SimMachine machine : all) {
      machine.heal();
      machine.copies.forEach(copy -> copy.group.quorum.heal());
    }
  }

  private void breakSomething(SimMachine machine) {
    long durationNs = world.chance(50) ? world.between(MS, 300 * MS) : world.between(MS, 2000 * MS);
    SimMachine other = otherThan(machine);
    switch (world.random.nextInt(26)) {
      case 0, 1 -> stopFor(machine, durationNs, machine::killed);
      case 2, 3 -> stopFor(machine, durationNs, machine::powerCut);
      case 4 -> machine.pause(durationNs);
      case 5 -> {
        cutFrom(machine, durationNs);
        cutTo(machine, world.chance(70) ? durationNs : 0);
      }
      case 6 -> cutQuorum(machine, durationNs);
      case 7 -> all.forEach(each -> cutQuorum(each, durationNs));
      case 8 -> machine.stalledUntilNs = world.nowNs() + durationNs;
      case 9 -> isolate(machine, durationNs);
      case 10 -> machine.pause(world.between(500 * MS, 1500 * MS));
      case 11 -> copyOf(machine).crashSoon();
      case 12 -> copyOf(machine).failSoon();
      case 13 -> machine.jump(world.between(-3_600_000, 3_600_000));
      case 14 -> {
        machine.stalledUntilNs = world.nowNs() + 2 * durationNs;
        world.after(durationNs, () -> loseTwo(machine, other, durationNs));
      }
      case 15 -> {
        stopFor(machine, durationNs, machine::killed);
        stopFor(other, world.between(MS, 1000 * MS), other::killed);
      }
      case 16 -> copyOf(machine).appliesFromNs = world.nowNs() + durationNs;
      case 17 -> shutDown(machine, durationNs);
      case 18 -> all.forEach(each -> shutDown(each, world.between(MS, 1000 * MS)));
      case 19, 20 -> copyOf(machine).group.changePolicy();
      case 21 -> restart(copyOf(machine));
      case 22 -> network.cut(machine, other, durationNs);
      case 23 -> leaveBehind(machine, other, durationNs);
      default -> copyOf(machine).handOver();
    }
  }

  private SimCopy copyOf(SimMachine machine) {
    List<SimCopy> wanted = machine.copies.stream().filter(SimCopy::isWanted).toList();
    List<SimCopy> copies = wanted.isEmpty() ? machine.copies : wanted;
    return copies.get(world.random.nextInt(copies.size()));
  }

  private SimMachine otherThan(SimMachine machine) {
    return all.get(
        (machine.index + 1 + world.random.nextInt(Math.max(1, all.size() - 1))) % all.size());
  }

  private void cutFrom(SimMachine machine, long durationNs) {
    all.forEach(other -> network.cut(machine, other, durationNs));
  }

  private void cutTo(SimMachine machine, long durationNs) {
    all.forEach(other -> network.cut(other, machine, durationNs));
  }

  private static void cutQuorum(SimMachine machine, long durationNs) {
    machine.copies.forEach(copy -> copy.group.quorum.cut(copy.index, durationNs));
  }

  /// The machine reaches nobody. A primary that may commit alone does so for a while, and finds
  /// another in its place.
  void isolate(SimMachine machine, long durationNs) {
    if (!areFaultsOver) {
      cutFrom(machine, durationNs);
      cutTo(machine, durationNs);
      cutQuorum(machine, durationNs);
    }
  }

  /// The machine is slow to apply its logs, and another one dies meanwhile: so a standby is
  /// appointed that has not applied all.
  private void leaveBehind(SimMachine machine, SimMachine other, long durationNs) {
    machine.copies.forEach(copy -> copy.appliesFromNs = world.nowNs() + durationNs + 2000 * MS);
    world.after(
        durationNs,
        () -> {
          if (!areFaultsOver) {
            stopFor(other, 1500 * MS, other::killed);
          }
        });
  }

  /// The machine loses its power, and when what is synced is enough, now and then another one does.
  private void loseTwo(SimMachine machine, SimMachine other, long durationNs) {
    if (areFaultsOver) {
      return;
    }
    stopFor(machine, durationNs, machine::powerCut);
    Predicate<SimCopy> isSynced = copy -> copy.group.policy().ackLevel() == AckLevel.SYNCED;
    if (world.chance(machine.copies.stream().allMatch(isSynced) ? 60 : 5)) {
      stopFor(other, world.between(MS, 1000 * MS), other::powerCut);
    }
  }

  /// The member with data that has this client port; null if there is none.
  @Nullable SimServer serverAt(int port) {
    return all.stream()
        .flatMap(machine -> machine.copies.stream())
        .map(SimCopy::server)
        .filter(server -> server != null && server.port() == port)
        .findFirst()
        .orElse(null);
  }
}
