package io.trivet.server.view;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.PeerVersions;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupOptions;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the peer version at that of the previous release until the upgrade is finalized, by a
/// command or after `finalize-upgrade-after` (ADR 0162).
///
/// The countdown and the command are not stored, so neither survives a rollback.
///
/// Threads: any.
public final class UpgradeGate {
  private static final Logger LOG = LoggerFactory.getLogger(UpgradeGate.class);

  /// Without a call of [#permit] for this long, the nodes' versions count as unknown.
  private static final long STALE_NS = TimeUnit.SECONDS.toNanos(30);

  private final Config config;
  private final LongSupplier monotonicNs;

  @GuardedBy("this")
  private int active = PeerVersions.KNOWN.newest();

  @GuardedBy("this")
  private boolean areAllUpgraded;

  @GuardedBy("this")
  private long upgradedSinceNs;

  @GuardedBy("this")
  private long observedNs;

  @GuardedBy("this")
  private boolean isRequested;

  /// Creates a gate that is final until [#follow] reports an older version.
  public UpgradeGate(Config config, LongSupplier monotonicNs) {
    this.config = config;
    this.monotonicNs = monotonicNs;
  }

  /// Records the committed version of the cluster, standalone group or single node.
  public synchronized void follow(int version) {
    if (areAllUpgraded && version > PeerVersions.PREVIOUS_RELEASE) {
      areAllUpgraded = false;
      LOG.info("the upgrade is finalized and can no longer be rolled back");
    }
    active = version;
  }

  /// The version last given to [#follow].
  public synchronized int activeVersion() {
    return active;
  }

  /// Whether the newest version is active.
  public boolean isFinal() {
    return activeVersion() >= PeerVersions.KNOWN.newest();
  }

  /// The highest version that may be proposed now. Call it regularly: it drives the countdown.
  ///
  /// @param shared the highest that all nodes offer; at most `agreed` while a node is missing
  public synchronized int permit(int agreed, int shared) {
    if (agreed != PeerVersions.PREVIOUS_RELEASE || shared <= agreed) {
      areAllUpgraded = false;
      return Math.min(shared, PeerVersions.PREVIOUS_RELEASE);
    }
    if (!canFinalize()) {
      areAllUpgraded = true;
      isRequested = false;
      upgradedSinceNs = monotonicNs.getAsLong();
      LOG.info(
          "all nodes are upgraded; a rollback is possible until kv finalize-upgrade or the end of"
              + " finalize-upgrade-after seconds={}",
          config.get(GroupOptions.FINALIZE_UPGRADE_AFTER));
    }
    observedNs = monotonicNs.getAsLong();
    return secondsLeft() == 0 ? shared : agreed;
  }

  /// Ends the countdown; false if this node does not see all nodes upgraded.
  public synchronized boolean requestFinalization() {
    isRequested = canFinalize();
    return isRequested || isFinal();
  }

  /// The time until this node finalizes the upgrade; -1 if it is not counting down.
  public synchronized long secondsLeft() {
    if (!canFinalize()) {
      return -1;
    }
    if (isRequested) {
      return 0;
    }
    int limit = config.get(GroupOptions.FINALIZE_UPGRADE_AFTER);
    long elapsed = TimeUnit.NANOSECONDS.toSeconds(monotonicNs.getAsLong() - upgradedSinceNs);
    return limit == 0 ? -1 : Math.max(0, limit - elapsed);
  }

  @GuardedBy("this")
  private boolean canFinalize() {
    return areAllUpgraded && monotonicNs.getAsLong() - observedNs < STALE_NS;
  }
}
