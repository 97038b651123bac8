package io.trivet.server.node;

import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.peer.SocketText;
import io.trivet.server.acl.AccessControl;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.CommandTable;
import io.trivet.server.command.Demands;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.DurabilityOptions;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.config.ObservabilityOptions;
import io.trivet.server.config.Option;
import io.trivet.server.config.ProcessOptions;
import io.trivet.server.config.SecurityOptions;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.execute.NativeCommands;
import io.trivet.server.member.ClientPorts;
import io.trivet.server.member.DataPath;
import io.trivet.server.member.HostedMember;
import io.trivet.server.member.LiveSettings;
import io.trivet.server.member.MemberPlan;
import io.trivet.server.member.Node;
import io.trivet.server.member.NodeMetrics;
import io.trivet.server.member.ServingPart;
import io.trivet.server.member.Settings;
import io.trivet.server.member.Shares;
import io.trivet.server.metrics.Health;
import io.trivet.server.metrics.HttpEndpoint;
import io.trivet.server.metrics.MetricSpecs;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.metrics.SiteDesk;
import io.trivet.server.net.IoTransport;
import io.trivet.server.net.ListenAddress;
import io.trivet.server.process.FatalError;
import io.trivet.server.process.Machine;
import io.trivet.server.process.Supervision;
import io.trivet.server.process.Watchdog;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.session.ClientMemory;
import io.trivet.server.thread.ThreadRoots;
import io.trivet.server.tls.ClientTls;
import io.trivet.server.view.StopControl;
import io.trivet.server.view.UpgradeGate;
import io.trivet.server.web.OwnNode;
import io.trivet.server.web.Site;
import io.trivet.storage.member.UnfinishedRestore;
import io.trivet.storage.member.VolatileClones;
import io.trivet.storage.tier.Tier;
import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SystemClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.Security;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One node: what the process has once, and its member, wired together.
///
/// A start opens one part after the other; if one is not to be had, all before it are closed.
///
/// Threads: started and stopped by any thread, once each.
public final class Server {

  private static final Logger LOG = LoggerFactory.getLogger(Server.class);

  /// Makes all threads of a node.
  public static final ThreadRoots THREADS = new ThreadRoots((_, thrown) -> FatalError.halt(thrown));

  /// For which the address of a name is kept, and that there is none.
  private static final String NAME_SECONDS = "1";

  /// For which the last good address of a name is used while lookups fail: a year.
  private static final String STALE_NAME_SECONDS = "31536000";

  private final Config config;
  private final @Nullable Function<OwnNode, Site> console;
  private final Clock clock = new SystemClock();
  private final Metrics metrics = new Metrics();
  private final Health health = new Health();
  private final AtomicBoolean isStopping = new AtomicBoolean();
  private final CompletableFuture<Boolean> hurried = new CompletableFuture<>();
  private final CountDownLatch stopped = new CountDownLatch(1);

  /// Completes when [#serving] is set or the start has failed. A part that asks for a stop while it
  /// is being opened would otherwise be left running without its event loops.
  private final CompletableFuture<Boolean> assembled = new CompletableFuture<>();

  private final Supervision supervision;

  private volatile boolean isFailed;
  private volatile boolean isStoppedWell;

  private @Nullable HttpEndpoint http;
  private @Nullable ClientTls consoleTls;
  private @Nullable ClientPorts ports;
  private @Nullable Peering peering;
  private @Nullable EventLoopGroup loops;
  private @Nullable Tier tier;
  private @Nullable ServingPart serving;
  private boolean isWatched;

  private Server(Config config, @Nullable Function<OwnNode, Site> console) {
    this.console = console;
    this.config = config;
    this.supervision = Supervision.of(config);
  }

  /// Recovers the data and listens.
  ///
  /// @throws IOException if the data or an address is not to be had; the message says what to
  ///   change
  public static Server start(Config config) throws IOException {
    return start(config, null);
  }

  /// The same with a console.
  ///
  /// @param console makes it when it is first asked for
  public static Server start(Config config, @Nullable Function<OwnNode, Site> console)
      throws IOException {
    lookUpNamesAnew();
    config.warnings().forEach(warning -> LOG.warn("configuration {}", warning));
    Server server = new Server(config, console);
    boolean isStarted = false;
    try {
      server.open();
      isStarted = true;
      return server;
    } finally {
      if (!isStarted) {
        server.assembled.complete(false);
        server.stop(false, true);
      }
    }
  }

  /// A machine or container may come back under another address, which the JVM would take half a
  /// minute to see; and a DNS outage must not make a known address unknown. The JVM goes by this
  /// from the first name on that it looks up.
  private static void lookUpNamesAnew() {
    Security.setProperty("networkaddress.cache.ttl", NAME_SECONDS);
    Security.setProperty("networkaddress.cache.negative.ttl", NAME_SECONDS);
    Security.setProperty("networkaddress.cache.stale.ttl", STALE_NAME_SECONDS);
  }

