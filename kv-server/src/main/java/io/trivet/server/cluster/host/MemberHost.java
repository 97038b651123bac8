package io.trivet.server.cluster.host;

import io.trivet.raft.Cadence;
import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.ConfigQuorum.Reading;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.FreedPort;
import io.trivet.raft.map.MapShard;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.cluster.host.MemberRunner.RunningMember;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.GroupOptions;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.GroupAccess;
import io.trivet.server.view.ServingState;
import io.trivet.storage.key.PlacementRules;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Starts, converts, stops and deletes the members of a cluster node while it runs, by carrying out
/// the steps of [MemberDiff] and [CloneRule]. It looks after each new map, configuration and
/// finished step, and each second only while something is unfinished.
///
/// Invariants: a shard has one step in flight, and a slow or failing one delays no other shard. The
/// node is divided anew before a member or copy opens. A copy is closed before its files go.
///
/// Threads: it works on one, and on the caller's in [#begin]. The queries are for any thread, and
/// take no lock.
public final class MemberHost {
  private static final Logger LOG = LoggerFactory.getLogger(MemberHost.class);

  private static final long TICK_NS = TimeUnit.SECONDS.toNanos(1);
  private static final int MOST_DOUBLINGS = 5;

  /// Commands are held for no longer when clients do not reach this node.
  private static final long HANDS_OVER_WITHIN_MS = 2_000;

  private final Config config;
  private final ClusterTable table;
  private final MemberStore store;
  private final MemberRunner runner;
  private final AgentScheduler thread;
  private final Executor disk;
  private final FreedPorts freed;
  private final PrimaryReturns returns;
  private final HostedSplits splits;
  private final SortedMap<Integer, HostedShard> shards = new ConcurrentSkipListMap<>();
  private final AtomicBoolean isLookDue = new AtomicBoolean();
  private volatile @Nullable ClusterMap followed;
  private volatile boolean isDraining;
  private volatile boolean isClosed;
  private boolean isTickScheduled;

  /// Work on the members' directories.
  @FunctionalInterface
  private interface DiskWork {
    void run() throws IOException;
  }

  /// @param config of the node
  /// @param disk runs the work on the directories; of several shards at a time, if it can
  public MemberHost(
      Config config,
      ClusterTable table,
      MemberStore store,
      MemberRunner runner,
      AgentScheduler thread,
      Executor disk) {
    this.config = config;
    this.table = table;
    this.store = store;
    this.runner = runner;
    this.thread = thread;
    this.disk = disk;
    this.freed = new FreedPorts(runner, this::onThread, this::look);
    this.returns = new PrimaryReturns(table);
    this.splits = new HostedSplits(table.self(), shards);
  }

  /// Starts the members of the table's map, without waiting for them, and follows it from now on.
  ///
  /// @throws IOException if the node's directory cannot be read
  public synchronized void begin() throws IOException {
    store.scan().forEach((number, stored) -> shards.put(number, new HostedShard(number, stored)));
    for (HostedShard shard : shards.values()) {
      StoredClone found = store.findClone(shard.number);
      if (found != null) {
        addClone(shard).found(found);
      }
    }
    table.listen(() -> {
      if (!Objects.equals(table.facts().map(), followed)) {
        lookSoon();
      }
    });
    tick();
  }

  /// Has the host look at its members, since one has another role. Does not block.
  public void lookSoon() {
    if (isLookDue.compareAndSet(false, true)) {
      onThread(() -> {
        isLookDue.set(false);
        look();
      });
    }
  }

  /// What this node serves now.
  public Served served() {
    List<Tenure> tenures = new ArrayList<>();
    List<Integer> readable = new ArrayList<>();
    PlacementRules rules = PlacementRules.NONE;
    for (HostedShard shard : shards.values()) {
      GroupAccess group = shard.group();
      Tenure tenure = group == null ? null : Tenure.of(shard.number, group);
      if (group != null && tenure != null) {
        tenures.add(tenure);
        rules = rules.orNewer(group.epochRules());
      } else if (group != null
          && group.serving() instanceof ServingState.Standby standby
          && !standby.isOlderThan(config.get(GroupOptions.REPLICA_MAX_STALENESS_MS))) {
        readable.add(shard.number);
      }
    }
    return new Served(
        tenures, readable, isDraining ? List.of() : returns.wanted(), splits.splitOff(), rules);
  }

