package io.trivet.server.command.server;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.command.KeyCounts;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.CompatibleVersions;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.MemoryOptions;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.PeerProtection;
import io.trivet.server.config.RedisEquivalents;
import io.trivet.server.config.TlsOptions;
import io.trivet.server.view.ClientCounts;
import io.trivet.server.view.ClientLoad;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ServerFacts;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.ShardFacts;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// The sections of INFO about the server itself, its clients, and what it holds.
final class InfoServer {
  private static final long LRU_CLOCK_SECONDS = 1L << 24;
  private static final String OS =
      String.join(
          " ",
          System.getProperty("os.name"),
          System.getProperty("os.version"),
          System.getProperty("os.arch"));

  private InfoServer() {}

  static void server(InfoText text, SessionAccess session) {
    ServerAccess server = session.server();
    ServerFacts facts = server.facts();
    Config ports = session.isOnOwnPort() ? server.config().node() : server.config();
    long nowMs = server.clock().wallMs();
    long uptimeSeconds = TimeUnit.MILLISECONDS.toSeconds(nowMs - facts.startedAtMs());
    int hz = server.config().get(MemoryOptions.HZ);
    text.section("Server");
    text.field("redis_version", CompatibleVersions.REDIS);
    text.field("trivet_version", facts.version());
    text.field("trivet_peer_versions", GroupOptions.peerVersions(server.config()).toString());
    boolean hasPassword = server.access().peerSecrets().areRequired();
    text.field(
        "trivet_peer_protection", PeerProtection.of(server.config().node(), hasPassword).label());
    text.flag("trivet_peer_secret", server.access().hasJoinSecret());
    text.field("redis_git_sha1", "00000000");
    text.zeros("redis_git_dirty");
    text.field("redis_build_id", "0000000000000000");
    text.field("redis_mode", session.redisMode());
    text.field("os", OS);
    text.field("arch_bits", 64);
    text.field("monotonic_clock", "System.nanoTime");
    text.field("multiplexing_api", facts.transport());
    text.field("java_version", System.getProperty("java.version"));
    text.field("process_id", facts.processId());
    text.field("process_supervised", facts.isSupervised() ? "systemd" : "no");
    text.field("run_id", facts.runId());
    text.field("tcp_port", NetworkOptions.mainPort(ports));
    text.field("server_time_usec", server.clock().wallUs());
    text.field("uptime_in_seconds", uptimeSeconds);
    text.field("uptime_in_days", TimeUnit.SECONDS.toDays(uptimeSeconds));
    text.field("hz", hz);
    text.field("configured_hz", hz);
    text.field("lru_clock", TimeUnit.MILLISECONDS.toSeconds(nowMs) & (LRU_CLOCK_SECONDS - 1));
    text.field("executable", System.getProperty("java.home") + "/bin/java");
    text.field("config_file", server.config().fileName());
    text.field("availability_zone", RedisEquivalents.availabilityZone(server.config()));
    text.zeros("io_threads_active");
    text.field("trivet_event_loops", facts.eventLoops());
    listeners(text, server, ports);
  }

  /// Each kind has its number, as in Redis.
  private static void listeners(InfoText text, ServerAccess server, Config ports) {
    int port = ports.get(NetworkOptions.PORT);
    if (port != 0) {
      text.field("listener0", "name=tcp," + bind(server) + "port=" + port);
    }
    String socket = ports.get(NetworkOptions.UNIX_SOCKET);
    if (!socket.isEmpty()) {
      text.field("listener1", "name=unix,bind=" + socket);
    }
    int tlsPort = ports.get(TlsOptions.TLS_PORT);
    if (tlsPort != 0) {
      text.field("listener2", "name=tls," + bind(server) + "port=" + tlsPort);
    }
  }

  private static String bind(ServerAccess server) {
    StringBuilder bind = new StringBuilder();
    for (String address : server.config().get(NetworkOptions.BIND)) {
      bind.append("bind=").append(address).append(',');
    }
    return bind.toString();
  }

