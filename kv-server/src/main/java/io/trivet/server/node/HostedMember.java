package io.trivet.server.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeId;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.failover.CopyHealth;
import io.trivet.server.failover.PeerSide;
import io.trivet.server.failover.QuorumMember;
import io.trivet.server.metrics.Health;
import io.trivet.server.process.FatalError;
import io.trivet.server.process.Probe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member on this node: the copy of a shard, or its vote.
///
/// When there is other data on the disk, as after a full resync, it restarts on that data while its
/// neighbours and its own vote go on (E12). Each time is a [MemberRun].
///
/// Threads: any; a start, a new beginning and the end exclude each other.
final class HostedMember implements ServingPart {

  private static final Logger LOG = LoggerFactory.getLogger(HostedMember.class);
  private static final String RECOVERING = "the data is being recovered";
  static final String STOPPING = "the server is stopping";

  private final Node node;
  private final MemberPlan plan;
  private final @Nullable QuorumMember vote;
  private final CopyHealth copy;
  private final Object joins = new Object();

  @GuardedBy("joins")
  private @Nullable Thread joining;

  @GuardedBy("joins")
  private boolean isLeaving;

  private volatile @Nullable MemberRun run;
  private volatile boolean isRecovered;
  private volatile boolean hasWaited;
  private volatile boolean hasLeft;

  /// Why no clients are served now; empty if they are.
  private volatile String absence = RECOVERING;

  /// @param peers null if there is no group
  HostedMember(Node node, MemberPlan plan, @Nullable PeerSide peers) {
    this.node = node;
    this.plan = plan;
    this.vote =
        peers == null
            ? null
            : new QuorumMember(peers, new SecureRandom(), FatalError.haltUnless(() -> hasLeft));
    this.copy = new CopyHealth(plan.toString());
  }

  /// Has `/live` and `/ready` ask for it.
  void bind(Health health) {
    health.addLive(
        plan + "log",
        () -> {
          MemberRun present = run;
          return present == null ? "" : present.failure();
        });
    health.addReady(plan + "serving", this::unreadiness);
  }

  private String unreadiness() {
    MemberRun present = run;
    String absent = absence;
    if (present == null || !absent.isEmpty()) {
      return hasWaited && isJoining()
          ? "waiting for the other members to admit it"
          : absent.isEmpty() ? RECOVERING : absent;
    }
    return present.unreadiness();
  }

  /// Recovers its data, takes its part in the group and serves clients.
  ///
  /// @throws IOException if the data or an address is not to be had, with what to change; only the
  ///   vote may be running then
  synchronized void start() throws IOException {
    try {
      open();
    } catch (IOException e) {
      absence = String.valueOf(e.getMessage());
      throw e;
    }
  }

  @GuardedBy("this")
  private void open() throws IOException {
    if (isLeaving()) { // its event loops may have ended
      throw new IOException(STOPPING);
    }
    MemberRun begun =
        MemberRun.recover(
            node, plan, vote, copy, () -> Server.startThread("restart", this::restart));
    isRecovered = true;
    absence = RECOVERING; // replaces the error of an earlier attempt
    boolean isServing = false;
    try {
      join(begun);
      begun.serve();
      run = begun;
      absence = copy.state().isClosed() ? "its data is corrupt: " + copy.reason() : "";
      begun.membersMoved(); // while it was not there to be told
      isServing = true;
    } finally {
      if (!isServing) {
        begun.leave();
        begun.close(false);
      }
    }
  }

  @Override
  public List<InetSocketAddress> addresses() {
    MemberRun present = run;
    return present == null ? List.of() : present.addresses();
  }

  @Override
  public boolean hasStarted() {
    return run != null || (hasWaited && isJoining());
  }

  private boolean isJoining() {
    return isRecovered && absence.equals(RECOVERING);
  }

  /// Whether its start still reads the disk.
  boolean isRecovering() {
    return !isRecovered && absence.equals(RECOVERING);
  }

  @Override
  public String status() {
    MemberRun present = run;
    if (present != null) {
      return plan + present.status();
    }
    return plan + (isJoining() ? "waits for its group" : "is not served: " + absence);
  }