  /// No other member reaches the client port of this primary: a standby is to take over.
  public void handOver(Tenure tenure) {
    HostedShard shard = shards.get(tenure.shard());
    GroupAccess group = shard == null ? null : shard.group();
    if (group != null && tenure.equals(Tenure.of(tenure.shard(), group))) {
      LOG.warn(
          "shard {} no other member can reach this primary's client port; requesting a failover"
              + " answer={}",
          tenure.shard(),
          group.failovers().begin(new FailoverControl.Request(null, HANDS_OVER_WITHIN_MS, false)));
    }
  }

  /// The node is about to stop: it asks for no primary, and starts and changes no member any more.
  public void drain() {
    isDraining = true;
    lookSoon();
  }

  /// Closes the clones, on the disk's thread, and does nothing more. The members go on; whoever
  /// runs them stops them.
  public synchronized void close() {
    for (HostedShard shard : shards.values()) {
      HostedClone clone = shard.clone;
      if (clone != null && !isClosed) {
        clone.stop();
        disk.execute(clone::close);
      }
    }
    isClosed = true;
  }

  private void onThread(Runnable task) {
    thread.execute(() -> {
      synchronized (this) {
        if (!isClosed) {
          task.run();
        }
      }
    });
  }

  private synchronized void tick() {
    isTickScheduled = false;
    if (!isClosed) {
      look();
      shards.values().forEach(this::confirm);
    }
  }

  /// Retries, clones and the return of a primary depend on time, not only on events.
  private void tickUnlessSettled(ClusterMap map) {
    boolean isSettled =
        map.isSettled()
            && returns.isSettled()
            && shards.values().stream().allMatch(HostedShard::isSettled);
    if (!isSettled && !isTickScheduled) {
      isTickScheduled = true;
      thread.after(Cadence.untilNextNs(thread.nowNs(), TICK_NS), this::tick);
    }
  }

  private void look() {
    ClusterMap map = Objects.requireNonNull(table.facts().map());
    followed = map;
    if (isDraining || map.node(table.self()) == null) {
      splits.hideClones();
      return; // a removed node stops, and keeps its files
    }
    for (MapShard shard : map.shardsOf(table.self())) {
      shards.computeIfAbsent(shard.number(), number -> new HostedShard(number, null));
    }
    freed.follow(freedPorts(map));
    Map<HostedShard, MemberStep> steps = new LinkedHashMap<>();
    for (HostedShard shard : shards.values()) {
      MemberStep usual = MemberDiff.next(map, table.self(), shard.number, shard.state());
      MemberStep step = splits.next(map, shard, usual, thread.nowNs());
      if (isDue(shard, step)) {
        steps.put(shard, step);
        plan(shard, step);
      }
    }
    divide();
    steps.forEach(this::take);
    splits.look(map);
    returns.look(
        map,
        shards.values(),
        ClusterOptions.failsOver(config),
        runner::canReadAllValues,
        thread.nowNs());
    tickUnlessSettled(map);
  }

  /// The freed ports of this node that no member has or is to get.
  private List<FreedPort> freedPorts(ClusterMap map) {
    Set<Integer> taken = new HashSet<>();
    map.shardsOf(table.self()).forEach(shard -> taken.add(shard.portOffset(table.self())));
    for (HostedShard shard : shards.values()) {
      if (shard.spec != null) {
        taken.add(shard.spec.portOffset());
      }
    }
    return map.freedPorts().stream()
        .filter(port -> port.node().equals(table.self()) && !taken.contains(port.portOffset()))
        .toList();
  }

