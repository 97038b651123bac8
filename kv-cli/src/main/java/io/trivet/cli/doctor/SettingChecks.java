package io.trivet.cli.doctor;

import static io.trivet.cli.doctor.Patient.number;

import io.trivet.server.ConfiguredNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Settings that a node starts with, and that fight each other or those of the other nodes.
final class SettingChecks {
  /// A shard goes by those of its primary's node, so a failover would change what it does.
  private static final List<String> SAME_ON_ALL =
      Stream.concat(
              Stream.of(
                  "persistence",
                  "tls-replication",
                  "tls-cluster",
                  "group-lease-ms",
                  "group-promise-ms",
                  "group-election-timeout-ms"),
              ConfiguredNode.clusterWideDirectives().stream())
          .toList();

  /// All that any check reads of a node that runs. None is a secret, and none a shard's own.
  static final List<String> READ =
      Stream.concat(
              SAME_ON_ALL.stream(),
              Stream.of(
                  "cluster-enabled",
                  "group-member",
                  "tls-port",
                  "maxmemory",
                  "disk-reserve-size",
                  "backup-every",
                  "backup-key-file",
                  "mirror-keep-size",
                  "zone",
                  "replica-priority",
                  "cluster-replica-no-failover"))
          .toList();

  private SettingChecks() {}

  static List<Finding> of(List<Patient> nodes) {
    List<Finding> found = new ArrayList<>();
    nodes.stream().filter(Patient::hasPeers).forEach(node -> check(node, found));
    for (String name : SAME_ON_ALL) {
      List<Patient> known =
          nodes.stream()
              .filter(node -> node.hasPeers() && node.settings().containsKey(name))
              .toList();
      if (known.stream().map(node -> node.setting(name)).distinct().count() > 1) {
        String values =
            known.stream()
                .map(node ->
                    node.id() + " " + (node.setting(name).isEmpty() ? "\"\"" : node.setting(name)))
                .collect(Collectors.joining(", "));
        found.add(warning(name + " differs: " + values, driftRemedy(name, known.getFirst())));
      }
    }
    return found;
  }

  private static String driftRemedy(String name, Patient node) {
    if (!ConfiguredNode.clusterWideDirectives().contains(name)) {
      return "Put the same value in every node's configuration file, and restart the changed nodes.";
    }
    return node.setting("cluster-enabled").equals("yes")
        ? "Run CONFIG SET %s VALUE on any node port, which sets it on all nodes.".formatted(name)
        : "Run CONFIG SET %s VALUE and CONFIG REWRITE on each member.".formatted(name);
  }

  /// Of what a group has decided, or a file wants it to.
  ///
  /// @param whose names the group or the node
  static List<Finding> ofPolicy(String whose, String writePolicy, String minInSync) {
    return writePolicy.equals("primary") && minInSync.equals("2")
        ? List.of(
            warning(
                whose + " has min-in-sync 2 with write-policy primary",
                "It refuses writes without its standby, yet a failover may still lose writes: set write-policy in-sync, or min-in-sync 1."))
        : List.of();
  }

  private static void check(Patient node, List<Finding> found) {
    String id = node.id();
    found.addAll(ofPolicy(id, node.setting("write-policy"), node.setting("min-in-sync")));
    if (node.setting("tls-cluster").equals("yes")) {
      if (node.setting("tls-replication").equals("no")
          && !node.field(PeerPortChecks.PROTECTION).equals("tls")) {
        found.add(
            warning(
                id + " has tls-cluster, but still allows plain text between nodes",
                "Upgrade and start all nodes with tls-cluster yes and trusted certificates; the node's log says what is missing."));
      }
    } else if (number(node.setting("tls-port")) > 0
        && node.setting("tls-replication").equals("no")) {
      found.add(
          warning(
              id + " has tls-port without tls-replication",
              "Data that clients send over TLS is replicated in plain text: set tls-cluster yes on all nodes."));
    }
    if (number(node.setting("group-election-timeout-ms"))
        > number(node.setting("group-promise-ms"))) {
      found.add(
          warning(
              id + " has group-election-timeout-ms above group-promise-ms",
              "A failover may have to wait for an election: lower the first, or raise the second."));
    }
    if (node.setting("replica-priority").equals("0")) {
      found.add(
          warning(
              id + " has replica-priority 0",
              "Its standbys are not promoted when a primary fails: raise it, unless that is intended."));
    }
    if (node.setting("cluster-replica-no-failover").equals("yes")) {
      found.add(
          warning(
              id + " has cluster-replica-no-failover yes",
              "Its standbys are not promoted when a primary fails: set it to no, unless that is intended."));
    }
  }

  private static Finding warning(String what, String cure) {
    return Finding.warning("settings", what, cure);
  }
}
