package io.trivet.storage.txn;

import io.trivet.storage.key.Slot;
import io.trivet.storage.table.SlotLocks;
import java.util.Arrays;
import java.util.BitSet;

/// The slot locks that one transaction holds. Threads: one.
final class HeldSlots {

  private final SlotLocks locks;

  /// Those that were locked together, ascending.
  private int[] slots = new int[8];

  private int count;

  /// Those that came later, in any order.
  private final BitSet added = new BitSet();

  private boolean all;
  private boolean isImpatient;
  private boolean isLasting;
  private Runnable afterWait = () -> {};

  HeldSlots(SlotLocks locks) {
    this.locks = locks;
  }

  /// From now on [SlotTakenException] is thrown where a lasting transaction would be waited for.
  void impatient() {
    isImpatient = true;
  }

  /// Runs an action whenever it may have waited for a slot.
  void afterWait(Runnable action) {
    afterWait = action;
  }

  /// Until [#unlock] this is the lasting transaction; it holds nothing yet.
  void lasting() {
    locks.lastingThread(Thread.currentThread());
    isLasting = true;
  }

  boolean isLasting() {
    return isLasting;
  }

  void lock(int slot) {
    while (!take(slot)) {
      giveWay(slot);
    }
    slots[0] = slot;
    count = 1;
  }

  /// Returns false, without the lock, if the lasting transaction has the slot.
  boolean lockUnlessLasting(int slot) {
    boolean isTaken = take(slot);
    slots[0] = slot;
    count = isTaken ? 1 : 0;
    return isTaken;
  }

  /// Locks the first `wanted` of `unordered`, each once, in ascending order.
  void lock(int[] unordered, int wanted) {
    if (wanted == 1) {
      lock(unordered[0]);
      return;
    }
    if (slots.length < wanted) {
      slots = new int[Math.max(wanted, 2 * slots.length)];
    }
    if (wanted == 2) {
      slots[0] = Math.min(unordered[0], unordered[1]);
      slots[1] = Math.max(unordered[0], unordered[1]);
    } else {
      System.arraycopy(unordered, 0, slots, 0, wanted);
      Arrays.sort(slots, 0, wanted);
    }
    int distinct = 0;
    for (int i = 0; i < wanted; i++) {
      if (distinct == 0 || slots[distinct - 1] != slots[i]) {
        slots[distinct++] = slots[i];
      }
    }
    count = 0;
    while (count < distinct) {
      int slot = slots[count];
      if (take(slot)) {
        count++;
      } else {
        unlock();
        giveWay(slot);
      }
    }
  }

  /// Locks all; only the lasting transaction may hold some already.
  void lockAll() {
    int slot = 0;
    while (slot < Slot.COUNT) {
      if ((isLasting && holds(slot)) || take(slot)) {
        slot++;
      } else {
        unlockBelow(slot);
        giveWay(slot);
        slot = 0;
      }
    }
    all = true;
  }

  /// Takes one more slot if it is free at once: out of order, so waiting could be for ever. The
  /// lasting transaction does wait, since whoever waits for it lets go.
  boolean tryLock(int slot) {
    if (holds(slot)) {
      return true;
    }
    if (!(isLasting ? take(slot) : locks.tryLock(slot))) {
      return false;
    }
    added.set(slot);
    return true;
  }

  /// Returns false if another transaction, the lasting one, has the slot.
  private boolean take(int slot) {
    if (isLasting) {
      locks.lockLasting(slot);
    } else if (locks.tryLock(slot)) {
      return true;
    } else if (!locks.lockUnlessLasting(slot)) {
      return false;
    }
    afterWait.run();
    return true;
  }

  /// Waits, holding nothing, until the lasting transaction has let a slot go.
  private void giveWay(int slot) {
    if (isImpatient) {
      throw new SlotTakenException();
    }
    locks.lock(slot);
    locks.unlock(slot);
    afterWait.run();
  }

  boolean holds(int slot) {
    return all || Arrays.binarySearch(slots, 0, count, slot) >= 0 || added.get(slot);
  }

  boolean holdsAll() {
    return all;
  }

  boolean isEmpty() {
    return !all && count == 0 && added.isEmpty();
  }

  void unlock() {
    if (all) {
      unlockBelow(Slot.COUNT);
    } else {
      for (int i = 0; i < count; i++) {
        locks.unlock(slots[i]);
      }
    }
    if (!added.isEmpty()) {
      unlockAdded();
    }
    all = false;
    count = 0;
    if (isLasting) {
      isLasting = false;
      locks.lastingThread(null);
    }
  }

  private void unlockAdded() {
    for (int slot = added.nextSetBit(0); slot >= 0 && !all; slot = added.nextSetBit(slot + 1)) {
      locks.unlock(slot);
    }
    added.clear();
  }

  private void unlockBelow(int toSlot) {
    for (int slot = 0; slot < toSlot; slot++) {
      locks.unlock(slot);
    }
  }
}
