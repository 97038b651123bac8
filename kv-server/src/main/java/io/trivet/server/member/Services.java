package io.trivet.server.member;

import io.trivet.server.acl.AccessControl;
import io.trivet.server.config.Config;
import io.trivet.server.config.ObservabilityOptions;
import io.trivet.server.dispatch.CommandRecorder;
import io.trivet.server.dispatch.UsageRecorder;
import io.trivet.server.metrics.ErrorMetrics;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.metrics.StatisticsReset;
import io.trivet.server.process.MemoryRelease;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.pubsub.PrimaryAnnouncement;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.script.Scripts;
import io.trivet.server.session.ClientLink;
import io.trivet.server.session.ClientPause;
import io.trivet.server.session.ClientRegistry;
import io.trivet.server.session.LatencyMonitor;
import io.trivet.server.session.LocalMember;
import io.trivet.server.session.Monitors;
import io.trivet.server.session.Outbox;
import io.trivet.server.session.ServerParts;
import io.trivet.server.session.Session;
import io.trivet.server.session.SlowLog;
import io.trivet.server.session.Traffic;
import io.trivet.server.view.BackupControl;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ServingState;
import io.trivet.server.view.Statistics;
import io.trivet.server.view.StopControl;
import io.trivet.storage.time.Clock;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// What the commands of a node see of it, wired together, and the regular look at its clients.
///
/// Threads: made by one thread; the parts say for themselves.
public final class Services implements AutoCloseable {
  private static final long SWEEP_MS = 1_000;

  private final Config config;
  private final Clock clock;
  private final SlowLog slowLog;
  private final LatencyMonitor latencies;
  private final Monitors monitors = new Monitors();
  private final ErrorMetrics errors = new ErrorMetrics();
  private final StatisticsReset reset = new StatisticsReset();
  private final Channels channels;
  private final Scripts scripts;
  private final ClientPause pause;
  private final CommandRecorder recorder;
  private final Traffic traffic;
  private final ClientRegistry clients;
  private final AccessControl users;
  private final Runnable review;
  private final MemoryRelease memoryRelease;
  private final Node node;
  private volatile @Nullable ServerAccess access;
  private volatile Runnable stopSweeps = () -> {};

  Services(Node node, Config config) {
    this.node = node;
    this.memoryRelease = new MemoryRelease(node.runtime()::releaseMemory);
    this.config = config;
    this.channels = node.channels();
    this.clock = node.clock();
    this.slowLog =
        new SlowLog(
            config.get(ObservabilityOptions.SLOWLOG_LOG_SLOWER_THAN),
            config.get(ObservabilityOptions.SLOWLOG_MAX_LEN));
    this.latencies = new LatencyMonitor(config.get(ObservabilityOptions.LATENCY_MONITOR_THRESHOLD));
    this.scripts = new Scripts(config, clock, node.runtime().daemons("script"));
    this.pause = new ClientPause(clock);
    this.recorder =
        new CommandRecorder(
            node.commands(), clock, slowLog, latencies, monitors, new UsageRecorder(config, clock));
    this.traffic = new Traffic(recorder::executed);
    this.clients =
        new ClientRegistry(
            traffic, monitors, new RespEncoder(), node.clientMemory(), node.lastClientId());
    this.users = node.access();
    this.review = clients::usersChanged;
    users.listen(review);
    observeOptions();
  }

  public ClientPause pause() {
    return pause;
  }

  CommandRecorder recorder() {
    return recorder;
  }

  ErrorMetrics errors() {
    return errors;
  }

  Traffic traffic() {
    return traffic;
  }

  ClientRegistry clients() {
    return clients;
  }

  /// Puts together what commands see; from now on clients may come, and are looked at each second.
  ///
  /// @param cluster as seen from the port of these clients; null without a cluster
  void begin(
      NodeFacts facts,
      NodeData data,
      BackupControl backups,
      GroupAccess group,
      @Nullable ClusterAccess cluster,
      Metrics metrics,
      Executor background,
      StopControl stops) {
    reset.add(recorder.metrics()::reset);
    reset.add(recorder.usage()::reset);
    reset.add(errors::reset);
    reset.add(traffic::reset);
    reset.add(scripts.cache()::resetEvicted);
    reset.add(data::resetCounters);
    reset.add(() -> group.joins().reset());
    ServerAccess made =
        new ServerParts(
            config,
            clock,
            facts,
            data.figures(),
            traffic,
            new Statistics(recorder.metrics(), errors, reset, recorder.usage().facts(), metrics),
            users,
            clients,
            pause,
            channels,
            scripts,
            slowLog,
            latencies,
            background,
            data.saves(),
            backups,
            stops,
            node.conversions().apply(config),
            node.upgrade(),
            group,
            cluster,
            node.runningShards(),
            data.debugging(),
            node.runtime().tier());
    stopSweeps = node.runtime().repeat("clients", SWEEP_MS, () -> sweep(made));
    access = made;
  }

  /// Whether commands may change data now. Cheap: asked for each.
  boolean mayWrite() {
    ServerAccess present = access;
    return present != null && present.group().serving() instanceof ServingState.Serving;
  }

  /// Tells clients who listen for it of changes of the primary.
  PrimaryAnnouncement announcement(String groupId) {
    return new PrimaryAnnouncement(channels, groupId);
  }

  /// This member, as its own clients see it.
  LocalMember member() {
    return clients.member(access());
  }

  /// This member, as the clients of the node port see it.
  LocalMember shareWith(Services port) {
    return clients.shareWith(port.clients, port.access(), access());
  }

  ServerAccess access() {
    return Objects.requireNonNull(access, "access");
  }

  /// The session of a client that has connected.
  Session openSession(Outbox outbox, ClientLink client) {
    return clients.open(access(), outbox, client);
  }

  @Override
  public void close() {
    clients.close();
    users.forget(review);
    stopSweeps.run();
    scripts.close();
  }

  private void sweep(ServerAccess access) {
    clients.sweep(access);
    access.backups().sweep(clients::isConnected);
    memoryRelease.look(access.storage().keyspaceBytes()); // which also notes used_memory_peak
  }

  private void observeOptions() {
    config.observe(ObservabilityOptions.SLOWLOG_LOG_SLOWER_THAN, slowLog::thresholdUs);
    config.observe(ObservabilityOptions.SLOWLOG_MAX_LEN, slowLog::maxEntries);
    config.observe(ObservabilityOptions.LATENCY_MONITOR_THRESHOLD, latencies::thresholdMs);
  }
}
