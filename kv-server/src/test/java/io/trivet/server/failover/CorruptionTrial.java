package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.AckLevel;
import io.trivet.raft.LogPosition;
import io.trivet.raft.agent.SimWorld;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.member.SimStore;
import io.trivet.storage.store.ModelStore;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/// One history in which one copy of a group is corrupted under load. The seed counts through every
/// kind of file, damage and start order; the rest is drawn from it.
final class CorruptionTrial {

  /// After so many seeds each combination has had its turn.
  static final int COMBINATIONS =
      Target.values().length * SimDamage.values().length * Order.values().length;

  private static final int SEGMENT_HEADER_BYTES = 4096;
  private static final long PATIENCE_NS = 40_000 * MS;

  /// Clients pause after so many. Each answer costs the observer time in proportion to all before
  /// it, so a wait that fails would take minutes.
  private static final long MOST_ANSWERS_PER_WAIT = 2_000;

  /// What is corrupted.
  enum Target {
    /// Any byte of any segment. An older directory is that of the WAL alone.
    WAL_SEGMENT,
    /// The last frames. An older directory is that of the whole member.
    WAL_END,
    /// The epoch table or the mark of a clean stop. An older directory is that of the whole member.
    WAL_METADATA,
    MEMBER_FILE,
    CHECKPOINT
  }

  /// Which copy runs first after the damage.
  enum Order {
    CORRUPT_FIRST,
    SOUND_FIRST,
    /// The sound copy never stops, and the other is restarted at once.
    SOUND_KEEPS_RUNNING,
    /// Both run on, and the corruption is found at run time or by a later start.
    BOTH_KEEP_RUNNING
  }

  private final Simulation simulation;
  private final SimulatedGroup group;
  private final SimMachines machines;
  private final SimWorld world;
  private final Target target;
  private final SimDamage damage;
  private final Order order;

  /// The disks of a copy at an earlier time.
  private record Older(SimDisk log, SimDisk promises, SimStore store) {}

  CorruptionTrial(long seed, SimPlant plant) {
    simulation = Simulation.ofGroup(seed, plant);
    group = simulation.group();
    machines = group.machines;
    world = group.world;
    int targets = Target.values().length;
    int damages = SimDamage.values().length;
    target = Target.values()[(int) (seed % targets)];
    damage = SimDamage.values()[(int) (seed / targets % damages)];
    order = Order.values()[(int) (seed / targets / damages % Order.values().length)];
    group.quorum.upgraded().keepPromises(MS);
  }

  /// The nth seed that damages the last frames, and starts the corrupt copy first.
  static long atWalEnd(long n) {
    int damages = SimDamage.values().length;
    return n / damages * COMBINATIONS
        + n % damages * Target.values().length
        + Target.WAL_END.ordinal();
  }

  /// Runs it: nothing acknowledged is lost, no reply is wrong, and both copies end in sync and
  /// equal. Returns how often a copy was set aside.
  int run() throws IOException {
    if (world.chance(40)) {
      group.pruneLogs();
    }
    simulation.runWith(this::corruptOne);
    return setAside();
  }

  /// The same with the checkpoints of both running copies corrupt. The primary must not change back
  /// and forth.
  int runOnBoth() throws IOException {
    simulation.runWith(() -> {
      awaitRedundancy();
      int epoch = group.quorum.newest().epoch();
      for (int i = 0; i < 2; i++) {
        beginScrub(group.copy(i));
        group.copy(i).store.rot(ModelStore.Rot.AT_CHECK);
      }
      awaitRedundancy();
      int epochs = group.quorum.newest().epoch() - epoch;
      SimWatch.check(epochs <= 3, "%d failovers between corrupt copies", epochs);
    });
    return setAside();
  }

  /// The same with a corrupt primary that is the last copy for a while, and would prune its log.
  ///
  /// @param isKnown whether it learns of the corruption at once, or only from its scrub
  int runOnLastCopy(boolean isKnown) throws IOException {
    group.pruneLogs();
    simulation.runWith(() -> {
      awaitRedundancy();
      SimCopy primary = group.copy(group.quorum.newest().isPrimary(group.copy(0).id) ? 0 : 1);
      SimMachine other = group.peerOf(primary).machine;
      stop(other, false);
      primary.isCorrupted = true;
      primary.health.scrubIsOn(true);
      primary.store.rot(ModelStore.Rot.AT_CHECK);
      if (isKnown) {
        primary.health.found(new IOException("a wrong checksum"));
      }
      simulation.pass(4_000 * MS);
      beginScrub(primary);
      SimWatch.check(primary.isRunning() && primary.setAside == 0, "the last copy is given up");
      machines.start(other);
      awaitRedundancy();
    });
    return setAside();
  }

