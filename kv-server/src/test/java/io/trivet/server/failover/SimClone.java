package io.trivet.server.failover;

import static io.trivet.server.failover.SimWatch.check;

import io.trivet.raft.Incarnation;
import io.trivet.raft.agent.SimWorld;
import io.trivet.server.cluster.host.OpenClone;
import io.trivet.server.cluster.host.StoredClone;
import io.trivet.storage.checkpoint.CheckpointCopy;
import io.trivet.storage.log.LogBeginning;
import io.trivet.storage.log.LogPin;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.memory.Native;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.UUID;

/// A clone on a simulated machine. It is made on the disks of the child's copy, from an image of
/// the parent's store and the frames of its real WAL. Frames reach the disk only when it is synced
/// or closed, so a crash loses all that it may.
final class SimClone implements OpenClone {
  private static final int BATCH_BYTES = 1 << 13;

  /// Where its WAL ends on the disk.
  long durableSequence;

  boolean isDiscarded;

  private final SimServer source;
  private final SimCopy target;
  private final SimRun host;
  private final StoredClone identity;
  private final LogPin pin;
  private final ByteArrayOutputStream unsynced = new ByteArrayOutputStream();
  private long sequence;
  private boolean isClosed;

  /// @param host the run of the node that feeds it
  SimClone(SimServer source, SimCopy target, SimRun host, int epoch) throws IOException {
    SimWorld world = target.machine.world;
    check(!target.isRunning() && target.member() == null, "%s clones over a copy", target);
    this.source = source;
    this.target = target;
    this.host = host;
    UUID storageId = new UUID(world.random.nextLong(), world.random.nextLong());
    this.identity = new StoredClone(new Incarnation(storageId, target.machine.bootId()), epoch);
    requireEpoch();
    CheckpointCopy image = source.copy().store.image(source.storage().log(), source.committed());
    target.replace();
    target.store = source.copy().store.copy(world.random.split());
    new LogBeginning(image.redoSequence(), image.endSequence())
        .replaceLog(target.log, image.epochs());
    this.pin = image.pin();
    this.sequence = image.redoSequence();
    this.durableSequence = sequence;
  }

  /// Whether it still pins the parent's WAL.
  boolean isOpen() {
    return !isClosed && !host.isGone();
  }

  @Override
  public StoredClone identity() {
    return identity;
  }

  @Override
  public long sequence() {
    return sequence;
  }

  @Override
  public boolean step() throws IOException {
    return feed(source.committed());
  }

  @Override
  public boolean isNear() {
    return source.committed() - sequence < BATCH_BYTES;
  }

  @Override
  public boolean syncThrough(long endSequence) throws IOException {
    while (feed(endSequence)) {}
    if (sequence == endSequence
        && target.group.plant != SimPlant.SPLIT_NAMES_A_CLONE_THAT_HAS_NOT_SYNCED) {
      write();
    }
    return sequence == endSequence;
  }

  @Override
  public void close() throws IOException {
    isClosed = true;
    pin.close();
    write();
  }

  private boolean feed(long limitSequence) throws IOException {
    check(!isClosed, "%s feeds a closed clone", target);
    requireEpoch();
    try (LogReader reader = source.storage().log().reader(sequence, BATCH_BYTES)) {
      byte[] frames = new byte[reader.read(limitSequence)];
      Native.copyOut(reader.address(), frames, 0, frames.length);
      unsynced.writeBytes(frames);
      sequence += frames.length;
      pin.moveTo(sequence);
      return frames.length > 0;
    }
  }

  private void requireEpoch() throws IOException {
    if (source.isGone() || source.storage().log().lastEpoch() != identity.parentEpoch()) {
      throw new IOException("the source has closed, or left the epoch");
    }
  }

  private void write() throws IOException {
    byte[] frames = unsynced.toByteArray();
    unsynced.reset();
    if (frames.length == 0) {
      return;
    }
    long address = Native.allocate(frames.length);
    Native.copyIn(frames, 0, frames.length, address);
    try (Storage storage =
        SimStorage.recover(
            target.log,
            target.store,
            target.group.storageOptions(),
            target.machine,
            target.machine.world.random.split(),
            new StorageListener() {})) {
      ReceivingLog log = new ReceivingLog(storage);
      log.takeAll(address, frames.length);
      log.close();
      durableSequence = storage.log().flush();
    } finally {
      Native.free(address, frames.length);
    }
  }
}
