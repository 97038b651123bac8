package io.trivet.server.command.server;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.server.acl.PeerPasswords;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.config.MemoryOptions;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.PeerProtection;
import io.trivet.server.config.TlsOptions;
import io.trivet.server.view.ClientLoad;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ServerFacts;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.StorageFacts;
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
    text.field("redis_version", ServerFacts.REDIS_VERSION);
    text.field("trivet_version", facts.version());
    text.field("trivet_peer_versions", GroupOptions.peerVersions(server.config()).toString());
    boolean hasPassword = PeerPasswords.of(server.access().all()).areRequired();
    text.field(
        "trivet_peer_protection", PeerProtection.of(server.config().node(), hasPassword).label());
    text.field("redis_git_sha1", "00000000");
    text.zeros("redis_git_dirty");
    text.field("redis_build_id", "0000000000000000");
    text.field("redis_mode", server.redisMode());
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

  static void clients(InfoText text, ServerAccess server) {
    text.section("Clients");
    text.field("connected_clients", server.clients().count());
    text.field("cluster_connections", server.clients().nodeCount());
    text.field("maxclients", server.config().get(NetworkOptions.MAX_CLIENTS));
    ClientLoad load = server.clients().load();
    text.field("client_recent_max_input_buffer", load.recentInputBytes());
    text.field("client_recent_max_output_buffer", load.recentOutputBytes());
    text.field("blocked_clients", server.clients().blockedCount());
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

  static void cluster(InfoText text, ServerAccess server) {
    text.section("Cluster");
    text.field("cluster_enabled", server.cluster() == null ? 0 : 1);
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

  static void keyspace(InfoText text, ServerAccess server) {
    StorageFacts storage = server.storage();
    text.section("Keyspace");
    for (int database = 0; database < storage.databases(); database++) {
      long keys = storage.keys(database);
      if (keys > 0) {
        text.field("db" + database, "keys=" + keys + expiries(server, database));
      }
    }
  }

  /// Parsers that were written for Redis 7.2 count the parts: only who uses the expiry of fields,
  /// which came with 7.4, gets the part that came with it.
  private static String expiries(ServerAccess server, int database) {
    StorageFacts storage = server.storage();
    long averageMs = storage.averageTtlMs(database, server.clock().wallMs());
    long hashes = storage.timedHashes(database);
    return ",expires="
        + storage.expiringKeys(database)
        + ",avg_ttl="
        + averageMs
        + (hashes == 0 ? "" : ",subexpiry=" + hashes);
  }
}
