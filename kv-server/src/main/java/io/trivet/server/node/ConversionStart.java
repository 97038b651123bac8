package io.trivet.server.node;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.failover.GroupNode;
import io.trivet.server.failover.QuorumMember;
import io.trivet.server.member.DataFiles;
import io.trivet.server.member.Settings;
import io.trivet.server.tls.SocketTls;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.member.DataDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a start does about a conversion into a cluster, before it opens any data (ADR 0073).
final class ConversionStart {
  private static final Logger LOG = LoggerFactory.getLogger(ConversionStart.class);

  private ConversionStart() {}

  /// For a start without `cluster-enabled yes`. A prepared node runs as before.
  ///
  /// @throws IOException if the directory is converted, or a prepared member has lost its group
  static void ofStandaloneNode(Config config) throws IOException {
    Path directory = config.get(DurabilityOptions.DIR);
    CancelledConversion.finish(config);
    ClusterNode.requireNoNode(directory);
    if (!Files.exists(directory.resolve(DirectoryConversion.MARKER))) {
      return;
    }
    ClusterMap map = new ConversionLayout(directory).conversion().prepared();
    if (map == null) {
      return;
    }
    if (ConvertedFrom.groupIdentity(map) != null
        && config.get(GroupOptions.GROUP_MEMBER).isEmpty()) {
      throw new IOException(
          ("dir: %s is prepared to become a cluster node, and the configuration has neither"
                  + " cluster-enabled yes nor group-member lines. Add cluster-enabled yes")
              .formatted(directory.toAbsolutePath()));
    }
    LOG.warn(
        "a conversion into a cluster is prepared, but the configuration lacks cluster-enabled yes,"
            + " so this node runs as before. Add it and restart, or run kv cluster create --from"
            + " ADDRESS --cancel cluster={}",
        map.clusterId());
  }

  /// For a start with `cluster-enabled yes`: converts the directory if that is due.
  ///
  /// @throws IOException if it has data and is not prepared, or the configuration does not fit
  static void ofClusterNode(Config config) throws IOException {
    Path directory = config.get(DurabilityOptions.DIR);
    if (!Files.isDirectory(directory)) {
      return;
    }
    CancelledConversion.finish(config);
    ConversionLayout layout = new ConversionLayout(directory);
    DirectoryConversion conversion = layout.conversion();
    ClusterMap map = conversion.pending();
    if (map == null) {
      requireNoStandaloneData(directory);
      return;
    }
    try (Disk.DirectoryLock _ = RealDisk.at(directory).lock()) {
      if (!NodeMap.isIn(directory)) {
        requireConvertible(config, layout, map);
      }
      conversion.finish(map);
    }
    LOG.info("converted the data directory cluster={} dir={}", map.clusterId(), layout.shard());
  }

  private static void requireNoStandaloneData(Path directory) throws IOException {
    boolean hasKeys = new DataFiles(directory).areThere();
    if (!NodeMap.isIn(directory)
        && (hasKeys || Files.isDirectory(directory.resolve(QuorumMember.DIRECTORY)))) {
      throw new IOException(
          ("dir: %s has the %s of a node without cluster-enabled yes, and no conversion is"
                  + " prepared. Start the node as before and run kv cluster create --from, or give"
                  + " it a dir of its own")
              .formatted(directory.toAbsolutePath(), hasKeys ? "keys" : "vote"));
    }
  }

  /// Finds what would stop the node afterwards while the operator can still go back.
  private static void requireConvertible(Config config, ConversionLayout layout, ClusterMap map)
      throws IOException {
    try {
      MapNode self = self(config, map);
      Settings.requireFreePort(config); // a voter that still runs does not hold the lock
      Conversions.requireRoom(config, layout);
      requirePeerAddress(config, self.peer(), ConvertedFrom.groupIdentity(map) != null);
      SocketTls.requireOwn(config, self.id(), self.peer().host());
    } catch (IOException e) {
      throw new IOException(
          e.getMessage() + ". The directory is not converted yet, and nothing was changed", e);
    }
  }

  private static MapNode self(Config config, ClusterMap map) throws IOException {
    NodeId id = new NodeId(config.get(GroupOptions.NODE_ID));
    List<NodeId> sources = ConvertedFrom.sources(map);
    if (!sources.contains(id)) {
      throw new IOException(
          "node-id: the conversion was prepared for %s, and not for %s: correct node-id"
              .formatted(String.join(", ", sources.stream().map(NodeId::text).toList()), id));
    }
    return Objects.requireNonNull(map.node(id));
  }

  private static void requirePeerAddress(Config config, NodeAddress peer, boolean isOfGroup)
      throws IOException {
    int announced = config.get(ClusterOptions.CLUSTER_ANNOUNCE_BUS_PORT);
    int named = announced == 0 ? config.get(ClusterOptions.CLUSTER_PORT) : announced;
    if (named != 0 && named != peer.port()) {
      throw new IOException(
          "cluster-port: the other nodes expect this one at %s, and not at port %d: correct it"
              .formatted(peer, named));
    }
    if (isOfGroup && !Conversions.isBound(config, peer)) {
      throw new IOException(
          "bind: the other members expect this one at %s: add %s to bind"
              .formatted(peer, peer.host()));
    }
    Conversions.requireFree(
        config, announced == 0 ? peer.port() : ClusterOptions.peerPort(config), "peer");
  }

  /// Keeps an empty copy of the converted shard from bootstrapping it, even on a node that has the
  /// converted node's name and the wrong `dir`. To be called before the members start.
  static void awaitData(Config config, ClusterMap map, NodeId self) throws IOException {
    Path directory = new ConversionLayout(config.get(DurabilityOptions.DIR)).shard();
    MapShard shard = map.shard(ConvertedFrom.SHARD);
    if (shard != null
        && ConvertedFrom.isUnfinished(map)
        && shard.isCopy(self)
        && !new DataFiles(directory).areThere()
        && !GroupNode.awaitsData(directory)) {
      DataDirectory.prepare(directory);
      GroupNode.awaitData(directory);
    }
  }
}
