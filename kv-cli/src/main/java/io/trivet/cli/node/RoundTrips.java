package io.trivet.cli.node;

import io.trivet.cli.resp.RespValue;
import io.trivet.raft.peer.RoundTrip;
import java.util.OptionalInt;

/// Compares measured round trips between nodes with `round-trip-ms` (ADR 0182).
public final class RoundTrips {
  /// The name of the directive.
  public static final String DIRECTIVE = "round-trip-ms";

  /// The timeouts for a local network tolerate anything shorter.
  private static final int LOCAL_MS = 20;

  private static final int STEP_MS = 10;

  private RoundTrips() {}

  /// The milliseconds in a reply to CLUSTER ROUND-TRIP; empty if the node could not measure.
  public static OptionalInt parse(RespValue reply) {
    return reply instanceof RespValue.Int(long ms)
        ? OptionalInt.of(Math.toIntExact(ms))
        : OptionalInt.empty();
  }

  /// The setting for a measured round trip.
  public static int proposal(int measuredMs) {
    return measuredMs < LOCAL_MS
        ? 0
        : Math.min(Math.ceilDiv(measuredMs, STEP_MS) * STEP_MS, RoundTrip.MAX_MS);
  }

  /// Whether a setting risks failovers without a fault.
  public static boolean isTooLow(int settingMs, int measuredMs) {
    return measuredMs >= settingMs + settingMs / 4 + LOCAL_MS;
  }

  /// Whether a setting slows failovers for no reason.
  public static boolean isTooHigh(int settingMs, int measuredMs) {
    return settingMs > 2 * measuredMs + LOCAL_MS;
  }
}
