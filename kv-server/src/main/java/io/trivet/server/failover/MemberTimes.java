package io.trivet.server.failover;

import io.trivet.raft.agent.AgentTimes;
import io.trivet.raft.peer.RoundTrip;
import io.trivet.server.config.GroupSettings;
import java.util.function.Supplier;

/// The delays of a member's agent, from its group's settings and the present round trip (ADR 0182).
///
/// Threads: any.
final class MemberTimes implements Supplier<AgentTimes> {
  private static final int MAX_LEASE_MS = 60_000;

  private final GroupSettings settings;
  private final RoundTrip roundTrip;
  private volatile Derived derived;

  private record Derived(int roundTripMs, AgentTimes times) {}

  MemberTimes(GroupSettings settings, RoundTrip roundTrip) {
    this.settings = settings;
    this.roundTrip = roundTrip;
    this.derived = new Derived(0, derive(settings, 0));
  }

  @Override
  public AgentTimes get() {
    int roundTripMs = roundTrip.ms();
    Derived known = derived;
    if (known.roundTripMs() != roundTripMs) {
      known = new Derived(roundTripMs, derive(settings, roundTripMs));
      derived = known;
    }
    return known.times();
  }

  private static AgentTimes derive(GroupSettings settings, int roundTripMs) {
    AgentTimes usual = AgentTimes.DEFAULT;
    int extraMs = RoundTrip.allowanceMs(roundTripMs);
    int leaseMs = Math.min(settings.leaseMs() + extraMs, MAX_LEASE_MS);
    int promiseMs = settings.promiseMs() + extraMs;
    int electionMs = settings.electionTimeoutMs() + extraMs;
    return new AgentTimes(
        leaseMs,
        Math.max(10, leaseMs / 4),
        usual.driftPercent(),
        usual.marginMs(),
        promiseMs,
        Math.min(usual.lostPromiseMs() + extraMs, promiseMs),
        Math.max(usual.greetMs() + extraMs, promiseMs),
        promiseMs,
        3 * promiseMs,
        usual.firstWaitMs(),
        usual.floorMs(),
        usual.retryMs() + 2 * roundTripMs, // commits wait this long to admit a standby
        usual.retryLimitMs(),
        Math.max(usual.handOverMs(), 2 * promiseMs),
        Math.max(usual.beaconMs(), Math.max(2 * promiseMs, 3 * electionMs)),
        usual.tickMs(),
        usual.restTickMs());
  }
}