  /// A member that reopens may wait for a group that has dropped it, so it can be retired
  /// meanwhile.
  private boolean isDue(HostedShard shard, MemberStep step) {
    if (shard.step != null) {
      return shard.step instanceof MemberStep.Reopen && step instanceof MemberStep.Retire;
    }
    return switch (step) {
      case MemberStep.Rest _ -> false;
      case MemberStep.Update _, MemberStep.BeginClone _ -> true;
      case MemberStep.Start start -> !freed.holds(start.spec().portOffset());
      case MemberStep.Reopen reopen -> !freed.holds(reopen.spec().portOffset());
      case MemberStep.Store _,
          MemberStep.Clear _,
          MemberStep.Retire _,
          MemberStep.AdoptClone _,
          MemberStep.DiscardClone _ ->
          shard.failures == 0 || thread.nowNs() - shard.retryNs >= 0;
    };
  }

  /// Notes what the step will open, so that the node is divided once for all that opens together.
  private static void plan(HostedShard shard, MemberStep step) {
    shard.step = step;
    if (step instanceof MemberStep.Start(MemberSpec spec, StoredMember stored)) {
      shard.spec = spec;
      shard.stored = stored;
    } else if (step instanceof MemberStep.Reopen(MemberSpec spec)) {
      shard.isClosingCopy = shard.hasOpenCopy();
      shard.spec = spec;
    } else if (step instanceof MemberStep.Update(MemberSpec spec)) {
      shard.spec = spec;
    }
  }

  private void divide() {
    long members = shards.values().stream().filter(shard -> shard.spec != null).count();
    long copies = shards.values().stream().filter(HostedShard::hasOpenCopy).count();
    runner.divide((int) members + freed.count(), (int) copies);
  }

  private void take(HostedShard shard, MemberStep step) {
    switch (step) {
      case MemberStep.Rest _ -> shard.step = null;
      case MemberStep.Start(MemberSpec spec, StoredMember _) -> {
        shard.member = runner.start(spec, quorum -> onThread(() -> watch(shard, quorum)));
        finish(shard);
      }
      case MemberStep.Update(MemberSpec spec) -> {
        Objects.requireNonNull(shard.member).update(spec);
        finish(shard);
      }
      case MemberStep.Reopen(MemberSpec spec) -> {
        LOG.info("reopening the member shard={} copy={}", shard.number, spec.hasCopy());
        Objects.requireNonNull(shard.member)
            .reopen(spec, () -> onThread(() -> reopened(shard, step)));
      }
      case MemberStep.Store(StoredMember next) ->
          onDisk(shard, () -> store.write(shard.number, next), () -> stored(shard, next));
      case MemberStep.Clear(boolean keepsData, StoredMember next) ->
          onDisk(shard, () -> clear(shard.number, keepsData, next), () -> stored(shard, next));
      case MemberStep.Retire retire ->
          onDisk(shard, () -> addTombstone(retire), () -> stop(shard, retire));
      case MemberStep.BeginClone begin -> beginClone(shard, begin);
      case MemberStep.AdoptClone(long endSequence) ->
          endClone(shard, () -> store.adoptClone(shard.number, endSequence), true);
      case MemberStep.DiscardClone _ ->
          endClone(shard, () -> store.discardClone(shard.number), false);
    }
  }

  private HostedClone addClone(HostedShard shard) {
    HostedClone clone = new HostedClone(shard.number, thread, disk, this::lookSoon);
    shard.clone = clone;
    return clone;
  }

  private void beginClone(HostedShard shard, MemberStep.BeginClone step) {
    SplitCopy parent = splits.beginning(shard.number, step, thread.nowNs());
    lookAt(splits.retryNs(shard.number));
    HostedClone clone = addClone(shard);
    disk.execute(() -> {
      boolean isBegun = parent != null && clone.begin(parent, step.epoch());
      onThread(() -> {
        shard.clone = isBegun ? clone : null;
        finish(shard);
      });
    });
  }

