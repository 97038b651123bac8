package io.trivet.server.config;

import io.trivet.raft.PeerVersions;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// What keeps strangers off a node's peer port, as INFO and `kv doctor` report it.
public enum PeerProtection {
  /// Peers show certificates.
  TLS,
  /// Peers authenticate, once the cluster or group has agreed on peer version 3.
  PASSWORD,
  /// Clients need a password, but max-peer-version keeps peers from authenticating.
  HELD_BACK,
  /// There is no password, and no other machine reaches the port; or there is no peer port.
  LOCAL,
  /// Whoever reaches the port is trusted.
  NONE;

  private static final Pattern LOOPBACK = Pattern.compile("-?(localhost|127\\..*|::1)");

  /// That of a node with this configuration.
  ///
  /// @param hasPassword whether its users make peers authenticate
  public static PeerProtection of(Config config, boolean hasPassword) {
    List<String> hosts = peerHosts(config);
    if (hosts.isEmpty()) {
      return LOCAL;
    }
    if (config.get(TlsOptions.TLS_REPLICATION) || config.isTlsClusterEnforced()) {
      return TLS;
    }
    if (hasPassword) {
      return GroupOptions.peerVersions(config).has(PeerVersions.WITH_RECOVERY)
          ? PASSWORD
          : HELD_BACK;
    }
    return hosts.stream().allMatch(LOOPBACK.asMatchPredicate()) ? LOCAL : NONE;
  }

  /// Whether the node has peers and is configured to use TLS with them, enforced yet or not.
  public static boolean wantsTls(Config config) {
    return hasPeers(config)
        && (config.get(TlsOptions.TLS_REPLICATION) || config.get(TlsOptions.TLS_CLUSTER));
  }

  /// Whether the node has a peer port.
  public static boolean hasPeers(Config config) {
    return !peerHosts(config).isEmpty();
  }

  private static List<String> peerHosts(Config config) {
    if (config.get(ClusterOptions.CLUSTER_ENABLED)) {
      return config.get(NetworkOptions.BIND);
    }
    GroupSettings group = GroupSettings.of(config);
    return group == null ? List.of() : List.of(group.self().peer().host());
  }

  /// The value of `trivet_peer_protection` in INFO.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
