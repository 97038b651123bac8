package io.trivet.cli.doctor;

import io.trivet.cli.group.Overview;
import io.trivet.raft.PeerVersions;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Peer ports on which a stranger could read and write all keys.
final class PeerPortChecks {
  /// The field of INFO; releases whose peers cannot authenticate lack it.
  static final String PROTECTION = "trivet_peer_protection";

  private static final String UNTIL_THEN = " Until then, firewall the peer port.";

  private PeerPortChecks() {}

  /// @param view of the groups; null if no running node was asked
  static List<Finding> of(List<Patient> nodes, @Nullable Overview view) {
    boolean isUpgrading = view != null && view.peerVersion() < PeerVersions.WITH_RECOVERY;
    return nodes.stream()
        .filter(Patient::hasPeers)
        .map(node -> check(node, isUpgrading))
        .filter(Objects::nonNull)
        .toList();
  }

  private static @Nullable Finding check(Patient node, boolean isUpgrading) {
    boolean isOlder =
        !node.field("trivet_version").isEmpty() && node.setting("tls-replication").equals("no");
    return switch (node.field(PROTECTION)) {
      case "none" ->
          open(
              node,
              "it has no password",
              "Set requirepass or ACL users on all nodes, or tls-cluster yes." + UNTIL_THEN);
      case "held_back" ->
          open(
              node,
              "max-peer-version keeps it from authenticating its peers",
              "Remove max-peer-version on all nodes." + UNTIL_THEN);
      case "password" ->
          isUpgrading
              ? open(
                  node,
                  "it accepts older nodes until peer version 3 is in force",
                  "Upgrade and start all nodes." + UNTIL_THEN)
              : joinableFromBackup(node);
      case "" ->
          isOlder
              ? open(
                  node,
                  "its release does not authenticate peers",
                  "Upgrade all nodes." + UNTIL_THEN)
              : null;
      default -> null;
    };
  }

  private static @Nullable Finding joinableFromBackup(Patient node) {
    return node.field("trivet_peer_secret").equals("0")
            && node.setting("cluster-enabled").equals("yes")
            && node.setting("backup-key-file").isEmpty()
        ? Finding.advice(
            "peer port",
            node.id() + " admits new nodes by the password hashes that backups contain",
            "Set peer-secret-file on all nodes, or encrypt backups with backup-key-file.")
        : null;
  }

  private static Finding open(Patient node, String why, String cure) {
    return Finding.warning(
        "peer port",
        "%s has an open peer port, where anyone can read and write all keys: %s"
            .formatted(node.id(), why),
        cure);
  }
}