  private void open() throws IOException {
    supervision.starting();
    UnfinishedRestore.requireNoneIn(config.get(DurabilityOptions.DIR));
    LiveSettings.fitMaxClients(config);
    CommandTable commands = commands();
    AccessControl access =
        AccessControl.open(config, Demands.catalog(AllCommands.declared()), clock);
    IoTransport transport = Settings.transport(config);
    ClientPorts doors = ClientPorts.of(config, metrics, clock);
    ports = doors;
    serveMetrics(desk(access));
    EventLoopGroup shared = transport.eventLoops(Settings.eventLoops(config), THREADS);
    loops = shared;
    tier = NodeTier.start(config, clock, THREADS.daemons("tier"));
    if (tier != null) {
      NodeTier.bind(metrics, tier);
    }
    VolatileClones clones = new VolatileClones();
    UpgradeGate upgrade = new UpgradeGate(config, clock::monotonicNs);
    Node node =
        new Node(
            clock,
            new SystemRuntime(THREADS, clock, clones, tier),
            commands,
            access,
            metrics,
            transport,
            doors,
            shared,
            new Channels(),
            new ClientMemory(Machine.clientBytes()),
            new AtomicLong(),
            new RunningShards(),
            null,
            new Shares(config),
            member -> new Conversions(member, access, upgrade),
            upgrade,
            new Stops(),
            cause -> startThread("shutdown", () -> fail(cause)));
    if (config.get(ClusterOptions.CLUSTER_ENABLED)) {
      serving = ClusterNode.open(node, config, health, clones);
      assembled.complete(true);
    } else {
      serveAlone(node);
    }
    supervision.serving();
    beginWatch();
  }

  private void beginWatch() {
    if (!isWatched && Supervision.tellsSystemd(config)) {
      isWatched = true;
      var watchdog = new Watchdog(dataPath(), supervision);
      THREADS.daemons("watchdog").newThread(() -> watch(watchdog)).start();
    }
  }

