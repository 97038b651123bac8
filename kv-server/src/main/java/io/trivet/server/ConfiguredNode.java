package io.trivet.server;

import io.trivet.raft.PeerVersions;
import io.trivet.server.config.ClusterWideOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.Options;
import io.trivet.server.config.PeerProtection;
import io.trivet.server.config.SecurityOptions;
import io.trivet.server.process.Machine;
import io.trivet.server.tls.CertificateEnd;
import io.trivet.server.tls.TlsEnforcement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// What a node's configuration comes to on this machine, for a tool that examines it. No node is
/// started, and nothing is written.
///
/// @param settings the value of each directive, as CONFIG GET shows it to a stranger
/// @param warnings what a start would say of it
/// @param peerProtection as INFO would name it, if users in a file or in `user` lines have
///   passwords
/// @param memberHosts of the members of its group; none without one
/// @param certificateEndMs when the first of its certificates ends; 0 if it uses none
/// @param tlsProblem why its files for TLS do not do; empty if they do
/// @param machineBytes the memory that it may have
public record ConfiguredNode(
    Path dir,
    Map<String, String> settings,
    List<String> warnings,
    PeerVersions peerVersions,
    String peerProtection,
    List<String> memberHosts,
    long certificateEndMs,
    String tlsProblem,
    long machineBytes) {

  /// Reads it as `kv server FILE ARGUMENTS` would.
  ///
  /// @throws IOException if the node would not start with it, with a line for each reason
  public static ConfiguredNode read(Path file, List<String> arguments) throws IOException {
    Config config;
    try {
      config = ConfigLoader.load(file, arguments);
    } catch (ConfigException e) {
      throw new IOException(e.getMessage(), e);
    }
    config.setTlsClusterEnforced(TlsEnforcement.isRecorded(config));
    long endMs = 0;
    String tlsProblem = "";
    try {
      endMs = CertificateEnd.of(config);
    } catch (IOException e) {
      tlsProblem = String.valueOf(e.getMessage());
    }
    boolean hasPassword =
        !config.get(SecurityOptions.REQUIREPASS).isEmpty()
            || !config.get(SecurityOptions.PEER_SECRET_FILE).isEmpty()
            || !config.get(SecurityOptions.ACLFILE).isEmpty()
            || !config.get(SecurityOptions.USER).isEmpty();
    return new ConfiguredNode(
        config.get(DurabilityOptions.DIR),
        config.show(List.of("*"), ConfigAccess.REMOTE),
        config.warnings().stream().filter(warning -> !Options.isHarmless(warning)).toList(),
        GroupOptions.peerVersions(config),
        PeerProtection.of(config, hasPassword).label(),
        config.get(GroupOptions.GROUP_MEMBER).stream().map(member -> member.peer().host()).toList(),
        endMs,
        tlsProblem,
        Machine.memoryBytes());
  }

  /// The directives that should have one value on all nodes of a cluster.
  public static List<String> clusterWideDirectives() {
    return ClusterWideOptions.names();
  }
}
