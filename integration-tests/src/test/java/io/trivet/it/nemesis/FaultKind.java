package io.trivet.it.nemesis;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What is done to a member, and undone after a while.
enum FaultKind {
  /// kill -9; started again.
  KILL,
  /// kill -9 of two at once, and so of the majority that decides on a cluster's map; started again.
  KILL_TWO,
  /// kill -9 of all; started again.
  KILL_ALL,
  /// SIGSTOP; SIGCONT.
  PAUSE,
  /// Cut off from the other members and from all clients.
  ISOLATE,
  /// Cut off from the other members; clients still reach it.
  CUT_FROM_MEMBERS,
  /// It hears nothing of the other members, but they hear it.
  DEAF,
  /// It hears the other members, but they do not hear it.
  MUTE,
  /// Cut off from one other member.
  CUT_FROM_ONE,
  /// Nobody reaches the ports of its clients; the members go on among themselves.
  CUT_FROM_CLIENTS,

  /// The busy connections to its peer port are reset, and it does not notice. New ones succeed.
  RESET_CONNECTIONS,

  /// kill -9, and what was not synced is gone from its disk; started again.
  POWER_LOSS,
  /// One sync fails, and those after it work; started again if that ended it.
  SYNC_ERROR,
  /// Each sync takes some hundred milliseconds longer.
  SLOW_DISK,
  /// Not a byte of the disk is free.
  DISK_FULL,
  /// The wall clock jumps, by some hundred milliseconds or by an hour, and back.
  CLOCK_JUMP,
  /// kill -9, and all data gone, of a copy or of the voter; started again. Only while both copies
  /// are in sync and all members answer; else it is a KILL.
  WIPED_DISK,
  /// SIGTERM; started again. See [Restarts].
  TERMINATE,
  /// SIGTERM and start of every member in turn, gated on `/ready` alone.
  ROLLING_RESTART,
  /// All machines lose power at once; started again. See [PowerCut].
  POWER_LOSS_ALL,
  /// A bit flips in an SST of a running member. See [Corruption].
  CORRUPT_SST,
  /// kill -9, and one of its files of any kind is corrupted; started again.
  CORRUPT_FILE,
  /// A copy of its directory is started on another machine. See [Clone].
  CLONE,
  /// No member can resolve any name.
  DNS_OUTAGE;

  private static final Set<FaultKind> OF_PROCESSES = EnumSet.of(KILL, KILL_TWO, KILL_ALL, PAUSE);
  private static final Set<FaultKind> OF_LINKS =
      EnumSet.of(
          ISOLATE, CUT_FROM_MEMBERS, DEAF, MUTE, CUT_FROM_ONE, CUT_FROM_CLIENTS, RESET_CONNECTIONS);
  private static final Set<FaultKind> OF_MACHINES =
      EnumSet.of(
          POWER_LOSS, POWER_LOSS_ALL, SYNC_ERROR, SLOW_DISK, DISK_FULL, CLOCK_JUMP, WIPED_DISK);
  private static final Set<FaultKind> OF_OPERATIONS =
      EnumSet.of(TERMINATE, ROLLING_RESTART, CORRUPT_SST, CORRUPT_FILE, CLONE, DNS_OUTAGE);

  private static final Set<FaultKind> WANTED =
      parse(System.getProperty("trivet.nemesis.kinds", ""));

  /// All that a ground allows, and that `-Dtrivet.nemesis.kinds=kill,pause` leaves, and a target is
  /// meant to survive.
  static Set<FaultKind> on(Ground ground) {
    Set<FaultKind> kinds = EnumSet.copyOf(OF_PROCESSES);
    if (ground.hasLinks() && ground.members() > 1) {
      kinds.addAll(OF_LINKS);
      kinds.addAll(OF_OPERATIONS);
    }
    if (ground.hasLinks()) {
      kinds.addAll(OF_MACHINES);
    }
    if (ground.members() == 1) {
      kinds.removeAll(EnumSet.of(KILL_TWO, POWER_LOSS, POWER_LOSS_ALL, WIPED_DISK));
    }
    kinds.retainAll(WANTED);
    return kinds;
  }

  /// Those of [#on] that can be aimed at a step of a move or a split: they wait for nothing first.
  static Set<FaultKind> aimedOn(Ground ground) {
    Set<FaultKind> kinds = on(ground);
    kinds.removeIf(FaultKind::waitsForRedundancy);
    return kinds;
  }

  /// @param words as [#word()] gives them, separated by commas; none stands for all
  private static Set<FaultKind> parse(String words) {
    return Stream.of(values())
        .filter(kind -> words.isEmpty() || List.of(words.split(",")).contains(kind.word()))
        .collect(Collectors.toCollection(() -> EnumSet.noneOf(FaultKind.class)));
  }

  /// Whether it needs a machine that can fail.
  boolean isOfMachines() {
    return OF_MACHINES.contains(this);
  }

  /// Whether another fault may come before it is undone. While the power of one copy is cut, what
  /// the other has not synced is nowhere durable.
  boolean allowsAnother() {
    return !EnumSet.of(POWER_LOSS, WIPED_DISK, KILL_TWO).contains(this)
        && !hitsAll()
        && !waitsForRedundancy();
  }

  /// Whether it is injected only once all copies are in sync and all members have their votes.
  boolean waitsForRedundancy() {
    return EnumSet.of(ROLLING_RESTART, CORRUPT_SST, CORRUPT_FILE, CLONE).contains(this);
  }

  /// Whether it stops all members at once.
  boolean hitsAll() {
    return this == KILL_ALL || this == POWER_LOSS_ALL;
  }

  /// Whether the members must know each other by name, not by address.
  boolean needsNames() {
    return this == DNS_OUTAGE || this == CLONE;
  }

  /// As histories and the ledger write it.
  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
