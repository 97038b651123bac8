package io.trivet.storage.snapshot;

import io.trivet.storage.Invariant;
import io.trivet.storage.checkpoint.CheckpointCopy;
import io.trivet.storage.checkpoint.CheckpointSource;
import io.trivet.storage.cold.ReaderThreads;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.log.LogPin;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.log.SyncPolicy;
import io.trivet.storage.member.CloneInstall;
import io.trivet.storage.member.DataDirectory;
import io.trivet.storage.member.ImageMark;
import io.trivet.storage.member.ImageOutcome;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.store.StoreFullException;
import io.trivet.storage.tier.Tiering;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// A second copy of a running member's data on the same disk, from which a split makes the child
/// shard (ADR 0068). It shares the checkpoint's files by hard links and follows the committed log.
/// It serves nobody and expires nothing.
///
/// Use: [#begin], [#step] until it [#isNear], [#syncThrough] the end of the log while the source
/// takes no writes, [#close], and then adopt or discard it with [CloneInstall]. If the source
/// resumes instead, steps may go on. A clone that was closed or has failed is never resumed.
///
/// It checkpoints often, so that the child's start replays little. Its memory is a share of the
/// node's budget, and it uses the node's block cache.
///
/// Threads: one at a time, never an event loop.
///
/// Invariants: it has only committed frames, and none of an epoch after its own.
public final class RunningClone implements AutoCloseable {

  /// For keys and values, if the other members use their shares. What the log changes leaves memory
  /// after each checkpoint.
  private static final long MEMORY_BYTES = 32L << 20;

  /// Of its ring and its segments. A sync may have to wait until the next segment is preallocated.
  private static final int LOG_BYTES = 4 << 20;

  private static final long WRITE_BUFFER_BYTES = 8L << 20;
  private static final int OPEN_FILES = 64;
  private static final long CHECKPOINT_INTERVAL_MS = 1_000;
  private static final long REDO_BYTES = 8L << 20;

  /// What it may lack when writes are held for it.
  private static final long NEAR_BYTES = 1 << 20;

  /// What the child's first start may have to replay, while its clients wait.
  private static final long LEAST_REPLAY_BYTES = 128 << 10;

  private static final long MOST_REPLAY_BYTES = 16 << 20;

  private final Storage source;
  private final int epoch;
  private final LongSupplier committedSequence;
  private final LogFollower follower;
  private final LogPin pin;
  private final LogReader reader;
  private final Failure failure;
  private volatile long sequence;
  private long allowedReplayBytes = LEAST_REPLAY_BYTES;
  private CompletableFuture<?> checkpoint = CompletableFuture.completedFuture(true);
  private boolean isClosed;

  private RunningClone(
      Storage source,
      int epoch,
      LongSupplier committedSequence,
      LogFollower follower,
      LogPin pin,
      Failure failure) {
    this.source = source;
    this.epoch = epoch;
    this.committedSequence = committedSequence;
    this.follower = follower;
    this.pin = pin;
    this.failure = failure;
    this.sequence = follower.sequence();
    this.reader = source.log().reader(sequence, LogFollower.BATCH_BYTES);
  }

  /// Links the source's checkpoint and pins its log. Writes go on. A failure leaves nothing.
  ///
  /// @param source started; a primary, or a standby that is in sync
  /// @param epoch the source's, in which the split is to be decided
  /// @param committedSequence of the source
  /// @param member the directory of the child's member, on the source's file system
  /// @throws IOException also if that directory has a clone already: a split may depend on it
  public static RunningClone begin(
      Storage source,
      int epoch,
      LongSupplier committedSequence,
      Path member,
      Clock clock,
      ThreadFactory threads)
      throws IOException {
    Path folder = CloneInstall.clonePath(member);
    if (Files.exists(folder)) {
      throw new IOException(
          folder + " exists, and must be adopted or discarded before cloning again");
    }
    CloneInstall.recover(member);
    LogPin pin = null;
    try {
      DataDirectory.prepare(folder);
      CheckpointCopy copy = source.copyCheckpoint(DataDirectory.incoming(folder), Long.MAX_VALUE);
      pin = copy.pin();
      requireEpoch(source.log().lastEpoch(), epoch);
      source.tiering().acquire(DataDirectory.incoming(folder));
      new ImageMark(0, copy.redoSequence(), copy.endSequence(), copy.epochs())
          .write(RealDisk.at(DataDirectory.incoming(folder)));
      Failure failure = new Failure();
      int databases = new CheckpointSource(source.keyspace()).databases().spaces().size();
      StorageOptions options = options(source, Math.max(databases, source.options().databases()));
      Storage storage =
          Storage.open(
              folder,
              options,
              Tiering.readOnly(source.tiering().reader()),
              clock,
              new SplittableRandom(epoch),
              failure);
      LogFollower follower = start(storage, threads);
      return new RunningClone(source, epoch, committedSequence, follower, pin, failure);
    } catch (IOException | RuntimeException e) {
      if (pin != null) {
        pin.close();
      }
      CloneInstall.discard(member);
      throw e;
    }
  }

  private static LogFollower start(Storage storage, ThreadFactory threads) throws IOException {
    if (storage.imageOutcome() != ImageOutcome.INSTALLED) {
      storage.close();
      throw new IOException(
          "the checkpoint is corrupt and cannot be cloned. Resync this copy first");
    }
    return LogFollower.start(storage, threads);
  }