  static void clients(InfoText text, SessionAccess session) {
    ServerAccess server = session.server();
    ClientCounts clients = session.clientCounts();
    text.section("Clients");
    text.field("connected_clients", clients.connected());
    text.field("cluster_connections", clients.ofNodes());
    text.field("maxclients", server.config().get(NetworkOptions.MAX_CLIENTS));
    ClientLoad load = clients.load();
    text.field("client_recent_max_input_buffer", load.recentInputBytes());
    text.field("client_recent_max_output_buffer", load.recentOutputBytes());
    text.field("blocked_clients", clients.blocked());
    text.field("tracking_clients", server.clients().tracking().clientCount());
    text.field("pubsub_clients", load.subscribers());
    text.field("watching_clients", load.watchers());
    text.field("clients_in_timeout_table", load.timedWaits());
    text.field("total_watched_keys", load.watchedKeys());
    text.field("total_blocking_keys", load.awaitedKeys());
    text.field("total_blocking_keys_on_nokey", load.consumedKeys());
  }

  static void cpu(InfoText text, ServerAccess server) {
    double system = server.facts().cpuSystemSeconds();
    double user = server.facts().cpuUserSeconds();
    text.section("CPU");
    text.field("used_cpu_sys", system, 6);
    text.field("used_cpu_user", user, 6);
    text.field("used_cpu_sys_children", 0, 6);
    text.field("used_cpu_user_children", 0, 6);
    text.field("used_cpu_sys_main_thread", system, 6);
    text.field("used_cpu_user_main_thread", user, 6);
  }

  static void modules(InfoText text, ServerAccess server) {
    text.section("Modules");
  }

  static void cluster(InfoText text, SessionAccess session) {
    ServerAccess server = session.server();
    text.section("Cluster");
    text.flag("cluster_enabled", server.cluster() != null && !session.hidesTopology());
    if (server.cluster() != null && session.hidesTopology()) {
      text.flag("trivet_cluster_hidden", true);
    }
    if (server.cluster() != null && server.config().get(TlsOptions.TLS_PORT) != 0) {
      text.field("cluster_tls_port_distance", ClusterOptions.tlsDistance(server.config()));
    }
    ClusterAccess cluster = server.cluster();
    if (cluster != null) {
      text.field("cluster_votes", String.join(",", cluster.maps().votes()));
      text.field("cluster_hears", heard(cluster.facts()));
      text.field(
          "cluster_corrupt_shards",
          cluster.maps().corruptCopies().keySet().stream()
              .map(String::valueOf)
              .collect(Collectors.joining(",")));
    }
    if (session.spansNode()) {
      KeyCounts counts = new KeyCounts();
      session.forEachMember(member -> addIfPrimary(member, counts));
      text.field("cluster_primary_keys", counts.keys());
      InfoTransactions.write(
          text, Cluster.cluster(server).runningShards().monitor(), server.clock().wallMs());
    }
  }

  private static String heard(ClusterFacts facts) {
    ClusterMap map = facts.map();
    return map == null
        ? ""
        : map.nodes().stream()
            .map(MapNode::id)
            .filter(facts::isHeard)
            .map(NodeId::text)
            .collect(Collectors.joining(","));
  }

  /// On the node port, the other nodes add their primaries afterwards (ADR 0090).
  static void keyspace(InfoText text, SessionAccess session) {
    text.section("Keyspace");
    KeyCounts counts = new KeyCounts();
    if (session.spansNode()) {
      session.forEachMember(member -> addIfPrimary(member, counts));
    } else {
      counts.add(session.server(), List.of(new SlotRange(0, SlotRange.SLOTS - 1)));
    }
    counts.fields().forEach(text::field);
  }

  /// The group's committed range outranks the map (E9).
  private static void addIfPrimary(ServerAccess member, KeyCounts counts) {
    ClusterAccess cluster = Cluster.cluster(member);
    ServingState state = member.group().serving();
    if (cluster.shard() == ClusterAccess.NO_SHARD
        || !(state instanceof ServingState.Serving || state instanceof ServingState.TooFewCopies)) {
      return;
    }
    SlotRange range = member.group().range();
    ShardFacts shard = cluster.facts().shard(cluster.shard());
    if (range != null) {
      counts.add(member, List.of(range));
    } else if (shard != null) {
      counts.add(member, shard.shard().slots());
    }
  }
}
