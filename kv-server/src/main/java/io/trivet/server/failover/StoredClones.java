package io.trivet.server.failover;

import io.trivet.server.cluster.host.OpenClone;
import io.trivet.server.cluster.host.StoredClone;
import io.trivet.storage.member.CloneInstall;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.VolatileClone;
import io.trivet.storage.member.VolatileClones;
import io.trivet.storage.snapshot.RunningClone;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ThreadFactory;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/// The clones of a copy whose data is in a directory.
///
/// @param directories of this node's members, by shard
/// @param random draws the identities
public record StoredClones(
    int shard,
    Storage storage,
    LongSupplier committedSequence,
    IntFunction<Path> directories,
    VolatileClones volatileClones,
    Clock clock,
    RandomGenerator random,
    ThreadFactory threads)
    implements CloneSource {
  @Override
  public OpenClone begin(int child, int epoch) throws IOException {
    Path member = directories.apply(child);
    if (storage.keyspace().isVolatile()) {
      return beginVolatile(member, epoch);
    }
    RunningClone running =
        RunningClone.begin(storage, epoch, committedSequence, member, clock, threads);
    try {
      ClonedCopy named = ClonedCopy.identify(member, epoch, random);
      return new Open(running, new StoredClone(named.incarnation(), epoch));
    } catch (IOException e) {
      try {
        running.close();
      } finally {
        CloneInstall.discard(member);
      }
      throw e;
    }
  }

  private OpenClone beginVolatile(Path member, int epoch) throws IOException {
    VolatileClone clone = volatileClones.begin(storage, epoch, member);
    try {
      ClonedCopy named = ClonedCopy.identify(member, epoch, random);
      return new OpenVolatile(clone, new StoredClone(named.incarnation(), epoch));
    } catch (IOException e) {
      volatileClones.discard(member);
      CloneInstall.discard(member);
      throw e;
    }
  }

  /// It follows no WAL, so it is always near, and has nothing to close.
  private record OpenVolatile(VolatileClone running, StoredClone identity) implements OpenClone {
    @Override
    public long sequence() {
      return running.sequence();
    }

    @Override
    public boolean step() throws IOException {
      running.requireUsable();
      return false;
    }

    @Override
    public boolean isNear() {
      return true;
    }

    @Override
    public boolean syncThrough(long endSequence) throws IOException {
      return running.syncThrough(endSequence);
    }

    @Override
    public void close() {}
  }

  private record Open(RunningClone running, StoredClone identity) implements OpenClone {
    @Override
    public long sequence() {
      return running.sequence();
    }

    @Override
    public boolean step() throws IOException {
      return running.step();
    }

    @Override
    public boolean isNear() {
      return running.isNear();
    }

    @Override
    public boolean syncThrough(long endSequence) throws IOException {
      return running.syncThrough(endSequence);
    }

    @Override
    public void close() throws IOException {
      running.close();
    }
  }
}
