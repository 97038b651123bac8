package io.trivet.storage.table;

import io.trivet.storage.Invariant;
import io.trivet.storage.key.Slot;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// One lock for each slot.
///
/// A slot is held for well under a microsecond, by a digest for well under a millisecond, and
/// without input or output, so a thread that finds it taken spins first, then sleeps in growing
/// steps (the holder may have lost its processor, or have a long transaction). Not reentrant.
/// Several slots are locked in ascending order only.
///
/// The exception is the one *lasting* transaction, which may hold slots for as long as a script
/// runs. Nobody waits for one of those while holding another, so it takes them in any order.
/// Background threads should not wait for it, because writes to all keys depend on them: they skip
/// its slots ([#lockOrSkip]), or borrow one while it pauses ([#lockOrBorrow]).
///
/// Threads: any. Invariants: a slot is released by the thread that locked it.
public final class SlotLocks {

  private static final VarHandle LOCKED = MethodHandles.arrayElementVarHandle(int[].class);
  private static final int SPINS = 200;
  private static final long SLEEP_NS = 20_000;
  private static final long LONG_SLEEP_NS = 500_000;

  private static final int FREE = 0;
  private static final int HELD = 1;
  private static final int LASTING = 2;

  /// The thread of the lasting transaction has locked it once more, to bring a key in.
  private static final int ENTERED = 3;

  /// Another thread has it while the lasting transaction pauses in [#lend].
  private static final int BORROWED = 4;

  private final int[] locked = new int[Slot.COUNT];
  private volatile @Nullable Thread lastingThread;

  /// Held by the lasting transaction unless it pauses, and by a borrower. Fair, so that [#lend]
  /// lets all who wait go first.
  private final ReentrantLock turn = new ReentrantLock(true);

  public void lock(int slot) {
    while (!lockOrSkip(slot)) {
      LockSupport.parkNanos(LONG_SLEEP_NS);
    }
  }

  /// Returns false, without the lock, if a lasting transaction on another thread has it.
  public boolean lockOrSkip(int slot) {
    if (lockUnlessLasting(slot)) {
      return true;
    }
    boolean isOwn = Thread.currentThread().equals(lastingThread);
    if (isOwn) {
      LOCKED.setRelease(locked, slot, ENTERED);
    }
    return isOwn;
  }

  /// Locks a slot, or borrows it from the lasting transaction at its next [#lend]. A borrower may
  /// not change, move or free what that transaction can have looked up.
  @SuppressWarnings("LockNotBeforeTry") // a borrower keeps the turn until it unlocks the slot
  public void lockOrBorrow(int slot) {
    while (!lockOrSkip(slot)) {
      turn.lock();
      if (LOCKED.compareAndSet(locked, slot, LASTING, BORROWED)) {
        return;
      }
      turn.unlock();
    }
  }

  /// [#lockOrBorrow] of all slots. It waits for the lasting transaction before it holds any.
  public void lockOrBorrowAll() {
    turn.lock();
    try {
      for (int slot = 0; slot < Slot.COUNT; slot++) {
        lockOrBorrow(slot);
      }
    } finally {
      turn.unlock();
    }
  }

  /// Whether the caller, who has the slot, has borrowed it.
  public boolean isBorrowed(int slot) {
    return state(slot) == BORROWED;
  }

  /// Whether a thread waits for [#lend].
  public boolean hasBorrowers() {
    return turn.hasQueuedThreads();
  }

  /// Pauses the lasting transaction, which calls this, until the waiting borrowers are done.
  public void lend() {
    turn.unlock();
    turn.lock();
  }

  /// Returns false, without the lock, if the lasting transaction has it.
  public boolean lockUnlessLasting(int slot) {
    return tryLock(slot) || lockSlowly(slot);
  }

  public boolean tryLock(int slot) {
    return state(slot) == FREE && LOCKED.compareAndSet(locked, slot, FREE, HELD);
  }

  /// Reads the lock, for `Prefetcher`.
  public int touch(int slot) {
    return locked[slot];
  }

  /// Locks a slot for the lasting transaction, which does not have it yet.
  public void lockLasting(int slot) {
    lock(slot);
    LOCKED.setVolatile(locked, slot, LASTING);
  }

  /// Names the thread of the lasting transaction before its first lock, and null after its last.
  public void lastingThread(@Nullable Thread thread) {
    Thread before = lastingThread;
    if (thread != null && before != null) {
      Invariant.check(false, "two threads are lasting", before.threadId(), thread.threadId());
    }
    lastingThread = thread;
    if (thread == null) {
      turn.unlock();
    } else {
      turn.lock();
    }
  }

  public boolean hasLastingThread() {
    return lastingThread != null;
  }

  public void unlock(int slot) {
    int state = state(slot);
    LOCKED.setRelease(locked, slot, state > LASTING ? LASTING : FREE);
    if (state == BORROWED) {
      turn.unlock();
    }
  }

  /// For a keyspace that serves nobody, so that no transaction is lasting.
  public void lockAll() {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      lock(slot);
    }
  }

  public void unlockAll() {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      unlock(slot);
    }
  }

  private boolean lockSlowly(int slot) {
    for (int round = 0; state(slot) < LASTING; round++) {
      if (round < SPINS) {
        Thread.onSpinWait();
      } else {
        LockSupport.parkNanos(Math.min(SLEEP_NS * (round - SPINS + 1), LONG_SLEEP_NS));
      }
      if (tryLock(slot)) {
        return true;
      }
    }
    return false;
  }

  private int state(int slot) {
    return (int) LOCKED.getOpaque(locked, slot);
  }
}
