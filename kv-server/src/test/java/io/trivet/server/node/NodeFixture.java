package io.trivet.server.node;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.trivet.raft.SlotRange;
import io.trivet.server.acl.AccessControl;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.CommandTable;
import io.trivet.server.command.Demands;
import io.trivet.server.command.KeyspaceText;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.LocalCommit;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.commit.ReplyGate;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.ObservabilityOptions;
import io.trivet.server.crossshard.branch.KeyspaceBranches;
import io.trivet.server.crossshard.call.CrossShardHome;
import io.trivet.server.crossshard.host.FrameRunner;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.ShardBranches;
import io.trivet.server.dispatch.CommandRecorder;
import io.trivet.server.dispatch.Dispatcher;
import io.trivet.server.dispatch.UsageRecorder;
import io.trivet.server.execute.ColdLoadQueue;
import io.trivet.server.execute.ColdLoader;
import io.trivet.server.execute.ExecutionServices;
import io.trivet.server.execute.LogRoom;
import io.trivet.server.execute.MemoryRoom;
import io.trivet.server.execute.WorkerPool;
import io.trivet.server.member.KeyListeners;
import io.trivet.server.metrics.ErrorMetrics;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.metrics.StatisticsReset;
import io.trivet.server.net.ConnectionLimits;
import io.trivet.server.net.DescriptorPool;
import io.trivet.server.net.IoTransport;
import io.trivet.server.net.Listener;
import io.trivet.server.pubsub.Channels;
import io.trivet.server.resp.RequestLimits;
import io.trivet.server.resp.RespEncoder;
import io.trivet.server.script.Scripts;
import io.trivet.server.session.BlockedCalls;
import io.trivet.server.session.ClientMemory;
import io.trivet.server.session.ClientPause;
import io.trivet.server.session.ClientRegistry;
import io.trivet.server.session.Entrance;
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
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.Statistics;
import io.trivet.server.view.UpgradeGate;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.keyspace.CollectionLimit;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.log.SyncPolicy;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.memory.PinnedData;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.reservation.Reservations;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.StagedValues;
import io.trivet.storage.upkeep.StagingSweep;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// One node in memory: commands as clients meet them, from the request to the bytes of the reply.
public final class NodeFixture implements AutoCloseable {
  /// Every collection gets tiny pages.
  public static final EncodingLimits PAGED =
      new EncodingLimits(0, 0, 1, 0, 0, 0, 0, 0, 3000, 100, 4096).with(0, new PageLimits(16, 3));

  /// Those of the JVM alone; one for all tests, for it listens to the collector.
  private static final Metrics METRICS = new Metrics();

  private static final int EPOCH = 1;
  private static final int DATABASES = 16;

  /// What the buffers of all clients may take.
  private static final long CLIENT_BYTES = 64 << 20;

  private static final long START_MS = 1_700_000_000_000L;

  private final SettableClock clock;
  private final SteppedLoop loop;
  private final Config config;
  private final GroupLog log;
  private final Keyspace keyspace = new Keyspace(DATABASES, 1);
  private final FakeColdStore disk = new FakeColdStore(keyspace);
  private final CommitWatermark watermark;
  private final ReplyGate gate;
  private final ClientRegistry clients;
  private final WorkerPool workers;
  private final ExecutionServices shared;
  private final RequestBudget requestBudget = new RequestBudget(RequestBudget.NODE_BYTES);
  private final CrossShardHome home = new CrossShardHome(new RequestMemory(requestBudget));
  private final Dispatcher dispatcher;
  private final ServerAccess access;
  private final KeyListeners keyListeners;
  private final FakeSaves saves;
  private final FakeGroup group;
  private int nextPort = 50_000;
  private boolean isLogHeld;
  private volatile boolean isDiskShort;
  private volatile boolean isReserveHalfUsed;
  private volatile boolean isDiskExhausted;
  private final AtomicLong spareDisk = new AtomicLong(Long.MAX_VALUE);
  private volatile boolean mayWrite = true;
  private volatile boolean mayAnswer = true;
  private volatile long roomBytes = Long.MAX_VALUE;
  private volatile long mostRoomBytes;
  private volatile LongConsumer onMemoryWait = _ -> {};
  private volatile boolean hasPinnedWhileWaiting;
  private volatile CompletableFuture<?> memoryWaitEnd = CompletableFuture.completedFuture(null);
  private final AtomicLong lastClientId;
  private volatile long mostClients = 1_000;
  private volatile Session lastAccepted;
  private volatile RequestLimits requestLimits = RequestLimits.DEFAULT;
  private volatile long inputBytes = Integer.MAX_VALUE;
  private final AtomicBoolean isMemoryFull = new AtomicBoolean();
  private volatile boolean hasCollectionRoom = true;