  /// A sound last copy keeps its log for no longer than its scrub takes.
  int runOnSoundLastCopy() throws IOException {
    group.pruneLogs();
    simulation.runWith(() -> {
      awaitRedundancy();
      SimCopy primary = group.copy(group.quorum.newest().isPrimary(group.copy(0).id) ? 0 : 1);
      GroupLog log = Objects.requireNonNull(primary.server()).storage().log();
      long leftAt = log.writtenSequence();
      stop(group.peerOf(primary).machine, false);
      beginScrub(primary);
      simulation.await(
          PATIENCE_NS,
          () -> log.firstSequence() > leftAt || group.quorum.newest().policy().minInSync() > 1,
          () -> "the log is never pruned: " + this);
      machines.all().forEach(machines::start);
    });
    return setAside();
  }

  /// Nothing is committed beyond the primary's mark, or acknowledged beyond the standby's. Returns
  /// how often the standby had been sent frames when the primary's mark was about to cover them.
  int watchLogEndMark() throws IOException {
    AtomicInteger sentFirst = new AtomicInteger();
    simulation.runWith(() -> {
      awaitRedundancy();
      SimCopy primary = group.copy(group.quorum.newest().isPrimary(group.copy(0).id) ? 0 : 1);
      SimServer server = Objects.requireNonNull(primary.server());
      SimCopy standby = group.peerOf(primary);
      SimServer follower = Objects.requireNonNull(standby.server());
      beforeEachMark(
          primary,
          marked -> {
            if (server.committed() > marked) {
              machines.broken("a commit overtakes the mark", null);
            }
            sentFirst.addAndGet(server.sent() > marked ? 1 : 0);
          });
      beforeEachMark(
          standby,
          marked -> {
            if (follower.acknowledges() > marked) {
              machines.broken("an acknowledgement overtakes the mark", null);
            }
          });
      simulation.pass(500 * MS);
      primary.promises.onCall((_, _) -> {});
      standby.promises.onCall((_, _) -> {});
    });
    return sentFirst.get();
  }

  /// Cuts the power of both copies shortly after the first admission. Returns the number of marks
  /// checked, which is 0 unless acknowledgements are synced.
  int cutPowerAfterAdmission() throws IOException {
    AtomicInteger checked = new AtomicInteger();
    simulation.runWith(() -> {
      awaitRedundancy();
      simulation.pass(100 * MS);
      if (group.policy().ackLevel() != AckLevel.SYNCED) {
        return;
      }
      for (int i = 0; i < 2; i++) {
        stop(group.copy(i).machine, true);
      }
      simulation.pass(MS);
      for (int i = 0; i < 2; i++) {
        LogEndMark.Found mark = Objects.requireNonNull(LogEndMark.read(group.copy(i).promises));
        SimWatch.check(mark.hasPeer(), "I6: %s has not recorded its peer", group.copy(i).id);
        checked.incrementAndGet();
      }
      machines.all().forEach(machines::start);
    });
    return checked.get();
  }

  /// Tells `check` the written sequence that is about to be overwritten. It runs inside the WAL's
  /// listener, so it must not throw.
  private static void beforeEachMark(SimCopy copy, LongConsumer check) {
    copy.promises.onCall((operation, name) -> {
      if (operation.equals("write") && name.equals(LogEndMark.NAME)) {
        check.accept(Objects.requireNonNull(LogEndMark.read(copy.promises)).writtenSequence());
      }
    });
  }

  private int setAside() {
    return group.copy(0).setAside + group.copy(1).setAside;
  }

  private void corruptOne() throws IOException {
    awaitRedundancy();
    SimCopy victim = group.copy(world.random.nextInt(2));
    Older older =
        new Older(
            SimDamage.copyOf(victim.log, world.random.split()),
            SimDamage.copyOf(victim.promises, world.random.split()),
            victim.store.copy(world.random.split()));
    simulation.pass(world.between(20 * MS, 600 * MS));
    awaitRedundancy();
    if (order == Order.BOTH_KEEP_RUNNING) {
      corruptRunning(victim, older);
    } else {
      corruptStopped(victim, older);
    }
    awaitRedundancy();
  }

  private static void beginScrub(SimCopy copy) {
    copy.isCorrupted = true;
    Objects.requireNonNull(copy.server()).scrubOften();
  }

  private void corruptRunning(SimCopy victim, Older older) throws IOException {
    beginScrub(victim);
    List<String> segments = segments(victim.log);
    if (target == Target.CHECKPOINT) {
      rotStore(victim);
    } else if (target == Target.WAL_SEGMENT && segments.size() > 2 && isToOneFile()) {
      damage(victim.log, segments.getFirst(), false);
      simulation.pass(world.between(MS, 1500 * MS));
      machines.stopFor(victim.machine, world.between(MS, 900 * MS), victim.machine::killed);
    } else {
      // The other files are read at a start only: the member restarts on the damage.
      victim.shutDown(() -> {});
      simulation.await(MS, PATIENCE_NS, () -> !victim.isRunning(), () -> "no stop: " + this);
      corrupt(victim, older);
      machines.start(victim.machine);
    }
  }

