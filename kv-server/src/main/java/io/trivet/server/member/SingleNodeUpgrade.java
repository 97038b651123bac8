package io.trivet.server.member;

import io.trivet.raft.PeerVersions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.view.UpgradeGate;
import io.trivet.storage.keyspace.Keyspace;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which formats a single node writes, as the committed peer version does for a group.
///
/// Threads: started and closed by one thread; a pending upgrade has its own.
final class SingleNodeUpgrade implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SingleNodeUpgrade.class);
  private static final long POLL_MS = 500;

  private final UpgradeGate gate;
  private final MemberDisks disks;
  private final Keyspace keyspace;
  private final int offered;
  private volatile Runnable stopPolling = () -> {};

  private SingleNodeUpgrade(UpgradeGate gate, MemberDisks disks, Keyspace keyspace, int offered) {
    this.gate = gate;
    this.disks = disks;
    this.keyspace = keyspace;
    this.offered = offered;
  }

  /// Sets the keyspace's formats, and waits in the background for a pending finalization.
  ///
  /// @param hasOlderData see [MemberDisks#hasUnfinalizedData]
  static SingleNodeUpgrade start(
      Node node, Config config, MemberDisks disks, Keyspace keyspace, boolean hasOlderData)
      throws IOException {
    int offered = GroupOptions.peerVersions(config).newest();
    var upgrade = new SingleNodeUpgrade(node.upgrade(), disks, keyspace, offered);
    if (offered <= PeerVersions.PREVIOUS_RELEASE || DurabilityOptions.isVolatile(config)) {
      upgrade.activate(offered);
    } else if (hasOlderData) {
      upgrade.activate(PeerVersions.PREVIOUS_RELEASE);
      upgrade.poll();
      upgrade.stopPolling = node.runtime().repeat("upgrade", POLL_MS, upgrade::poll);
    } else {
      disks.markFinalized();
      upgrade.activate(offered);
    }
    return upgrade;
  }

  private void poll() {
    int active = gate.activeVersion();
    if (gate.permit(active, offered) <= active) {
      return;
    }
    try {
      disks.markFinalized();
      activate(offered);
      close();
    } catch (IOException e) {
      int _ = gate.permit(active, active); // restarts the countdown
      LOG.warn(
          "cannot finalize the upgrade. Check the disk, and run kv finalize-upgrade reason={}",
          e.toString());
    }
  }

  private void activate(int version) {
    keyspace.hasOlderPeers(version < PeerVersions.WITH_RECOVERY);
    keyspace.allowsFormat4(version >= PeerVersions.WITH_LARGE_REQUESTS);
    gate.follow(version);
  }

  @Override
  public void close() {
    stopPolling.run();
  }
}