  /// A node that serves `commands`, with these directives, or with those of one file `NAME.conf`.
  public NodeFixture(List<CommandSpec> commands, String... directives) {
    this(commands, null, new SettableClock(START_MS), directives);
  }

  /// A node of a cluster, as its clients see it; with null, one without.
  public NodeFixture(
      List<CommandSpec> commands,
      @Nullable ClusterAccess cluster,
      SettableClock clock,
      String... directives) {
    this(commands, cluster, clock, new ClientMemory(CLIENT_BYTES), directives);
  }

  /// One of several members, whose clients share their memory.
  public NodeFixture(
      List<CommandSpec> commands,
      @Nullable ClusterAccess cluster,
      SettableClock clock,
      ClientMemory clientMemory,
      String... directives) {
    this(commands, cluster, clock, clientMemory, (ServerAccess) null, new AtomicLong(), directives);
  }

  /// Another member of the same node, with the same users and channels.
  public NodeFixture sibling(ClusterAccess cluster) {
    return new NodeFixture(
        AllCommands.declared(),
        cluster,
        new SettableClock(),
        new ClientMemory(CLIENT_BYTES),
        access,
        lastClientId,
        new String[0]);
  }

  private NodeFixture(
      List<CommandSpec> commands,
      @Nullable ClusterAccess cluster,
      SettableClock clock,
      ClientMemory clientMemory,
      @Nullable ServerAccess sibling,
      AtomicLong lastClientId,
      String[] directives) {
    this.lastClientId = lastClientId;
    this.clock = clock;
    loop = new SteppedLoop(clock);
    config = config(directives);
    group = new FakeGroup(config);
    watermark = new CommitWatermark(0, new Permit());
    log = openLog(watermark);
    keyspace.epoch(EPOCH);
    keyspace.room((bytes, isCollection) -> bytes <= roomBytes);
    gate = new ReplyGate(loop, watermark);
    saves = new FakeSaves(log);
    CommandTable table = CommandTable.of(commands);
    Monitors monitors = new Monitors();
    SlowLog slowLog = slowLog(config);
    LatencyMonitor latencies = new LatencyMonitor(0);
    observe(slowLog, latencies);
    CommandRecorder recorder =
        new CommandRecorder(
            table, clock, slowLog, latencies, monitors, new UsageRecorder(config, clock));
    Traffic traffic = new Traffic(recorder::executed);
    ErrorMetrics errors = new ErrorMetrics();
    ClientPause pause = new ClientPause(clock);
    clients = new ClientRegistry(traffic, monitors, new RespEncoder(), clientMemory, lastClientId);
    workers = new WorkerPool(1, Thread::new, () -> new OwnedTxn(keyspace, log.appender()));
    AccessControl users = users(commands, sibling);
    access =
        new ServerParts(
            config,
            clock,
            new FakeFacts(clock.wallMs()),
            new FakeStorage(keyspace, log, watermark, isMemoryFull),
            traffic,
            statistics(recorder, errors, traffic),
            users,
            clients,
            pause,
            sibling == null ? new Channels() : sibling.channels(),
            new Scripts(config, clock, Server.THREADS.daemons("script")),
            slowLog,
            latencies,
            loop,
            saves,
            BackupControl.ABSENT,
            new FakeStops(),
            NodeParts.conversions(config, users),
            new UpgradeGate(config, clock::monotonicNs),
            group,
            cluster,
            new RunningShards(),
            new FakeDebug(clock),
            null);
    shared = shared(table, pause, recorder);
    dispatcher = new Dispatcher(shared, home, new OwnedTxn(keyspace, log.appender()));
    keyListeners = new KeyListeners(access.channels(), cluster, loop, watermark, () -> mayWrite);
    keyListeners.attach(keyspace, clients.tracking(), config);
  }