  private void corruptStopped(SimCopy victim, Older older) throws IOException {
    SimCopy sound = group.peerOf(victim);
    boolean isPowerCut = group.policy().ackLevel() == AckLevel.SYNCED && world.chance(30);
    if (isPowerCut && order != Order.SOUND_KEEPS_RUNNING) {
      // The mark is synced each second; an older directory then shows only against the floor.
      group.holdClients(true);
      simulation.pass(isToOneFile() ? 2_500 * MS : 6_500 * MS);
      group.holdClients(false);
    }
    if (isPowerCut && (!isToOneFile() || mayLoseLastSecondUnseen())) {
      // It keeps its identity; the floor and the comparison of logs keep it from being promoted.
      GroupLog log = Objects.requireNonNull(victim.server()).storage().log();
      victim.endBeforeRollback = new LogPosition(log.lastEpoch(), log.writtenSequence());
    }
    stop(victim.machine, isPowerCut);
    if (order != Order.SOUND_KEEPS_RUNNING) {
      stop(sound.machine, isPowerCut);
    }
    simulation.pass(MS);
    corrupt(victim, older);
    if (world.chance(25)) {
      victim.crashSoon(); // in the middle of its recovery
    }
    machines.start((order == Order.SOUND_FIRST ? sound : victim).machine);
    if (order == Order.CORRUPT_FIRST && world.chance(40)) {
      simulation.pass(world.between(MS, 200 * MS));
      machines.stopFor(victim.machine, MS, victim.machine::killed);
    }
    // Until the first copy serves alone, or has had more time than any rule makes it wait.
    long untilNs = world.nowNs() + (world.chance(60) ? 12_000 * MS : 100 * MS);
    simulation.await(
        PATIENCE_NS, () -> group.isServed() || world.nowNs() >= untilNs, this::toString);
    simulation.pass(100 * MS);
    machines.all().forEach(machines::start);
  }

  /// Whether whole frames that are newer than the synced mark may vanish without a trace, which ADR
  /// 0038 states as a limit. A flipped bit always leaves a trace.
  private boolean mayLoseLastSecondUnseen() {
    return order == Order.SOUND_KEEPS_RUNNING
        && (target == Target.WAL_SEGMENT || target == Target.WAL_END)
        && damage != SimDamage.FLIPPED_BIT;
  }

  private void stop(SimMachine machine, boolean isPowerCut) {
    machines.stop(machine, isPowerCut ? machine::powerCut : machine::killed);
  }

  private boolean isToOneFile() {
    return damage != SimDamage.OLDER_DIRECTORY;
  }

  private void corrupt(SimCopy victim, Older older) throws IOException {
    victim.isCorrupted = true;
    if (!isToOneFile()) {
      boolean isWhole = target == Target.WAL_END || target == Target.WAL_METADATA;
      victim.log = isWhole || target == Target.WAL_SEGMENT ? older.log : victim.log;
      victim.promises = isWhole || target == Target.MEMBER_FILE ? older.promises : victim.promises;
      victim.store = isWhole || target == Target.CHECKPOINT ? older.store : victim.store;
      return;
    }
    List<String> segments = segments(victim.log);
    switch (target) {
      case WAL_SEGMENT -> damage(victim.log, any(segments), false);
      case WAL_END -> damage(victim.log, segments.getLast(), true);
      case WAL_METADATA -> {
        List<String> names = victim.log.list();
        boolean isMark = names.contains("clean-stop") && world.chance(50);
        damage(victim.log, isMark ? "clean-stop" : "epochs", false);
      }
      case MEMBER_FILE -> damage(victim.promises, any(victim.promises.list()), false);
      case CHECKPOINT -> rotStore(victim);
    }
  }

  private void rotStore(SimCopy victim) {
    victim.store.rot(any(List.of(ModelStore.Rot.values())));
  }

  /// Hits a byte that was written: a segment is preallocated with zeroes.
  private void damage(SimDisk disk, String name, boolean isAtEnd) throws IOException {
    byte[] bytes = disk.bytes(name);
    int used = bytes.length;
    while (used > 1 && bytes[used - 1] == 0) {
      used--;
    }
    int from = isAtEnd ? Math.min(used - 1, Math.max(SEGMENT_HEADER_BYTES, used - 200)) : 0;
    damage.apply(disk, name, world.random.nextInt(from, used), world.random);
  }

  private static List<String> segments(SimDisk disk) throws IOException {
    return disk.list().stream().filter(name -> name.matches("[0-9]+\\.wal")).toList();
  }

  private <T> T any(List<T> all) {
    return all.get(world.random.nextInt(all.size()));
  }

  private void awaitRedundancy() {
    long answers = group.watch.answers();
    simulation.await(
        PATIENCE_NS,
        () -> {
          group.holdClients(group.watch.answers() > answers + MOST_ANSWERS_PER_WAIT);
          return group.watch.answers() > answers + 20 && isSound(0) && isSound(1);
        },
        () -> "redundancy is not back: " + this);
    group.holdClients(false);
  }

  private boolean isSound(int index) {
    SimCopy copy = group.copy(index);
    return copy.server() != null
        && !copy.store.isRotten()
        && group.quorum.newest().vouchesFor(Objects.requireNonNull(copy.member()));
  }

  @Override
  public String toString() {
    String victim = group.copy(0).isCorrupted ? "n1" : "n2";
    return "%s %s %s on %s: %s".formatted(target, damage, order, victim, group);
  }
}