  private void watch(Watchdog watchdog) {
    try {
      long waitMs = 0;
      while (!stopped.await(waitMs, TimeUnit.MILLISECONDS) && !isStopping.get()) {
        waitMs = watchdog.look(clock.monotonicNs());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RejectedExecutionException stopping) {
      ThreadRoots.tell(stopping);
    }
  }

  /// What the watchdog sees.
  DataPath dataPath() {
    return new DataPath(Objects.requireNonNull(loops, "loops"), serving());
  }

  /// Serves as a single node, or as the member of the group that the configuration names.
  private void serveAlone(Node node) throws IOException {
    ConversionStart.ofStandaloneNode(config);
    GroupSettings group = GroupSettings.of(config);
    if (group != null) {
      NodeAddress address = group.self().peer();
      peering =
          Peering.open(
              config,
              node,
              Membership.ofGroup(group, config.get(DurabilityOptions.DIR)),
              group.self(),
              group.members(),
              1,
              List.of(new InetSocketAddress(address.host(), address.port())));
      peering.followGroup(node.upgrade());
    }
    Peering open = peering;
    HostedMember only =
        new HostedMember(
            open == null ? node : node.with(open.tls()),
            MemberPlan.alone(config, node.ports(), this::awaitsGroup),
            open == null ? null : open.side());
    only.bind(health);
    serving = only;
    assembled.complete(true);
    only.start();
  }

  /// Without a vote the member opens no port before the others run, and whoever starts them is not
  /// to wait for that.
  private void awaitsGroup() throws IOException {
    Settings.requireFreePort(config);
    beginWatch();
  }

  /// The addresses on which clients are served.
  public List<InetSocketAddress> addresses() {
    ServingPart open = serving;
    return open == null ? List.of() : open.addresses();
  }

  /// The addresses of /metrics, /live and /ready.
  List<InetSocketAddress> metricsAddresses() {
    HttpEndpoint open = http;
    return open == null ? List.of() : open.addresses();
  }

  /// What serves clients.
  ServingPart serving() {
    return Objects.requireNonNull(serving, "serving");
  }

  /// What `/metrics` shows.
  Metrics metrics() {
    return metrics;
  }

  /// Stops gracefully: its roles given up, no new requests, everything on disk, a clean mark.
  /// Returns when it is done.
  public void stop() {
    stop(true, false);
  }

  /// Stops as `shutdown-on-sigint` or `shutdown-on-sigterm` says. Returns when it is done.
  public void stop(Option<String> signalOptions) {
    List<String> words = List.of(config.get(signalOptions).split(" ", -1));
    stop(
        words.contains("save") || !words.contains("nosave"),
        words.contains("now") && !words.contains("failover"));
  }

  private void stop(boolean withCheckpoint, boolean isNow) {
    if (isNow) {
      hurried.complete(true);
    }
    Object _ = assembled.join();
    if (!isStopping.compareAndSet(false, true)) {
      return;
    }
    LOG.info("stopping");
    health.addReady("node", () -> HostedMember.STOPPING);
    supervision.stopping();
    try {
      drain();
      closeParts(withCheckpoint);
      isStoppedWell = !isFailed;
      LOG.info("stopped");
    } catch (IOException e) {
      LOG.error("stop failed", e);
    } finally {
      supervision.stopped();
      stopped.countDown();
    }
  }

  /// Lets other nodes take over while this one still serves; for `shutdown-timeout` at most.
  private void drain() {
    int seconds = config.get(ProcessOptions.SHUTDOWN_TIMEOUT);
    if (serving == null || seconds == 0 || hurried.isDone()) {
      return;
    }
    try {
      CompletableFuture<?> drained = serving.drain(TimeUnit.SECONDS.toMillis(seconds));
      Object _ = CompletableFuture.anyOf(drained, hurried).get(seconds, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      LOG.warn(
          "not all roles were given up within shutdown-timeout seconds={}; stopping anyway, and"
              + " the other nodes will fail over as after a crash",
          seconds);
    } catch (ExecutionException e) {
      LOG.warn("roles were not given up; stopping anyway", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Clients go first, and the event loops, which the group still needs, before the data.
  private void closeParts(boolean withCheckpoint) throws IOException {
    if (serving != null) {
      serving.leave();
    }
    if (tier != null) {
      tier.close();
    }
    if (peering != null) {
      peering.close();
    }
    if (loops != null) {
      loops.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }
    if (ports != null) {
      ports.close();
    }
    if (http != null) {
      http.close();
    }
    if (consoleTls != null) {
      consoleTls.close();
    }
    metrics.close();
    if (serving != null) {
      serving.close(withCheckpoint);
    }
  }

  /// Stops because it cannot go on, as when a member could not begin anew.
  private void fail(Throwable cause) {
    LOG.error("stopping after a fatal error reason={}", cause.getMessage(), cause);
    isFailed = true;
    stop(false, true);
  }

  /// Waits until the node has stopped.
  public void awaitStop() {
    try {
      stopped.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Whether it has stopped, with all that was asked of the stop.
  public boolean isStoppedWell() {
    return isStoppedWell;
  }

  /// Whether its cluster has removed it, which stops it.
  public boolean isRemoved() {
    return serving instanceof ClusterNode cluster && cluster.isRemoved();
  }

  private CommandTable commands() throws IOException {
    List<CommandSpec> declared = NativeCommands.bind(AllCommands.declared());
    try {
      return CommandTable.of(declared, config.get(SecurityOptions.RENAME_COMMAND));
    } catch (IllegalArgumentException e) {
      throw new IOException("rename-command: " + e.getMessage(), e);
    }
  }

  private @Nullable SiteDesk desk(AccessControl access) {
    Function<OwnNode, Site> maker = console;
    return maker == null || !config.get(ObservabilityOptions.CONSOLE_ENABLED)
        ? null
        : new SiteDesk(() -> maker.apply(new SiteNode(config, access)), THREADS.daemons("console"));
  }

  private void serveMetrics(@Nullable SiteDesk desk) throws IOException {
    NodeMetrics.bindProcess(metrics);
    metrics.bind(MetricSpecs.READY, () -> health.ready().isWell() ? 1 : 0);
    int port = ObservabilityOptions.metricsPort(config);
    if (port == 0) {
      return;
    }
    List<InetSocketAddress> addresses =
        Settings.addresses(config.get(ObservabilityOptions.METRICS_BIND), port, "metrics-bind")
            .stream()
            .map(ListenAddress::address)
            .toList();
    consoleTls = ClientTls.ofConsole(config, clock);
    Consumer<Channel> tls = consoleTls == null ? null : consoleTls::offering;
    try {
      http = HttpEndpoint.start(addresses, metrics, health, desk, tls, THREADS.daemons("metrics"));
    } catch (IOException e) {
      Settings.requireFreePort(config); // a second server is told of the port that it knows
      throw new IOException(
          e.getMessage() + "; if no other server runs here, change metrics-port or metrics-bind",
          e);
    }
    LOG.info(
        "listening addresses={} protocol={} paths=/metrics,/live,/ready{}",
        addresses.stream().map(SocketText::of).toList(),
        tls == null ? "http" : "http,https",
        desk == null ? "" : "," + Site.PATH);
  }

  /// Starts a thread of the node.
  static Thread startThread(String name, Runnable work) {
    Thread thread = THREADS.newThread(work);
    thread.setName(name);
    thread.start();
    return thread;
  }

  /// The stop as SHUTDOWN asks for it.
  private final class Stops implements StopControl {
    @Override
    public void stop(boolean saves, boolean isNow) {
      var _ = startThread("shutdown", () -> Server.this.stop(saves, isNow));
    }

    @Override
    public String risk(boolean drains) {
      ServingPart open = serving;
      return open == null ? "" : open.stopRisk(drains);
    }

    @Override
    public boolean isStopping() {
      return isStopping.get();
    }
  }
}