  private ExecutionServices shared(
      CommandTable table, ClientPause pause, CommandRecorder recorder) {
    return new ExecutionServices(
        table,
        new BlockedCalls(),
        workers,
        new ColdLoadQueue(disk, requestBudget),
        new LogRoom(
            log::hasRoom,
            () -> isDiskShort,
            () -> isReserveHalfUsed,
            () -> isDiskExhausted,
            bytes -> spareDisk.addAndGet(-bytes) >= 0),
        memoryRoom(),
        requestBudget,
        pause,
        recorder,
        log::appendedSequence,
        () -> mayWrite,
        clock);
  }

  /// The member is primary no more.
  public void endTenure() {
    keyListeners.endTenure();
  }

  private AccessControl users(List<CommandSpec> commands, @Nullable ServerAccess sibling) {
    try {
      AccessControl users =
          sibling != null
              ? sibling.access()
              : AccessControl.open(config, Demands.catalog(commands), clock);
      users.listen(clients::usersChanged);
      return users;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void observe(SlowLog slowLog, LatencyMonitor latencies) {
    config.observe(ObservabilityOptions.SLOWLOG_LOG_SLOWER_THAN, slowLog::thresholdUs);
    config.observe(ObservabilityOptions.SLOWLOG_MAX_LEN, slowLog::maxEntries);
    config.observe(ObservabilityOptions.LATENCY_MONITOR_THRESHOLD, latencies::thresholdMs);
  }

  private Statistics statistics(CommandRecorder recorder, ErrorMetrics errors, Traffic traffic) {
    StatisticsReset reset = new StatisticsReset();
    reset.add(recorder.metrics()::reset);
    reset.add(recorder.usage()::reset);
    reset.add(errors::reset);
    reset.add(traffic::reset);
    reset.add(keyspace::resetCounters);
    return new Statistics(recorder.metrics(), errors, reset, recorder.usage().facts(), METRICS);
  }

  private static SlowLog slowLog(Config config) {
    return new SlowLog(
        config.get(ObservabilityOptions.SLOWLOG_LOG_SLOWER_THAN),
        config.get(ObservabilityOptions.SLOWLOG_MAX_LEN));
  }

  private static GroupLog openLog(CommitWatermark watermark) {
    try {
      GroupLog opened =
          GroupLog.open(
              new SimDisk(new SplittableRandom(1)),
              LogOptions.defaults().withRingBytes(1 << 20).withSegmentBytes(1 << 20),
              0,
              (sequence, epoch, wallTimeMs, address, bytes) -> {},
              new LocalCommit(watermark, () -> SyncPolicy.NO));
      opened.openEpoch(EPOCH);
      return opened;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Config config(String... directives) {
    try {
      boolean isFile = directives.length == 1 && directives[0].endsWith(".conf");
      return isFile
          ? ConfigLoader.load(Path.of(directives[0]), List.of())
          : ConfigLoader.load(null, List.of(directives));
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e);
    }
  }

  /// A client that has connected.
  public NodeClient connect() {
    return connect(Entrance.MEMBER);
  }

  /// A client that has come through some door.
  public NodeClient connect(Entrance entrance) {
    return new NodeClient(this, nextPort++, entrance);
  }

  /// Serves clients that come over sockets, on event loops of their own. Their replies leave by the
  /// clock of the node.
  public Listener listener(IoTransport transport, EventLoopGroup loops) {
    return listener(transport, loops, new DescriptorPool());
  }

  /// The same with file descriptors that other listeners share.
  public Listener listener(IoTransport transport, EventLoopGroup loops, DescriptorPool pool) {
    return new Listener(
        transport,
        loops,
        () -> new Dispatcher(shared, home, new OwnedTxn(keyspace, log.appender())),
        watermark,
        this::writeLog,
        (outbox, client) -> lastAccepted = clients.open(access, outbox, client),
        () -> new ConnectionLimits(requestLimits, inputBytes, 0, mostClients),
        pool);
  }

  /// This member as its own clients see it.
  public LocalMember member() {
    return clients.member(access);
  }

  /// This member as the clients of a node port see it.
  public LocalMember shareWith(NodeFixture port) {
    return clients.shareWith(port.clients, port.access, access);
  }

  /// The commands that it serves.
  public CommandTable commands() {
    return shared.commands();
  }

  public ExecutionServices services() {
    return shared;
  }

  /// Lets so many be connected to its [#listener].
  public void mostClients(long clients) {
    mostClients = clients;
  }

  /// The session of the client that came to its [#listener] last.
  public Session lastAccepted() {
    return lastAccepted;
  }

  /// Holds the clients of its [#listener] to other limits.
  public void inputLimits(RequestLimits requests, long bytes) {
    requestLimits = requests;
    inputBytes = bytes;
  }

  /// What commands see of the node.
  public ServerAccess access() {
    return access;
  }

  /// The time of the node.
  public SettableClock clock() {
    return clock;
  }

  /// Lets the disk have less free space than is reserved, or more again.
  public void diskShort(boolean isShort) {
    isDiskShort = isShort;
  }

  /// The data of this node.
  public Keyspace keyspace() {
    return keyspace;
  }

  /// The disk has no space even for removals from now on.
  public void exhaustDisk() {
    isDiskShort = true;
    isDiskExhausted = true;
  }

  /// Leaves only the part of the disk reserve that is for removals alone.
  public void useHalfOfReserve() {
    isDiskShort = true;
    isReserveHalfUsed = true;
  }

  /// The disk space that transactions across shards can still set aside.
  public AtomicLong spareDisk() {
    return spareDisk;
  }

  /// Leaves the disk so much space for copies of collections.
  public void spareDiskBytes(long bytes) {
    keyspace.transfers().spareDiskBytes(bytes);
  }

  /// Lets transactions change nothing, as on a primary without its lease, or change keys again.
  public void mayWrite(boolean isTrue) {
    mayWrite = isTrue;
  }

  /// Lets no answer leave that depends on data, as on a primary that has released its epoch, or all
  /// again.
  public void mayAnswer(boolean isTrue) {
    mayAnswer = isTrue;
    watermark.permitted();
  }

  private final class Permit implements ReleasePermit {
    @Override
    public long ask() {
      return 0;
    }

    @Override
    public boolean isGiven(long asked) {
      return mayAnswer;
    }
  }

  /// The memory for its requests.
  public RequestBudget requestBudget() {
    return requestBudget;
  }

  /// The reservations of its keyspace.
  public Reservations reservations() {
    return keyspace.reservations();
  }

  /// The branches of transactions across shards, for a shard with these slots.
  public ShardBranches branches(int shard, SlotRange slots, RequestBudget memory) {
    return dispatcher.branches(
        access, new KeyspaceBranches.Site(shard, slots, loop, this::writeLog), memory);
  }

  /// Commits frames as the commit protocol does.
  public FrameRunner frames() {
    return dispatcher.frames();
  }

  /// Keys that are not in memory.
  public FakeColdStore disk() {
    return disk;
  }

  /// Sets the limits of encodings and pages.
  public void limits(EncodingLimits limits) {
    keyspace.limits(limits);
  }

  /// Moves the pages of these collections in database 0 to the [#disk].
  public void evictPages(String... keys) {
    try (OwnedTxn txn = new OwnedTxn(keyspace, log.appender())) {
      for (String key : keys) {
        disk.pages().evict(txn, 0, Bytes.utf8(key), clock.wallMs());
      }
    }
  }

  /// The native memory of all keys and values.
  public long usedBytes() {
    return keyspace.nativeBytes();
  }

  /// A line for each key of any database, with its expiry, encoding and value; sorted.
  public List<String> contents() {
    try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
      return KeyspaceText.lines(txn, clock.wallMs());
    }
  }

  /// Checkpoints and syncs, which the test makes happen.
  public FakeSaves saves() {
    return saves;
  }

  /// The replication group, alone unless the directives name its members.
  public FakeGroup group() {
    return group;
  }

  /// Lets time pass and everything happen that comes with it.
  public void pass(long ms) {
    clock.advanceMs(ms);
    settle();
  }

  /// Lets everything happen that is due, on the loop and on the worker, and writes the log, so that
  /// replies may leave.
  public void settle() {
    loop.run();
    awaitWorker();
    loop.run();
    writeLog();
    loop.run();
  }

  private void awaitWorker() {
    CountDownLatch done = new CountDownLatch(1);
    workers.submit(_ -> done.countDown());
    try {
      done.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Makes memory so full that commands which need some are refused, or not.
  public void memoryFull(boolean isTrue) {
    isMemoryFull.set(isTrue);
  }

  /// Lets memory have room for so many bytes more, and never for a command that needs more.
  public void memoryRoom(long bytes) {
    roomBytes = bytes;
  }

  /// Uses up the budget of large collections; other values still have room.
  public void exhaustCollections() {
    hasCollectionRoom = false;
  }

  /// Lets the group have a member below peer version 3, or none.
  public void hasOlderPeers(boolean isTrue) {
    keyspace.hasOlderPeers(isTrue);
  }

  /// Activates peer version 4, with temporary files on a simulated disk.
  public void allowFormat4() {
    keyspace.allowsFormat4(true);
    keyspace.temporaryFiles(new SimDisk(new SplittableRandom(1)));
  }

  public boolean allowsFormat4() {
    return keyspace.allowsFormat4();
  }

  /// Deletes the unused staged values as housekeeping does, and returns how many others there are.
  public long sweepStaged() {
    try (OwnedTxn txn = new OwnedTxn(keyspace, log.appender())) {
      new StagingSweep(txn, log, null, clock).step(); // none of them is cold
    }
    writeLog();
    return StagedValues.count(keyspace);
  }

  /// Sets the size at which a single collection is full.
  public void collectionLimit(CollectionLimit limit) {
    keyspace.collectionLimit(limit);
  }

  /// Leaves no heap spare and no room, but makes just what is waited for, as eviction does.
  ///
  /// @param onWait hears for how many bytes a request waits
  public void memoryRoomOnDemand(long mostBytes, LongConsumer onWait) {
    keyspace.spareHeapBytes(0);
    roomBytes = 0;
    mostRoomBytes = mostBytes;
    onMemoryWait = onWait;
  }

  /// Leaves later waits for memory pending until [#close], as during a slow checkpoint.
  public void holdMemoryWaits() {
    memoryWaitEnd = new CompletableFuture<>();
  }

  /// Whether a request has waited for memory and said that it pins data.
  public boolean hasPinnedWhileWaiting() {
    return hasPinnedWhileWaiting;
  }

  /// Runs another transaction in the middle of the next command that asks the keyspace for room,
  /// such as a SETRANGE of 64 KiB, as a second event loop could.
  public void duringRoomCheck(Consumer<OwnedTxn> work) {
    keyspace.room((_, _) -> {
      keyspace.room((bytes, _) -> bytes <= roomBytes);
      try (OwnedTxn txn = new OwnedTxn(keyspace, log.appender())) {
        txn.begin(0, clock.wallMs());
        work.accept(txn);
        txn.commit();
        txn.unlock();
      }
      return true;
    });
  }

  private MemoryRoom memoryRoom() {
    return new MemoryRoom() {
      @Override
      public boolean isFor(long bytes, boolean isCollection) {
        return bytes <= roomBytes && (hasCollectionRoom || !isCollection);
      }

      @Override
      public void await(
          long bytes, boolean isCollection, PinnedData pinned, ColdLoader.Completion completion) {
        if (pinned != PinnedData.NONE) {
          hasPinnedWhileWaiting = true;
        }
        onMemoryWait.accept(bytes);
        if (bytes > roomBytes && bytes <= mostRoomBytes) {
          roomBytes = bytes;
        }
        Runnable end =
            () ->
                completion.done(isFor(bytes, isCollection) ? null : new MemoryFullException(bytes));
        if (memoryWaitEnd.isDone()) {
          end.run();
        } else {
          var _ = memoryWaitEnd.thenRun(end);
        }
      }
    };
  }

  /// Leaves what is appended from now on in memory, so that it is not committed.
  public void holdLog() {
    isLogHeld = true;
  }

  /// Writes the log again.
  public void releaseLog() {
    isLogHeld = false;
    settle();
  }

  void writeLog() {
    if (isLogHeld) {
      return;
    }
    try {
      log.endBatch();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The look at all clients that a running node takes each second.
  public void sweep() {
    clients.sweep(access);
    settle();
  }

  /// The dispatcher of its event loop.
  public Dispatcher dispatcher() {
    return dispatcher;
  }

  /// Its event loop.
  public SteppedLoop loop() {
    return loop;
  }

  Outbox outbox(Outbox.Sender sender) {
    return new Outbox(UnpooledByteBufAllocator.DEFAULT, gate, sender);
  }

  Session open(Outbox outbox, NodeClient client) {
    return clients.open(access, outbox, client);
  }

  @Override
  public void close() {
    memoryWaitEnd.complete(null);
    access.scripts().close();
    workers.close();
    try {
      log.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