  private void endClone(HostedShard shard, DiskWork work, boolean isAdopted) {
    HostedClone clone = Objects.requireNonNull(shard.clone);
    LOG.info(
        "{} the clone of a split shard={}", isAdopted ? "adopting" : "discarding", shard.number);
    clone.stop();
    onDisk(
        shard,
        () -> {
          clone.close();
          work.run();
        },
        () -> {
          shard.clone = null;
          stored(
              shard,
              isAdopted ? StoredMember.unrecorded(true) : Objects.requireNonNull(shard.stored));
        });
  }

  private void reopened(HostedShard shard, MemberStep step) {
    shard.isClosingCopy = false;
    if (step.equals(shard.step)) {
      finish(shard);
    }
  }

  private void clear(int shard, boolean keepsData, StoredMember next) throws IOException {
    store.clear(shard, keepsData);
    store.write(shard, next);
  }

  private void stored(HostedShard shard, StoredMember next) {
    shard.stored = next;
    shard.tellEnlistment();
    shard.failures = 0;
    finish(shard);
  }

  private void addTombstone(MemberStep.Retire retire) throws IOException {
    if (retire.groupId() != null) {
      store.addTombstone(retire.groupId(), retire.rosterVersion());
    }
  }

  private void stop(HostedShard shard, MemberStep.Retire retire) {
    RunningMember member = shard.member;
    shard.member = null;
    shard.quorum = null;
    if (member == null) {
      delete(shard, retire);
    } else {
      member.stop(() -> onThread(() -> delete(shard, retire)));
    }
  }

  /// The port and the budgets are free at once; a large directory takes its time.
  private void delete(HostedShard shard, MemberStep.Retire retire) {
    shard.spec = null;
    shard.isClosingCopy = false;
    table.committed(shard.number, null);
    lookSoon();
    onDisk(
        shard,
        () -> store.delete(shard.number, retire.keepsData()),
        () -> {
          LOG.info("member removed shard={} roster={}", shard.number, retire.rosterVersion());
          shards.remove(shard.number);
          returns.forget(shard.number);
          lookSoon();
        });
  }

  private void finish(HostedShard shard) {
    shard.step = null;
    lookSoon();
  }

  private void onDisk(HostedShard shard, DiskWork work, Runnable done) {
    disk.execute(() -> {
      try {
        work.run();
        onThread(done);
      } catch (IOException e) {
        onThread(() -> failed(shard, e));
      }
    });
  }

  private void failed(HostedShard shard, IOException cause) {
    long delayNs = TICK_NS << Math.min(shard.failures++, MOST_DOUBLINGS);
    LOG.error(
        "cannot change the directory of a member; its move, repair or split waits, and is retried"
            + " in {} s. Check the disk shard={} reason={}",
        TimeUnit.NANOSECONDS.toSeconds(delayNs),
        shard.number,
        cause.toString());
    shard.retryNs = thread.nowNs() + delayNs;
    shard.step = null;
    lookAt(shard.retryNs);
  }

  /// The tick alone would make each retry up to a second late.
  private void lookAt(long retryNs) {
    thread.after(Math.max(0, retryNs - thread.nowNs()), this::lookSoon);
  }

  private void watch(HostedShard shard, ConfigQuorum quorum) {
    if (shard.member != null) {
      shard.quorum = quorum;
      shard.tellEnlistment();
      quorum.watch(config -> onThread(() -> observed(shard, config)));
    }
  }

  private void observed(HostedShard shard, GroupConfig config) {
    if (shard.member != null) {
      shard.observed(config);
      confirm(shard);
      if (shard.isCurrent) {
        table.committed(shard.number, shard.committed.roster());
      }
      lookSoon();
    }
  }

  /// Asks a majority for the newest configuration, until one has answered.
  private void confirm(HostedShard shard) {
    ConfigQuorum quorum = shard.quorum;
    if (quorum == null || shard.isReading || !shard.needsConfirmation()) {
      return;
    }
    shard.isReading = true;
    quorum.read(reading -> onThread(() -> answered(shard, reading)));
  }

  private void answered(HostedShard shard, Reading reading) {
    shard.isReading = false;
    if (reading instanceof Reading.Confirmed(GroupConfig config)) {
      shard.isCurrent = true;
      observed(shard, config);
    }
  }
}
