package io.trivet.storage.cold;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.store.StoreException;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/// Memory for what is read before it is needed: only what is free.
///
/// Threads: any.
final class PrefetchRoom implements ReadRoom {
  /// The pages that a lasting transaction reads may exceed the room by so much. It keeps only the
  /// latest, and would have to start again whenever a writer has taken the last room.
  static final long PAGE_OVERDRAFT_BYTES = 8 << 20;

  private final Keyspace keyspace;
  private final long overdraftBytes;
  private final LongAdder taken = new LongAdder();
  private final Lock largeReads = new ReentrantLock();

  PrefetchRoom(Keyspace keyspace) {
    this(keyspace, 0);
  }

  /// What is free, and so many bytes more.
  PrefetchRoom(Keyspace keyspace, long overdraftBytes) {
    this.keyspace = keyspace;
    this.overdraftBytes = overdraftBytes;
  }

  @Override
  public void beginLarge() {
    largeReads.lock();
  }

  @Override
  public void endLarge() {
    largeReads.unlock();
  }

  @Override
  public void beginKey() throws StoreException {
    take(0, true);
  }

  @Override
  public void take(long bytes, boolean isCollection) throws StoreException {
    taken.add(bytes);
    if (!keyspace.hasRoom(taken.sum() - overdraftBytes, isCollection)) {
      throw new StoreException("a key is not read before its time", new MemoryFullException(bytes));
    }
  }

  @Override
  public void giveBack(long bytes, boolean isCollection) {
    taken.add(-bytes);
  }
}
