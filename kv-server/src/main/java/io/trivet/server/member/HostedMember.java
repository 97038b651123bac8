package io.trivet.server.member;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.map.MemberRole;
import io.trivet.server.cluster.host.MemberSpec;
import io.trivet.server.cluster.host.SplitCopy;
import io.trivet.server.cluster.leader.LocalNode;
import io.trivet.server.failover.CopyHealth;
import io.trivet.server.failover.PeerSide;
import io.trivet.server.failover.QuorumMember;
import io.trivet.server.metrics.Health;
import io.trivet.server.process.FatalError;
import io.trivet.server.process.Probe;
import io.trivet.server.view.GroupAccess;
import java.io.IOException;
import java.net.InetSocketAddress;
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
public final class HostedMember implements ServingPart {

  private static final Logger LOG = LoggerFactory.getLogger(HostedMember.class);
  private static final String RECOVERING = "the data is being recovered";
  public static final String STOPPING = "the server is stopping";

  private final Node node;
  private final MemberPlan plan;
  private final @Nullable QuorumMember vote;
  private final Supervisor supervisor;
  private final Object joins = new Object();

  /// Keeps an older spec from overtaking a newer one.
  private final Object specs = new Object();

  @GuardedBy("joins")
  private @Nullable Thread joining;

  @GuardedBy("joins")
  private boolean isLeaving;

  private volatile CopyHealth copy;
  private volatile @Nullable MemberRun run;

  /// The version of the copy that [#copy] is about; -1 for none.
  @GuardedBy("this")
  private long copyVersion = -1;

  private volatile boolean isRecovered;
  private volatile boolean hasWaited;
  private volatile boolean hasLeft;

  /// Why no clients are served now; empty if they are.
  private volatile String absence = RECOVERING;

  /// Who is told of what the member cannot handle itself. No method may block.
  public interface Supervisor {
    /// Its vote has started.
    default void voting(ConfigQuorum quorum) {}

    /// A restart has failed, so only its vote runs.
    void restartFailed(IOException cause);
  }

  /// A member whose failed restart stops the node.
  ///
  /// @param peers null if there is no group
  public HostedMember(Node node, MemberPlan plan, @Nullable PeerSide peers) {
    this(node, plan, peers, node.fail()::accept);
  }

  public HostedMember(Node node, MemberPlan plan, @Nullable PeerSide peers, Supervisor supervisor) {
    this.supervisor = supervisor;
    this.node = node;
    this.plan = plan;
    this.vote =
        peers == null
            ? null
            : new QuorumMember(
                peers,
                node.runtime().random(),
                supervisor::voting,
                FatalError.haltUnless(() -> hasLeft));
    this.copy = new CopyHealth(plan.toString());
  }

  /// Has `/live` and `/ready` ask for it.
  public void bind(Health health) {
    health.addLive(
        plan + "log",
        () -> {
          MemberRun present = run;
          return present == null ? "" : present.failure();
        });
    health.addReady(plan + "serving", this::unreadiness);
  }

  /// Takes [#bind] back.
  public void unbind(Health health) {
    health.remove(plan + "log");
    health.remove(plan + "serving");
  }

  /// A member that moves in or out does not make its node unready (ADR 0062), except a leaving copy
  /// that has not caught up since its start: the next node of a rolling restart may have the only
  /// other one.
  private String unreadiness() {
    MemberSpec spec = plan.spec().get();
    MemberRun present = run;
    String absent = absence;
    if (spec != null && spec.isLeavingCopy()) {
      if (present != null && absent.isEmpty()) {
        return present.unreadiness();
      }
      return absent.equals(RECOVERING) ? absent : "";
    }
    if (spec != null && spec.required() == MemberRole.NONE) {
      return "";
    }
    if (spec != null && spec.required() == MemberRole.COPY && !spec.hasCopy()) {
      return "waiting for the other members to confirm its copy";
    }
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
  public synchronized void start() throws IOException {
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
    forgetOtherCopy();
    MemberRun begun =
        MemberRun.recover(
            node, plan, vote, copy, () -> node.runtime().start("restart", this::restart));
    isRecovered = true;
    absence = RECOVERING; // replaces the error of an earlier attempt
    boolean isServing = false;
    try {
      join(begun);
      begun.serve();
      run = begun;
      absence = copy.state().isClosed() ? "its data is corrupt: " + copy.reason() : "";
      followSpec(); // it may have changed meanwhile
      isServing = true;
    } finally {
      if (!isServing) {
        begun.leave();
        begun.close(false);
      }
    }
  }

  /// What is known of corruption goes with the copy that it was found in.
  @GuardedBy("this")
  private void forgetOtherCopy() {
    MemberSpec spec = plan.spec().get();
    long version = spec != null && spec.hasCopy() ? spec.copyVersion() : -1;
    if (version != copyVersion) {
      copyVersion = version;
      copy = new CopyHealth(plan.toString());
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
  public boolean isRecovering() {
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
  public String stopRisk(boolean drains, Predicate<NodeId> isReachable) {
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
      if (present != null && !present.hasLeft()) {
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
  public int shard() {
    return plan.shard();
  }

  /// Whether it has started, and its group has taken it in.
  public boolean votes() {
    MemberRun present = run;
    return present != null && present.hasVote();
  }

  /// What is corrupt in its copy; empty if no corruption is known.
  public String corruption() {
    return copy.reason();
  }

  /// Its group; null while it starts or restarts, and if it has none.
  public @Nullable GroupAccess group() {
    MemberRun present = run;
    return present == null ? null : present.group();
  }

  /// See [MemberRun#rosterStatus].
  public @Nullable RosterStatus rosterStatus() {
    MemberRun present = run;
    return present == null ? null : present.rosterStatus();
  }

  /// See [MemberRun#splitCopy].
  public @Nullable SplitCopy splitCopy() {
    MemberRun present = run;
    return present == null ? null : present.splitCopy();
  }

  /// Follows the addresses and the intent in the plan's spec, without waiting for a start.
  public void followSpec() {
    synchronized (specs) {
      MemberSpec spec = plan.spec().get();
      MemberRun present = run;
      if (spec != null && vote != null) {
        vote.contact(spec.members());
      }
      if (spec != null && present != null) {
        present.follow(spec);
      }
    }
  }

  /// See [MemberRun#primary].
  public LocalNode.@Nullable Primary primary() {
    MemberRun present = run;
    return present == null ? null : present.primary();
  }

  /// Whether its disk answers.
  public boolean isDiskWell() {
    MemberRun present = run;
    return present == null || present.isDiskWell();
  }

  /// Begins anew on what is on the disk now; returns when it serves again.
  public synchronized void restart() {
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
        supervisor.restartFailed(e);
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
