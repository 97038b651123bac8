package io.trivet.server.replication;

import io.trivet.raft.PeerVersions;

/// The times and bounds of the link, the same on both ends unless a field says otherwise.
///
/// @param groupId of the replication group; 1 to 64 ASCII characters
/// @param beatMs between two times that an end says that it is there
/// @param silenceMs after which a silent connection is closed
/// @param helloMs within which a new connection must have said who it is, and been answered
/// @param stallMs for which the other end may take nothing of what waits for it
/// @param windowBytes of frames on their way, not acknowledged as written; what a standby holds
/// @param versions that this end offers
public record LinkSettings(
    String groupId,
    int beatMs,
    int silenceMs,
    int helloMs,
    int stallMs,
    int windowBytes,
    PeerVersions versions) {

  static final int HELLO_MS = 1_000;
  private static final int BEAT_MS = 100;
  private static final int SLOW_BEAT_MS = 250;

  /// A primary waits three promises for a standby that is alive.
  private static final int TIMEOUT_PROMISES = 4;

  private static final int HELLO_PROMISES = 2;
  private static final int MAX_WINDOW_BYTES = 1 << 28;

  public LinkSettings {
    require(!groupId.isEmpty() && groupId.length() <= 64, "groupId", groupId.length());
    require(beatMs > 0 && beatMs < silenceMs, "beatMs", beatMs);
    require(helloMs > 0, "helloMs", helloMs);
    require(stallMs > 0, "stallMs", stallMs);
    require(
        windowBytes >= LinkCodec.MAX_FRAMES_BYTES && windowBytes <= MAX_WINDOW_BYTES,
        "windowBytes",
        windowBytes);
  }

  /// With all peer versions of this build.
  public LinkSettings(
      String groupId, int beatMs, int silenceMs, int helloMs, int stallMs, int windowBytes) {
    this(groupId, beatMs, silenceMs, helloMs, stallMs, windowBytes, PeerVersions.KNOWN);
  }

  /// A beat each 100 ms, 2 s of silence, 1 s for the greeting, 2 s of stall, a window of 8 MiB.
  public static LinkSettings of(String groupId) {
    return of(groupId, BEAT_MS);
  }

  /// The same for a node whose others tell it beside the link that they are there: a beat each 250
  /// ms.
  public static LinkSettings ofNodesThatBeat(String groupId) {
    return of(groupId, SLOW_BEAT_MS);
  }

  /// These for a group that gives a member up after `promiseMs` of silence: with two beats at least
  /// in that time, and with timeouts that do not end a connection before the group would.
  public LinkSettings heardWithin(int promiseMs) {
    return new LinkSettings(
        groupId,
        Math.min(beatMs, promiseMs / 2),
        Math.max(silenceMs, TIMEOUT_PROMISES * promiseMs),
        Math.max(helloMs, HELLO_PROMISES * promiseMs),
        Math.max(stallMs, TIMEOUT_PROMISES * promiseMs),
        windowBytes,
        versions);
  }

  /// These with other peer versions.
  public LinkSettings offering(PeerVersions offered) {
    return new LinkSettings(groupId, beatMs, silenceMs, helloMs, stallMs, windowBytes, offered);
  }

  private static LinkSettings of(String groupId, int beatMs) {
    return new LinkSettings(groupId, beatMs, 2_000, HELLO_MS, 2_000, 8 << 20);
  }

  private static void require(boolean isValid, String name, long value) {
    if (!isValid) {
      throw new IllegalArgumentException(name + " of " + value);
    }
  }
}