  @Override
  public List<Probe> probeLogs() {
    MemberRun present = run;
    if (present == null) {
      return List.of();
    }
    BooleanSupplier isDone = present.probeLog();
    return List.of(new Probe(plan + "log", () -> present.hasLeft() || isDone.getAsBoolean()));
  }

  @Override
  public @Nullable PeerSide peers() {
    return vote == null ? null : vote.peers();
  }

  @Override
  public String stopRisk(boolean drains) {
    return stopRisk(drains, _ -> false);
  }

  /// The same for a member of a cluster, whose node knows which others it can reach.
  String stopRisk(boolean drains, Predicate<NodeId> isReachable) {
    MemberRun present = run;
    return present == null ? "" : present.stopRisk(drains, isReachable);
  }

  @Override
  public CompletableFuture<?> drain(long timeoutMs) {
    MemberRun present = run;
    return present == null ? CompletableFuture.completedFuture(null) : present.drain(timeoutMs);
  }

  /// {@inheritDoc} It does not begin anew after that.
  @Override
  public void leave() {
    synchronized (joins) {
      isLeaving = true;
      if (joining != null) {
        joining.interrupt();
      }
    }
    synchronized (this) {
      absence = STOPPING;
      MemberRun present = run;
      if (present != null) {
        present.leave();
      }
      hasLeft = true;
      if (vote != null) {
        vote.close();
      }
    }
  }

  @Override
  public synchronized void close(boolean withCheckpoint) throws IOException {
    MemberRun present = run;
    run = null;
    if (present != null) {
      present.close(withCheckpoint);
    }
  }

  /// The number of its shard.
  int shard() {
    return plan.shard();
  }

  /// Whether it has started, and its group has taken it in.
  boolean votes() {
    MemberRun present = run;
    return present != null && present.hasVote();
  }

  /// What is corrupt in its copy; empty if no corruption is known.
  String corruption() {
    return copy.reason();
  }

  /// The tenure in which this node serves the shard; null if it does not.
  @Nullable Tenure tenure() {
    MemberRun present = run;
    return present == null ? null : present.tenure();
  }

  /// Whether this is a standby that can be read.
  boolean isReadable() {
    MemberRun present = run;
    return present != null && present.isReadable();
  }

  /// Clients may reach the members of its group elsewhere than before. Waits for nothing.
  void membersMoved() {
    MemberRun present = run;
    if (present != null) {
      present.membersMoved();
    }
  }

  /// Whether its disk answers.
  boolean isDiskWell() {
    MemberRun present = run;
    return present == null || present.isDiskWell();
  }

  /// Has the standby take over: clients do not reach this node. Waits for nothing.
  void handOver() {
    MemberRun present = run;
    if (present != null) {
      LOG.warn(
          "{}no other member can reach this primary's client port; requesting a failover"
              + " answer={}",
          plan,
          present.handOver());
    }
  }

  /// Begins anew on what is on the disk now; returns when it serves again.
  synchronized void restart() {
    MemberRun present = run;
    if (present == null || isLeaving()) {
      return;
    }
    LOG.info("{}restarting the member from its data directory", plan);
    absence = "the member is restarting with other data";
    try {
      present.leave();
      run = null;
      present.close(false);
      start();
    } catch (IOException e) {
      if (!isLeaving()) {
        node.fail().accept(e);
      }
    }
  }

  private boolean isLeaving() {
    synchronized (joins) {
      return isLeaving;
    }
  }

  /// Only here a thread waits for other nodes, and may be interrupted without a file being closed
  /// under it.
  private void join(MemberRun begun) throws IOException {
    synchronized (joins) {
      if (isLeaving) {
        throw new IOException(STOPPING);
      }
      joining = Thread.currentThread();
    }
    try {
      begun.join(vote, this::waits);
    } finally {
      synchronized (joins) {
        joining = null;
        var _ = Thread.interrupted();
      }
    }
  }

  private void waits() throws IOException {
    plan.waiting().begins();
    hasWaited = true;
  }

  @Override
  public String toString() {
    return plan.toString().strip();
  }
}
