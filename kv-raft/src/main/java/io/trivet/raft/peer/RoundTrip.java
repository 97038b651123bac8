package io.trivet.raft.peer;

import java.util.function.IntSupplier;

/// The configured round trip between nodes, which extends their timeouts (ADR 0182).
///
/// Threads: any.
public final class RoundTrip {
  /// The timeouts of several seconds are not extended, and suffice up to here.
  public static final int MAX_MS = 300;

  /// Enough for a new connection with its handshake and one request, or for a retransmission.
  private static final int PER_TIMEOUT = 4;

  private volatile IntSupplier configuredMs = () -> 0;

  /// Follows a setting from now on. The default is 0, for a local network.
  public void follow(IntSupplier ms) {
    configuredMs = ms;
  }

  /// The present value.
  public int ms() {
    return configuredMs.getAsInt();
  }

  /// What is added to a timeout that was chosen for a local network.
  public int allowanceMs() {
    return allowanceMs(ms());
  }

  /// The same for a given round trip.
  public static int allowanceMs(int roundTripMs) {
    return PER_TIMEOUT * roundTripMs;
  }
}
