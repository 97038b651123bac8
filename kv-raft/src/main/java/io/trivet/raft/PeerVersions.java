package io.trivet.raft;

import org.jspecify.annotations.Nullable;

/// The peer versions that a node knows, both ends included. One number stands for all that nodes
/// say to each other, and all that one of them writes and another one reads (ADR-0028).
///
/// | version | brings |
/// |---|---|
/// | 1 | all that was there before nodes told their versions |
/// | 2 | a group's configuration with a peer version, and with a lease of its own |
/// | 3 | a handshake that authenticates and identifies peers; messages and records for unattended recovery; rosters, splits and a named successor; transactions across shards |
/// | 4 | messages, effects and rows that let large requests run in bounded memory; lease renewal without the Raft leader; hot keys |
///
/// Persistent and on the wire: never change, never reuse.
public record PeerVersions(int oldest, int newest) {
  /// What every group and cluster has until it has agreed on another one.
  public static final int FIRST = 1;

  /// From this one on a group may change its lease.
  public static final int WITH_LEASE = 2;

  /// From this one on peers authenticate each other, and may use what unattended recovery needs.
  public static final int WITH_RECOVERY = 3;

  /// From this one on a configuration may have a [ShardState] and name a successor.
  public static final int WITH_ROSTER = 3;

  /// From this one on primaries run transactions across shards.
  public static final int WITH_TRANSACTIONS = 3;

  /// From this version on, nodes may use the messages and the storage format 4 for large requests.
  public static final int WITH_LARGE_REQUESTS = 4;

  /// From this version on, a node answers with the last indexes of its Raft logs.
  public static final int WITH_LOG_ENDS = 4;

  /// From this version on, a primary lists its hot keys for a standby.
  public static final int WITH_HOT_KEYS = 4;

  /// From this version on, a standby can hold a read lease, and answer for other nodes.
  public static final int WITH_READ_LEASES = 4;

  /// From this version on, no node can be rolled back to a release that ignores `tls-cluster`.
  public static final int WITH_TLS_CLUSTER = 4;

  /// The newest version of the previous release. An upgrade stays at it until it is finalized.
  public static final int PREVIOUS_RELEASE = 3;

  /// What two nodes settle on that share no version.
  public static final int NONE = 0;

  /// A version fits a byte.
  public static final int LAST = 127;

  /// Those of this build.
  public static final PeerVersions KNOWN = new PeerVersions(FIRST, WITH_LARGE_REQUESTS);

  /// Those of a node that tells none.
  public static final PeerVersions UNTOLD = new PeerVersions(FIRST, FIRST);

  public PeerVersions {
    if (oldest < FIRST || newest < oldest || newest > LAST) {
      throw new IllegalArgumentException("peer versions " + oldest + "-" + newest);
    }
  }

  /// Reads what [#toString] wrote; null if the text is something else.
  public static @Nullable PeerVersions parse(String text) {
    String[] ends = text.split("-", -1);
    try {
      return ends.length == 2
          ? new PeerVersions(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]))
          : null;
    } catch (IllegalArgumentException none) {
      return null;
    }
  }

  /// Whether that one is among them.
  public boolean has(int version) {
    return oldest <= version && version <= newest;
  }

  /// The highest that both know; [#NONE] if there is none.
  public int settle(PeerVersions other) {
    int highest = Math.min(newest, other.newest);
    return has(highest) && other.has(highest) ? highest : NONE;
  }

  /// Why nothing is settled with another node, and what to do.
  public String refusal(PeerVersions other) {
    return "it knows peer versions %s, this node %s: upgrade the older one, or raise its max-peer-version"
        .formatted(other, this);
  }

  /// Why this node can have no part in a group or cluster that has agreed on a version; null if it
  /// can.
  ///
  /// @param whole names the group or cluster
  public @Nullable String exclusion(String whole, int agreed) {
    return agreed <= newest
        ? null
        : "%s has gone on to peer version %d, and this node knows %s: upgrade it, or raise its max-peer-version"
            .formatted(whole, agreed, this);
  }

  @Override
  public String toString() {
    return oldest + "-" + newest;
  }
}
