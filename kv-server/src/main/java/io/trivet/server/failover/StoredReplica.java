package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.AgentScheduler;
import io.trivet.raft.agent.LocalReplica;
import io.trivet.raft.group.EpochFence;
import io.trivet.raft.group.Lineage;
import io.trivet.server.replication.SessionProgress.Backlog;
import io.trivet.storage.member.Storage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// This node's copy of the data, as the group's agent sees it.
///
/// What may wait for the disk runs on a thread of its own, one thing after the other.
///
/// Threads: any.
final class StoredReplica implements LocalReplica {

  /// Something that may wait for the disk.
  interface DiskWork {
    void run() throws IOException, InterruptedException;
  }

  private final Storage storage;
  private final MemberFiles files;
  private final Following following;
  private final DataPathHealth health;
  private final AgentScheduler group;
  private final Executor disk;
  private final BootstrapProbe probe;
  private final StandbyProgress standbys;
  private final RangeTrim trim;
  private final Consumer<Throwable> onFailure;

  /// @param disk one thread
  /// @param onFailure told of what cannot be done, ever: the node must stop (I19)
  StoredReplica(
      Storage storage,
      MemberFiles files,
      Following following,
      DataPathHealth health,
      AgentScheduler group,
      Executor disk,
      BootstrapProbe probe,
      StandbyProgress standbys,
      RangeTrim trim,
      Consumer<Throwable> onFailure) {
    this.storage = storage;
    this.files = files;
    this.following = following;
    this.health = health;
    this.group = group;
    this.disk = disk;
    this.probe = probe;
    this.standbys = standbys;
    this.trim = trim;
    this.onFailure = onFailure;
  }

  @Override
  public Lineage lineage() {
    return Lineages.of(storage.log());
  }

  @Override
  public long writtenSequence() {
    return storage.log().writtenSequence();
  }

  @Override
  public long durableSequence() {
    return storage.log().durableSequence();
  }

  @Override
  public long appliedSequence() {
    return following.appliedSequence();
  }

  @Override
  public boolean isWhole() {
    return following.isWhole();
  }

  @Override
  public boolean isUnconfirmed() {
    return following.isUnconfirmed();
  }

  @Override
  public boolean mayFound() {
    return probe.mayBootstrap(storage.log().lastEpoch() > 0);
  }

  @Override
  public boolean isVolatile() {
    return storage.keyspace().isVolatile();
  }

  @Override
  public List<NodeId> staleCopies(GroupConfig config) {
    return probe.staleCopies(config);
  }

  @Override
  public long copyVersion() {
    return following.status().copyVersion();
  }

  @Override
  public boolean hasApplied(NodeId standby) {
    return standbys.hasApplied(standby);
  }

  @Override
  public boolean hasBacklog(NodeId standby) {
    return standbys.hasBacklog(standby);
  }

  @Override
  public boolean isApplying() {
    return writtenSequence() - appliedSequence() >= Backlog.NEGLIGIBLE_BYTES;
  }

  @Override
  public boolean isArchiveSource(NodeId copy) {
    return standbys.isArchiveSource(copy);
  }

  @Override
  public void requestStandbySync(long sequence) {
    standbys.sessions().requestSync(sequence);
  }

  @Override
  public boolean isHealthyAt(long nowNs) {
    return health.isWellAt(nowNs);
  }

  @Override
  public boolean hearsAt(long nowNs) {
    return health.areLoopsFreeAt(nowNs);
  }

  @Override
  public EpochFence fence() {
    return files.fence();
  }

  @Override
  public void saveFence(EpochFence fence, Runnable done) {
    onDisk(() -> files.save(fence), done);
  }

  @Override
  public void detach(Runnable done) {
    following.detach(() -> group.execute(done));
  }

  @Override
  public void sync(Runnable done) {
    onDisk(() -> storage.log().flush(), done);
  }

  /// {@inheritDoc}
  ///
  /// A copy that differs from the last primary's, or cannot apply its log, begins nothing: the
  /// member restarts at once.
  @Override
  public void beginEpoch(GroupConfig appointed, LongConsumer done) {
    int epoch = appointed.epoch();
    AtomicLong trimSequence = new AtomicLong();
    onDisk(
        () -> {
          following.finishApplying();
          if (!following.isUnusable()) {
            files.ofGroup();
            following.begins(epoch);
            storage.beginEpoch(epoch);
            trimSequence.set(trim.trim(appointed));
          }
        },
        () -> {
          if (!following.isUnusable()) {
            done.accept(trimSequence.get());
          }
        });
  }

  private void onDisk(DiskWork work, Runnable done) {
    disk.execute(() -> {
      try {
        work.run();
        group.execute(done);
      } catch (IOException | InterruptedException | RuntimeException | Error e) {
        onFailure.accept(e);
      }
    });
  }
}
