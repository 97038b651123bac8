package io.trivet.server.crossshard.call;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyFlag;
import io.trivet.server.command.WholeKeyspaceHandler;
import io.trivet.server.execute.CommandTraits;
import io.trivet.server.execute.KeyLocks;
import io.trivet.server.resp.Request;
import io.trivet.server.session.Session;
import io.trivet.server.tracking.Tracker;
import io.trivet.server.tracking.TrackingOptions;
import io.trivet.server.view.ClusterAccess;
import io.trivet.storage.value.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The keys of one request across shards that its tracking client must not keep (ADR 0109).
///
/// Steps track nothing. If the client's node knows that a request spans shards, it has the named
/// keys tracked beforehand, and awaits the invalidations of their writes. Any other key that the
/// request uses is invalidated with its reply.
///
/// Threads: the client's event loop and the script's thread.
public final class UntrackedKeys {
  /// With more, all of the client's keys are invalidated instead (I36).
  private static final long MAX_BYTES = 1 << 20;

  private final Tracker tracker;
  private final boolean notesReads;
  private final boolean areNamedKeysTracked;

  @GuardedBy("this")
  private final Set<Bytes> keys = new LinkedHashSet<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private boolean isAll;

  /// An older node neither tracks the keys of EVAL nor passes CLIENT CACHING on to home.
  UntrackedKeys(Session session, Tracker tracker) {
    ClusterAccess cluster = session.server().cluster();
    ClusterMap map = cluster == null ? null : cluster.facts().map();
    boolean isUpgraded = map == null || map.peerVersion() >= PeerVersions.WITH_LARGE_REQUESTS;
    this.tracker = tracker;
    this.notesReads =
        isUpgraded ? tracker.notesReads() : tracker.options().mode() != TrackingOptions.Mode.BCAST;
    this.areNamedKeysTracked = isUpgraded && session.identity().isCrossShard();
  }

  /// Adds the keys of a command.
  ///
  /// @param named the keys that the calling script has declared
  synchronized void add(CommandSpec spec, Request request, Set<Bytes> named) {
    boolean isRead = notesReads && CommandTraits.isTracked(spec);
    isAll |= changesDatabases(spec);
    if (isAll || !(isRead || spec.has(CommandFlag.WRITE))) {
      return;
    }
    for (Bytes key : spec.keys(request, bits -> isRead || KeyFlag.writes(bits))) {
      if (!(areNamedKeysTracked && named.contains(key))
          && (isRead || tracker.wantsOwnWrite(key))
          && keys.add(key)) {
        bytes += KeyLocks.KEY_BYTES + key.length();
      }
    }
    isAll = bytes > MAX_BYTES;
  }

  /// Whether a command flushes or swaps databases.
  public static boolean changesDatabases(CommandSpec spec) {
    return spec.has(CommandFlag.WRITE)
        && !spec.hasKeys()
        && spec.handler() instanceof WholeKeyspaceHandler;
  }

  /// Sends the invalidation, after the reply.
  synchronized void invalidate() {
    if (isAll) {
      tracker.pass(null);
    } else if (!keys.isEmpty()) {
      tracker.pass(List.copyOf(keys));
    }
  }
}
