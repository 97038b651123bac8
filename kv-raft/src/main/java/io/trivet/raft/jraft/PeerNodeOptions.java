package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.ReadOnlyOption;
import io.trivet.raft.peer.PeerTransport;
import java.util.List;

/// The library's options as this project must have them, and the transport of the node.
///
/// Votes and entries are durable before they are told (H8). Reads ask a majority: the library's own
/// leases are unsound (H9). Its administration by RPC is off.
///
/// Threads: set before the node starts, then only read.
final class PeerNodeOptions extends NodeOptions {

  private static final int PRIORITY_GAP = 50;
  private static final int CONNECT_TIMEOUT_MS = 200;
  private static final int RPC_TIMEOUT_MS = 1_000;
  private static final int RPC_THREADS = 6;
  private static final int TIMER_THREADS = 2;
  private static final int QUEUE_ENTRIES = 1_024;
  private static final int HEARTBEATS_PER_TIMEOUT = 2;

  /// Fixed by the library: how often a leader checks its majority in one election timeout.
  private static final int CHECKS_PER_TIMEOUT = 2;

  private static final int SNAPSHOT_SECONDS = 600;
  private static final int POOL_THREADS = 400;

  private final PeerTransport transport;
  private final ElectionDelay delay;
  private final LeaderPatience patience;
  private final OwnPause pause = new OwnPause(System.nanoTime());
  private final Object answerLock = new Object();
  private volatile boolean isStarted;

  /// @param electionTimeoutMs silence of the leader after which another one is wanted
  PeerNodeOptions(PeerTransport transport, int electionTimeoutMs, int priority) {
    this.transport = transport;
    this.delay = new ElectionDelay(electionTimeoutMs);
    this.patience = new LeaderPatience();
    setElectionTimeoutMs(electionTimeoutMs);
    setElectionPriority(priority);
    setDecayPriorityGap(PRIORITY_GAP);
    setDisableCli(true);
    setSnapshotIntervalSecs(SNAPSHOT_SECONDS);
    setRpcConnectTimeoutMs(CONNECT_TIMEOUT_MS);
    setRpcDefaultTimeout(RPC_TIMEOUT_MS);
    setRpcProcessorThreadPoolSize(RPC_THREADS);
    setSharedElectionTimer(true);
    setSharedVoteTimer(true);
    setSharedStepDownTimer(true);
    setSharedSnapshotTimer(true);
    setSharedTimerPool(true);
    setTimerPoolSize(TIMER_THREADS);
    setRaftOptions(raftOptions());
  }

  /// Sets how many threads the library has. Its pools refuse work when they are full, and a refused
  /// closure stalls a node. Its timers have one thread each: of several, each event wakes two.
  /// Takes effect only before the library's classes are used.
  static void setThreads() {
    for (String pool : List.of("closure", "rpc.closure", "internal.closure")) {
      setUnlessGiven("jraft." + pool + ".threadpool.size.max", POOL_THREADS);
    }
    for (String timer : List.of("election_timer", "vote_timer", "step_down_timer", "scheduler")) {
      setUnlessGiven("jraft.timer.global_" + timer + "_workers", 1);
    }
  }

  private static void setUnlessGiven(String property, int value) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, String.valueOf(value));
    }
  }

  /// To be called when the node has started. Until then the longest delay of an election is the
  /// distance, too, at which the library looks for reads that nobody answered.
  void nodeStarted() {
    isStarted = true;
  }

  /// The vote of a term was made durable, or that there is none yet.
  void voteWritten(long term, long tookNs) {
    delay.wrote(tookNs);
    patience.term(term, System.nanoTime());
  }

  /// {@inheritDoc} For so long a leader stays one without an answer from a majority. The library
  /// asks at each periodic check, so a late call reveals a pause of this process.
  @Override
  public int getLeaderLeaseTimeoutMs() {
    int pausedMs = pause.check(getElectionTimeoutMs() / CHECKS_PER_TIMEOUT, System.nanoTime());
    return super.getLeaderLeaseTimeoutMs() * slowness()
        + pausedMs
        + transport.roundTrip().allowanceMs();
  }

  /// How many times as long as usual everything between the members may take now.
  int slowness() {
    return patience.slowness(System.nanoTime());
  }

  /// Held while the node takes the answer to a heartbeat or a probe; taken before the library's own
  /// locks.
  Object answerLock() {
    return answerLock;
  }

  PeerTransport transport() {
    return transport;
  }

  private RaftOptions raftOptions() {
    RaftOptions raft =
        new RaftOptions() {
          @Override // the library looks at it for each delay that it draws
          public int getMaxElectionDelayMs() {
            return isStarted
                ? delay.mostMs() * slowness() + transport.roundTrip().allowanceMs()
                : getElectionTimeoutMs();
          }
        };
    raft.setSync(true);
    raft.setSyncMeta(true);
    raft.setReadOnlyOptions(ReadOnlyOption.ReadOnlySafe);
    raft.setElectionHeartbeatFactor(HEARTBEATS_PER_TIMEOUT);
    raft.setDisruptorBufferSize(QUEUE_ENTRIES);
    raft.setOpenStatistics(false);
    // With it a connection that ends waits for a worker under a lock that each append needs; and
    // there are a few entries a day.
    raft.setReplicatorPipeline(false);
    return raft;
  }
}
