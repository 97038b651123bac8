package io.trivet.server.crossshard.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// What distinguishes one simulated cluster from another. Each seed enables only some faults, so
/// that rare combinations are not drowned by the others.
///
/// @param lossPerMille of messages
/// @param delayPerMille of messages and disk operations, which then take up to 1.5 s
/// @param stalePercent of messages that go to a deposed primary if one still runs
/// @param keyStride clients use one in so many lists and accounts; a larger number means more
///   conflicts
record SimSettings(
    int shards,
    SimLog.Policy policy,
    List<SimFaults.Kind> faults,
    int lossPerMille,
    int delayPerMille,
    int stalePercent,
    int keyStride) {

  /// Three shards without faults.
  static SimSettings calm(SimLog.Policy policy) {
    return new SimSettings(3, policy, List.of(), 0, 0, 0, 1);
  }

  static SimSettings random(RandomGenerator random) {
    List<SimFaults.Kind> faults = new ArrayList<>();
    for (SimFaults.Kind kind : SimFaults.Kind.values()) {
      if (random.nextInt(100) < (kind == SimFaults.Kind.DEPOSE ? 60 : 30)) {
        faults.add(kind);
      }
    }
    boolean isCalm = random.nextInt(20) == 0;
    return new SimSettings(
        pick(random, 2, 3, 3, 4),
        List.of(SimLog.Policy.values()).get(pick(random, 0, 1, 1, 1, 2)),
        isCalm ? List.of() : faults,
        isCalm ? 0 : pick(random, 0, 0, 2, 10),
        isCalm ? 0 : pick(random, 0, 0, 1, 3),
        pick(random, 10, 30, 60),
        pick(random, 1, 2, 3));
  }

  private static int pick(RandomGenerator random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }

  boolean isCalm() {
    return faults.isEmpty() && lossPerMille == 0 && delayPerMille == 0;
  }
}
