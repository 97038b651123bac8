package io.trivet.it.nemesis;

import io.trivet.it.history.HistoryRecorder;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;

/// What a nemesis may touch in a run, with the means to do each fault and to undo all.
///
/// Threads: one at a time; any for [#record] and [#note].
final class Scene {
  private static final int SHORTEST_DELAY_MS = 50;
  private static final int DELAYS_MS = 950;
  private static final List<Integer> JUMPS_MS = List.of(500, -500, 3_600_000, -3_600_000);
  private static final long RECOVERS_WITHIN_MS = 10_000;
  private static final long GIVES_UP_AFTER_MS = 180_000;
  private static final long EQUAL_WITHIN_MS = 60_000;
  private static final long REVIVE_AFTER_MS = 500;
  private static final long NAMES_EXPIRE_MS = 1_500;
  private static final long LOOK_MS = 100;

  private final Ground ground;
  private final Target target;
  private final HistoryRecorder recorder;
  private final Clients clients;
  private final Pulse pulse;
  private final Health health;
  private final Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);
  private final List<GapStart> gaps = new ArrayList<>();
  private final List<String> troubles = new CopyOnWriteArrayList<>();
  private final List<ReadinessCheck.Survival> survivals = new ArrayList<>();

  /// What the last fault still has to check once writes are acknowledged again.
  private Step followUp = Step.NONE;

  private boolean mayStall;
  private boolean isWhole = true;
  private int notHealed;

  Scene(Ground ground, Target target, HistoryRecorder recorder, Clients clients) {
    this.ground = ground;
    this.target = target;
    this.recorder = recorder;
    this.clients = clients;
    this.pulse = clients.pulse();
    this.health = new Health(ground, target);
  }

  /// A moment from which the first acknowledged write is looked for.
  ///
  /// @param name of the fault and whom it hit
  /// @param atNs since the history began, when the fault was complete
  /// @param isAlone whether it met a group that was whole, and no fault that was not healed
  record GapStart(String name, long atNs, boolean isAlone) {}

  /// A part of a fault, or of its check.
  @FunctionalInterface
  interface Step {
    Step NONE = () -> {};

    void run() throws InterruptedException;
  }

  /// What [#await] waits for.
  @FunctionalInterface
  interface Condition {
    boolean holds() throws InterruptedException;
  }

  Target target() {
    return target;
  }

  Ground ground() {
    return ground;
  }

  Pulse pulse() {
    return pulse;
  }

  Clients clients() {
    return clients;
  }

  Health health() {
    return health;
  }

  /// Does a planned fault. One that needs all copies is a kill if the group is not whole.
  void inject(Fault fault) throws InterruptedException {
    FaultKind kind = fault.kind();
    if (kind.waitsForRedundancy()) {
      expectWhole();
    }
    int victim = fault.victim(pulse.primary(), target.hosts(0));
    if (kind == FaultKind.CORRUPT_SST
        && target.shards().size() == 1
        && victim == TrivetNodes.VOTER) {
      victim = pulse.primary();
    }
    assess();
    inject(fault, victim);
  }

  /// Finds out whether the target is whole, which takes too long for a fault that is aimed.
  void assess() throws InterruptedException {
    isWhole = health.isWhole();
  }

  /// Does a planned fault to that member at once, going by the last [#assess].
  void inject(Fault fault, int victim) throws InterruptedException {
    FaultKind kind = fault.kind();
    isWhole &= target.isRedundant();
    if (!isWhole && (kind == FaultKind.WIPED_DISK || kind.waitsForRedundancy())) {
      inject(FaultKind.KILL, victim, fault.other());
      return;
    }
    if (kind == FaultKind.ROLLING_RESTART) {
      for (int earlier : others(victim)) {
        inject(kind, earlier, fault.other());
        heal();
        expectWrites();
      }
    }
    inject(kind, victim, fault.other());
    Member member = target.members().get(victim - 1);
    if (kind == FaultKind.WIPED_DISK && isServedWithout(member)) {
      member.machine().wipe();
      recorder.fault("wiped " + member);
    }
    if (kind == FaultKind.CORRUPT_FILE && isServedWithout(member)) {
      followUp = new Corruption(this, fault.other()).ofAnyFile(member);
    }
  }

  /// Kills a member of a whole target for longer than a fault: no heal starts it. Returns once the
  /// others count without it, and says whether they do.
  boolean lose(Member member) throws InterruptedException {
    member.park();
    recorder.fault("lost " + member);
    isWhole = false;
    return isServedWithout(member);
  }

  /// Waits for a write, which shows that the others have all and count without the victim.
  boolean isServedWithout(Member victim) throws InterruptedException {
    boolean isServed = pulse.awaitWrite(RECOVERS_WITHIN_MS) >= 0;
    if (!isServed) {
      note("no write within " + RECOVERS_WITHIN_MS + " ms of the fault of " + victim);
    }
    return isServed;
  }

  /// Does a fault to a member, and notes it.
  void inject(FaultKind kind, int number, int other) throws InterruptedException {
    noteEnded();
    long beginNs = recorder.nowNs();
    survivals.replaceAll(survival -> survival.endedBy(beginNs));
    boolean isPrimary = pulse.primary() == number;
    Member victim = target.members().get(number - 1);
    followUp = Step.NONE;
    apply(kind, victim, other);
    counts.merge(kind, 1, Integer::sum);
    boolean hasRole = !kind.hitsAll() && target.shards().size() == 1;
    String role = !hasRole ? "" : isPrimary ? " primary" : " other";
    long atNs = recorder.fault(kind.word() + " " + victim + role);
    isWhole &= !target.isGroup() || health.isCopiedWithout(number);
    mayStall |= !isWhole;
    boolean isAlone = notHealed == 0 && (isWhole || !target.isGroup());
    gaps.add(new GapStart(kind.word() + role, atNs, isAlone));
    if (isAlone) {
      survivals.add(
          new ReadinessCheck.Survival(
              kind.word() + " " + victim, survivors(kind, number, other), beginNs, Long.MAX_VALUE));
    }
    notHealed++;
  }

  private void apply(FaultKind kind, Member victim, int other) throws InterruptedException {
    int number = victim.number();
    boolean isOnlyFault = notHealed == 0 && isWhole;
    switch (kind) {
      case KILL -> victim.kill();
      case KILL_TWO -> {
        victim.kill();
        target.members().get(another(number, other) - 1).kill();
        mayStall = true;
      }
      case KILL_ALL -> {
        target.members().forEach(Member::kill);
        mayStall = true;
      }
      case PAUSE -> victim.pause();
      case ISOLATE -> {
        cutBoth(number, Ground.CLIENTS);
        others(number).forEach(peer -> cutBoth(number, peer));
      }
      case CUT_FROM_MEMBERS -> others(number).forEach(peer -> cutBoth(number, peer));
      case DEAF -> others(number).forEach(peer -> ground.cut(peer, number));
      case MUTE -> others(number).forEach(peer -> ground.cut(number, peer));
      case CUT_FROM_ONE -> cutBoth(number, another(number, other));
      case CUT_FROM_CLIENTS -> ground.cutClients(number);
      case RESET_CONNECTIONS -> ground.resetPeers(number);
      case POWER_LOSS -> {
        victim.kill();
        victim.machine().cutPower();
      }
      case SYNC_ERROR -> {
        victim.mayEnd();
        victim.machine().failNextSync();
      }
      case SLOW_DISK -> victim.machine().delaySyncs(SHORTEST_DELAY_MS + other % DELAYS_MS);
      case DISK_FULL -> {
        victim.mayEnd();
        victim.machine().fill();
      }
      case WIPED_DISK, CORRUPT_FILE -> victim.kill();
      case CLOCK_JUMP -> victim.machine().shiftClock(JUMPS_MS.get(other % JUMPS_MS.size()));
      case TERMINATE, ROLLING_RESTART -> followUp = new Restarts(this).stop(victim, isOnlyFault);
      case POWER_LOSS_ALL -> {
        followUp = new PowerCut(this).ofAllMachines();
        mayStall = true;
      }
      case CORRUPT_SST -> followUp = new Corruption(this, other).ofRunning(victim);
      case CLONE -> new Clone(this, victim).start(other % 2 == 0);
      case DNS_OUTAGE -> failDns(victim, isOnlyFault);
    }
  }

  /// The service must go on after the members' cached addresses have expired.
  private void failDns(Member victim, boolean isOnlyFault) throws InterruptedException {
    target.nodes().failDns();
    Nemesis.last(NAMES_EXPIRE_MS);
    if (isOnlyFault) {
      isServedWithout(victim);
    }
  }

  /// The members that a fault leaves alone, and with a majority.
  private List<Integer> survivors(FaultKind kind, int number, int other) {
    return switch (kind) {
      case KILL_TWO, KILL_ALL, POWER_LOSS_ALL -> List.of();
      case DNS_OUTAGE -> target.members().stream().map(Member::number).toList();
      case CUT_FROM_ONE ->
          others(number).stream().filter(peer -> peer != another(number, other)).toList();
      default -> others(number);
    };
  }

  /// Undoes all faults: links whole, all members running.
  void heal() throws InterruptedException {
    noteEnded();
    if (ground.hasLinks()) {
      ground.heal();
    }
    target.heal();
    recorder.fault("heal");
    notHealed = 0;
  }

  /// How often each kind was done.
  Map<FaultKind, Integer> counts() {
    return counts;
  }

  List<GapStart> gaps() {
    return gaps;
  }

  /// The periods in which a single fault left some members alone.
  List<ReadinessCheck.Survival> survivals() {
    return survivals;
  }

  /// To be called after heal: writes must be acknowledged soon (I37).
  ///
  /// After a fault that met a group which was not whole, or that killed all, that is: soon after
  /// all members answer again. How long a start takes is the machine's affair. The groups of a
  /// cluster elect side by side then, on the same cores, and have so much more time.
  ///
  /// @throws IllegalStateException if they are not even much later
  void expectWrites() throws InterruptedException {
    boolean waitsForStarts = mayStall;
    mayStall = false;
    long beginNs = System.nanoTime();
    long countsFromNs = beginNs;
    boolean isStarting = false;
    while (pulse.awaitWrite(REVIVE_AFTER_MS) < 0) {
      noteEnded();
      target.members().forEach(Member::start);
      if (waitsForStarts && !health.areAllThere()) {
        countsFromNs = System.nanoTime();
        isStarting = true;
      } else if (isStarting) {
        record("all members have started");
        isStarting = false;
      }
      if (elapsedMs(beginNs) > GIVES_UP_AFTER_MS) {
        throw new IllegalStateException(
            "no write acknowledged for " + elapsedMs(beginNs) + " ms after heal" + state());
      }
    }
    long tookMs = elapsedMs(countsFromNs);
    long limitMs = RECOVERS_WITHIN_MS * (waitsForStarts ? target.shards().size() : 1);
    if (tookMs > limitMs) {
      String text = "no write acknowledged until " + tookMs + " ms after ";
      text += waitsForStarts ? "all members answered" : "heal";
      note(text);
    }
    Step check = followUp;
    followUp = Step.NONE;
    check.run();
  }

  /// Waits for a condition, and notes a trouble if it does not hold in time. Says whether it does.
  ///
  /// @param failure what is wrong then
  boolean await(String failure, long withinMs, Condition condition) throws InterruptedException {
    long beginNs = System.nanoTime();
    while (!condition.holds()) {
      noteEnded();
      if (elapsedMs(beginNs) > withinMs) {
        note(failure + " after " + elapsedMs(beginNs) + " ms" + state());
        return false;
      }
      Nemesis.last(LOOK_MS);
    }
    return true;
  }

  /// To be called in the end, after heal: all members must come back into the group, also one with
  /// an empty disk.
  void expectWhole() throws InterruptedException {
    long beginNs = System.nanoTime();
    while (!health.isWhole()) {
      noteEnded();
      target.members().forEach(Member::start);
      if (elapsedMs(beginNs) > GIVES_UP_AFTER_MS) {
        note("not whole " + elapsedMs(beginNs) + " ms after the last fault" + state());
        return;
      }
      Nemesis.last(LOOK_MS);
    }
    isWhole = true;
  }

  /// To be called when nothing writes any more: all copies must become the same.
  void expectSameCopies() throws InterruptedException {
    await("copies differ", EQUAL_WITHIN_MS, health::areCopiesEqual);
  }

  /// To be called when all members are back: every node of a cluster must see the same.
  void expectSameMaps() throws InterruptedException {
    await("maps differ", EQUAL_WITHIN_MS, health::areMapsEqual);
  }

  /// Writes a line into the history.
  void record(String event) {
    recorder.fault(event);
  }

  /// Fails the run, which goes on.
  void note(String trouble) {
    recorder.fault(trouble.lines().findFirst().orElse(""));
    troubles.add(trouble);
  }

  /// What the members say, and puts the stacks of their threads into their logs.
  private String state() throws InterruptedException {
    target.members().forEach(Member::dumpThreads);
    return health.text();
  }

  /// Members that ended although nobody killed them, and slow recoveries.
  List<String> troubles() {
    noteEnded();
    return troubles;
  }

  private static long elapsedMs(long beginNs) {
    return (System.nanoTime() - beginNs) / 1_000_000;
  }

  private void noteEnded() {
    for (Member member : target.members()) {
      OptionalInt code = member.endedByItself();
      if (code.isPresent()) {
        note(member + " ended by itself, exit code " + code.getAsInt());
        member.kill();
      }
    }
  }

  private List<Integer> others(int number) {
    return target.hosts(0).stream().filter(n -> n != number).toList();
  }

  private int another(int number, int other) {
    return others(number).get(other % others(number).size());
  }

  private void cutBoth(int one, int another) {
    ground.cut(one, another);
    ground.cut(another, one);
  }
}
