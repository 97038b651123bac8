package io.trivet.raft.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.trivet.raft.MalformedConfigException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a quorum decides about as the library's state machine: applies the committed proposals, one
/// by one.
///
/// No method throws or blocks: the library would stall. What cannot be applied stops this node and
/// is reported (H35). The snapshot is one `SealedFile` with the state, written elsewhere.
///
/// Threads: the library's apply thread; the queries from any.
final class QuorumStateMachine<S, O> implements StateMachine {

  private static final Logger LOG = LoggerFactory.getLogger(QuorumStateMachine.class);

  private final Decider<S, O> decider;
  private final Listener<S, O> listener;
  private final Executor writers;
  private final MembershipHistory memberships;
  private volatile S state;
  private volatile long stateIndex;
  private volatile boolean isLeader;
  private volatile boolean hasHadLeader;
  private volatile @Nullable PeerId followed;

  /// @param listener told on the apply thread; neither throws nor blocks
  /// @param writers run the writing of snapshots
  /// @param memberships is told the members of each snapshot that is loaded
  QuorumStateMachine(
      Decider<S, O> decider,
      Listener<S, O> listener,
      Executor writers,
      MembershipHistory memberships) {
    this.memberships = memberships;
    this.decider = decider;
    this.state = decider.first();
    this.listener = listener;
    this.writers = writers;
  }

  /// What it decides about.
  Decider<S, O> decider() {
    return decider;
  }

  /// The newest state applied here.
  S state() {
    return state;
  }

  /// Whether the group could apply an entry: what no member can must not get into the log.
  boolean isProposal(ByteBuffer entry) {
    try {
      decide(ProposalEntry.decode(entry));
      return true;
    } catch (MalformedConfigException e) {
      return false;
    }
  }

  /// Whether this member leads, as far as it knows.
  boolean isLeader() {
    return isLeader;
  }

  /// Whether this member has led, or a leader has sent it entries, since it started.
  boolean hasHadLeader() {
    return hasHadLeader;
  }

  /// The other member that leads, as far as this one knows; null if it knows none.
  @Nullable PeerId followed() {
    return followed;
  }

  /// The members that the newest applied state asks for; null if they are fixed.
  @Nullable TargetMembers target() {
    return decider.target(state);
  }

  /// A log index at which all that [#state] has returned so far is applied.
  long stateIndex() {
    return stateIndex;
  }

  @Override
  public void onApply(Iterator entries) {
    while (entries.hasNext()) {
      try {
        stateIndex = entries.getIndex();
        apply(entries.getData());
      } catch (MalformedConfigException | RuntimeException e) {
        entries.setErrorAndRollback(1, new Status(RaftError.ESTATEMACHINE, "%s", e.toString()));
        fail(e);
        return;
      }
      Closure done = entries.done();
      if (done != null) {
        done.run(Status.OK());
      }
      entries.next();
    }
  }

  @Override
  public void onSnapshotSave(SnapshotWriter writer, Closure done) {
    ByteBuffer bytes = ByteBuffer.wrap(decider.encode(state));
    writers.execute(() -> done.run(save(writer, bytes)));
  }

  @Override
  public boolean onSnapshotLoad(SnapshotReader reader) {
    try {
      ByteBuffer payload = file(reader.getPath()).read();
      byte[] bytes = new byte[payload.remaining()];
      payload.get(bytes);
      SnapshotMeta meta = reader.load();
      memberships.restored(meta);
      stateIndex = meta.getLastIncludedIndex();
      restore(decider.decode(bytes));
      return true;
    } catch (MalformedConfigException | IOException | RuntimeException e) {
      fail(e);
      return false;
    }
  }

  @Override
  public void onLeaderStart(long term) {
    isLeader = true;
    hasHadLeader = true;
    LOG.info("elected Raft leader term={} version={}", term, version());
    listener.leaderFound();
  }

  @Override
  public void onLeaderStop(Status status) {
    isLeader = false;
    LOG.info("no longer Raft leader reason={}", status.getErrorMsg());
    listener.leaderLost();
  }

  @Override
  public void onError(RaftException error) {
    fail(error);
  }

  @Override
  public void onConfigurationCommitted(Configuration committed) {

    LOG.info("membership={}", committed);
  }

  @Override
  public void onStopFollowing(LeaderChangeContext change) {
    followed = null;
    LOG.info("stopped following Raft leader={} term={}", change.getLeaderId(), change.getTerm());
    listener.leaderLost();
  }

  @Override
  public void onStartFollowing(LeaderChangeContext change) {
    followed = change.getLeaderId();
    hasHadLeader = true;
    LOG.info("following Raft leader={} term={}", change.getLeaderId(), change.getTerm());
    listener.leaderFound();
  }

  @Override
  public void onShutdown() {}

  private void apply(ByteBuffer data) throws MalformedConfigException {
    ProposalEntry entry = ProposalEntry.decode(data);
    O outcome = decide(entry);
    S made = decider.made(outcome);
    if (made != null) {
      state = made;
    }
    listener.decided(entry.id(), outcome);
  }

  private O decide(ProposalEntry entry) throws MalformedConfigException {
    return decider.decide(state, entry.proposal().toByteArray());
  }

  private void restore(S next) {
    if (version() > decider.version(next)) {
      throw new IllegalStateException(
          "snapshot of version %d over %d".formatted(decider.version(next), version()));
    }
    state = next;
    listener.restored(next);
  }

  private long version() {
    return decider.version(state);
  }

  private Status save(SnapshotWriter writer, ByteBuffer bytes) {
    try {
      file(writer.getPath()).replace(bytes);
    } catch (IOException e) {
      LOG.error("cannot write the Raft snapshot. Check the disk", e);
      return new Status(RaftError.EIO, "%s", e.toString());
    }
    boolean isAdded = writer.addFile(SnapshotFiles.STATE);
    return isAdded ? Status.OK() : new Status(RaftError.EIO, "not added to the snapshot");
  }

  private void fail(Throwable cause) {
    LOG.error(
        "the Raft state machine failed; this member cannot vote until it restarts" + " version={}",
        version(),
        cause);
    listener.failed(cause);
  }

  private SealedFile file(String directory) {
    return new SealedFile(Path.of(directory, SnapshotFiles.STATE), decider.fileKind());
  }

  /// Who is told what the quorum decided, and who leads it.
  interface Listener<S, O> {

    /// A proposal was decided; the state that it made is in force from now on.
    void decided(UUID proposalId, O outcome);

    /// A snapshot put this state in place of older ones.
    void restored(S state);

    /// Another member leads, or this one.
    void leaderFound();

    /// Nobody leads, as far as this member knows.
    void leaderLost();

    /// This member cannot go on.
    void failed(Throwable cause);
  }
}
