package io.trivet.raft.agent;

import io.trivet.raft.GroupConfig;

/// The agent's delays. All nodes of a group must have the same drift.
///
/// @param leaseMs how long a confirmed read lets this node answer as primary, once the group has
///   decided on it ([GroupConfig#leaseMs])
/// @param renewMs between two renewals
/// @param driftPercent by which a node's clock may run fast or slow
/// @param marginMs added to the wait for an older lease
/// @param promiseMs silence of the primary after which a standby stands
/// @param lostPromiseMs the same after the connection was reset or refused
/// @param greetMs the same while the primary has not greeted this node yet: what it has to do
///   before takes as long as its disk does
/// @param ackTimeoutMs silence of a standby after which it is taken out of the in-sync set
/// @param stallMs the same for one that speaks but holds commits back without any progress; and the
///   silence of a standby whose node is there
/// @param firstWaitMs how long another than the first data member waits in a group that has never
///   had a primary
/// @param floorMs between two refreshes of the floor
/// @param retryMs before something is tried again whose outcome is unknown; the range of a random
///   delay starts here
/// @param retryLimitMs the longest random delay
/// @param handOverMs how long an old primary waits for its successor after a release
/// @param beaconMs how long a primary without a lease still greets its standbys
/// @param tickMs of the agent's own clockwork
/// @param restTickMs the same while nobody writes
public record AgentTimes(
    int leaseMs,
    int renewMs,
    int driftPercent,
    int marginMs,
    int promiseMs,
    int lostPromiseMs,
    int greetMs,
    int ackTimeoutMs,
    int stallMs,
    int firstWaitMs,
    int floorMs,
    int retryMs,
    int retryLimitMs,
    int handOverMs,
    int beaconMs,
    int tickMs,
    int restTickMs) {
  /// What is used unless configured.
  public static final AgentTimes DEFAULT =
      new AgentTimes(
          250, 60, 1, 10, 500, 100, 3000, 500, 1500, 10_000, 5000, 100, 2000, 1000, 1000, 40, 125);

  private static final int BUSY_MS = 10_000;

  /// The shortest timeout for a member whose node warns of pauses.
  static final int PAUSE_MS = 6_000;

  /// For which one command may keep an event loop: so long the primary keeps its lease, and a
  /// standby waits for one whose node is there, and which has not said that it is ill.
  public int busyMs() {
    return Math.max(BUSY_MS, promiseMs);
  }

  /// How long a new primary waits for leases of older epochs (I22): the longest that such a lease
  /// can last by its own clock. That is the one in force; but a primary of an older version goes by
  /// its own settings, which are those of this node then.
  ///
  /// @param appointed the configuration that appoints it
  long oldLeaseWaitNs(GroupConfig appointed) {
    return ns(Math.max(leaseMs, appointed.leaseMs())) * (100 + 2L * driftPercent) / 100
        + ns(marginMs);
  }

  static long ns(int ms) {
    return 1_000_000L * ms;
  }
}
