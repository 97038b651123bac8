package io.trivet.server.acl;

import io.trivet.storage.time.Clock;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Holds back the answers to those who guess passwords.
///
/// The first failures of an address are answered at once. Each further one is answered after a
/// pause, and behind the pauses of the other failures of the address: so guessing on many
/// connections is as slow as on one. A right password is answered at once whoever guesses beside
/// it. A minute without failures forgives all.
///
/// Threads: any. Bounded: when very many addresses fail, what is known of all is forgotten.
public final class LoginBackOff {
  private static final int FREE_FAILURES = 5;
  private static final long FIRST_PAUSE_MS = 100;
  private static final long LONGEST_PAUSE_MS = 1_000;
  private static final int MOST_DOUBLINGS = 4;
  private static final long LONGEST_WAIT_MS = 60_000;
  private static final long FORGIVEN_AFTER_NS = TimeUnit.MINUTES.toNanos(1);
  private static final int MOST_ADDRESSES = 10_000;

  /// What is known of an address.
  ///
  /// @param answeredNs when the last of its failures is answered, on the monotonic clock
  private record Failures(int count, long answeredNs) {}

  private static final Logger LOG = LoggerFactory.getLogger(LoginBackOff.class);

  private final Clock clock;
  private final ConcurrentHashMap<String, Failures> byAddress = new ConcurrentHashMap<>();

  LoginBackOff(Clock clock) {
    this.clock = clock;
  }

  /// Notes that a client at an address gave a wrong password. Returns for how long its answer is to
  /// be held back, in milliseconds.
  public long failed(String address) {
    if (byAddress.size() >= MOST_ADDRESSES) {
      byAddress.clear();
    }
    long nowNs = clock.monotonicNs();
    Failures after = byAddress.compute(address, (_, before) -> next(before, nowNs));
    long heldBackMs = TimeUnit.NANOSECONDS.toMillis(after.answeredNs() - nowNs);
    LOG.warn(
        "authentication failed host={} failures={} heldBackMs={}",
        address,
        after.count(),
        heldBackMs);
    return heldBackMs;
  }

  private static Failures next(@Nullable Failures before, long nowNs) {
    if (before == null || nowNs - before.answeredNs() > FORGIVEN_AFTER_NS) {
      return new Failures(1, nowNs);
    }
    int count = before.count() + 1;
    if (count <= FREE_FAILURES) {
      return new Failures(count, nowNs);
    }
    int doublings = Math.min(count - FREE_FAILURES - 1, MOST_DOUBLINGS);
    long pauseMs = Math.min(FIRST_PAUSE_MS << doublings, LONGEST_PAUSE_MS);
    long freeNs = before.answeredNs() - nowNs > 0 ? before.answeredNs() : nowNs;
    long latestNs = nowNs + TimeUnit.MILLISECONDS.toNanos(LONGEST_WAIT_MS);
    long answeredNs = freeNs + TimeUnit.MILLISECONDS.toNanos(pauseMs);
    return new Failures(count, answeredNs - latestNs > 0 ? latestNs : answeredNs);
  }
}