  private static StorageOptions options(Storage source, int databases) {
    StorageOptions own = source.options();
    long nodeBytes = MEMORY_BYTES * (own.memory().shares() + 1); // limits are the whole node's
    long allowedBytes = source.evictor().maxBytes();
    return own.withLog(
            own.log()
                .withRingBytes(Math.min(own.log().ringBytes(), LOG_BYTES))
                .withSegmentBytes(Math.min(own.log().segmentBytes(), LOG_BYTES))
                .withRetainedBytes(0)
                .withSyncPolicy(SyncPolicy.EVERYSEC)
                .withForceTruncate(false))
        .withCheckpoint(
            own.checkpoint().withIntervalMs(CHECKPOINT_INTERVAL_MS).withRedoBytes(REDO_BYTES))
        .withRocks(
            own.rocks()
                .withWriteBufferBytes(Math.min(own.rocks().writeBufferBytes(), WRITE_BUFFER_BYTES))
                .withOpenFiles(Math.min(own.rocks().openFiles(), OPEN_FILES)))
        .withDatabases(databases)
        .withColdReadThreads(ReaderThreads.fixed(1))
        .withEncodingLimits(source.keyspace().limits())
        .withMaxMemoryBytes(allowedBytes > 0 ? Math.min(allowedBytes, nodeBytes) : nodeBytes);
  }

  /// Copies and applies one batch of committed frames.
  ///
  /// @return whether there was one
  /// @throws IOException if the source has left the epoch or closed, or if the disk is nearly full:
  ///   the clone can only be closed
  public boolean step() throws IOException {
    boolean isFed = feed(committedSequence.getAsLong());
    follower.apply();
    shortenReplay();
    return isFed;
  }

  /// The allowance doubles with each checkpoint, because a busy source writes more than the least
  /// while one runs.
  private void shortenReplay() {
    if (lagBytes() <= NEAR_BYTES && checkpoint.isDone() && replayBytes() > allowedReplayBytes) {
      checkpoint = follower.storage().checkpoint();
      allowedReplayBytes = Math.min(2 * allowedReplayBytes, MOST_REPLAY_BYTES);
    }
  }

  /// Whether it lacks little, and a start on its files would replay little.
  public boolean isNear() {
    return lagBytes() <= NEAR_BYTES && checkpoint.isDone() && replayBytes() <= allowedReplayBytes;
  }

  /// The end of the last frame that it has.
  public long sequence() {
    return sequence;
  }

  /// Committed bytes of the source's log that the clone lacks.
  public long lagBytes() {
    return Math.max(0, committedSequence.getAsLong() - sequence);
  }

  /// Bytes of its log that a start would replay now.
  public long replayBytes() {
    return sequence - follower.storage().redoSequence();
  }

  /// What of its log would survive a power cut.
  public long durableSequence() {
    return follower.storage().log().durableSequence();
  }

  /// Makes its log end at `endSequence`, durably. From then on a crash leaves a clone with exactly
  /// the source's data as of that sequence. The last frames are not applied: the next step or start
  /// does that.
  ///
  /// @param endSequence the end of the source's log, which its primary has committed
  /// @return false if the source, a standby, has not received that much yet
  /// @throws IOException as [#step] does, and if the clone has later frames
  public boolean syncThrough(long endSequence) throws IOException {
    while (feed(endSequence)) {}
    if (sequence > endSequence) {
      throw new IOException(
          "the clone is at sequence %d, after the split's sequence %d"
              .formatted(sequence, endSequence));
    }
    if (sequence < endSequence) {
      return false;
    }
    follower.requireConsistent();
    follower.storage().log().flush();
    return true;
  }

  /// Releases the source's log, the memory and the threads. The files stay. A second call does
  /// nothing.
  @Override
  public void close() throws IOException {
    if (!isClosed) {
      isClosed = true;
      try (follower;
          pin) {
        reader.close();
      }
    }
  }

  private boolean feed(long limitSequence) throws IOException {
    requireUsable();
    int[] bytes = new int[1];
    source.whileLogStands(() -> bytes[0] = read(limitSequence));
    for (int at = 0; at < bytes[0]; at += FrameDescriptor.length(reader.address() + at)) {
      requireEpoch(Math.max(epoch, FrameDescriptor.epoch(reader.address() + at)), epoch);
      follower.append(reader.address() + at);
    }
    sequence = follower.sequence();
    pin.moveTo(sequence);
    return bytes[0] > 0;
  }

  private int read(long limitSequence) throws IOException {
    requireEpoch(source.log().lastEpoch(), epoch);
    if (source.log().appendedSequence() < sequence) {
      throw new IOException("the source has rolled back frames that its clone has");
    }
    return reader.read(limitSequence);
  }

  private void requireUsable() throws IOException {
    Invariant.check(!isClosed, "a closed clone is used", sequence, epoch);
    Throwable cause = failure.cause;
    if (cause != null) {
      throw new IOException("the clone's storage has failed: " + cause.getMessage(), cause);
    }
    if (pin.isExpired() || source.diskReserve().isTouched()) {
      throw new IOException("the disk has no space for a clone. Free some, then split again");
    }
  }

  private static void requireEpoch(int found, int epoch) throws IOException {
    if (found != epoch) {
      throw new IOException(
          "the source is in epoch %d, and its clone belongs to epoch %d".formatted(found, epoch));
    }
  }

  /// Remembers a failure of the clone's background threads, which must not stop the node.
  private static final class Failure implements StorageListener {

    private volatile @Nullable Throwable cause;

    @Override
    public void storageFailed(Throwable failed) {
      cause = failed;
    }

    @Override
    public void checkpointCorrupt(IOException found) {
      cause = found;
    }

    @Override
    public void checkpointLacksSpace(StoreFullException shortage) {
      cause = shortage;
    }
  }
}
