package io.trivet.storage.txn;

import io.trivet.storage.effect.DigestRange;
import io.trivet.storage.event.ChangeListener;
import io.trivet.storage.event.KeyReader;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.LinkConflictException;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.log.LogAppender;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.table.SlotLocks;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StateDigest;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The life cycle of a transaction: [#begin], lock the slots, work on keys, [#commit], [#unlock].
/// The owner hands it to command handlers as a [KeyspaceTxn], which has none of this (ADR 0087).
///
/// Threads: one, the owner's. The object is reused from transaction to transaction.
public final class OwnedTxn extends KeyspaceTxn implements AutoCloseable {
  private long replayedSequence;
  private boolean keepsTime;

  /// A transaction object for one thread.
  ///
  /// @param appender null for a transaction that logs nothing
  public OwnedTxn(Keyspace keyspace, @Nullable LogAppender appender) {
    this(keyspace, appender, keyspace.locks());
  }

  private OwnedTxn(Keyspace keyspace, @Nullable LogAppender appender, SlotLocks locks) {
    super(keyspace, appender, locks);
  }

  /// A transaction that only reads, or applies what is logged already.
  public static OwnedTxn unlogged(Keyspace keyspace) {
    return new OwnedTxn(keyspace, null);
  }

  /// [#unlogged] for slots that another thread holds on its behalf: its own locks exclude nobody.
  public static OwnedTxn withoutLocks(Keyspace keyspace) {
    return new OwnedTxn(keyspace, null, new SlotLocks());
  }

  // Begin

  /// Starts a transaction in a numbered database. `clockMs` is the primary's clock, milliseconds
  /// since 1970: deadlines are judged by it, and it goes into the frame.
  public void begin(int databaseNumber, long clockMs) {
    useDatabase(databaseNumber);
    nowMs = clockMs;
    keepsTime = false;
    observedSequence = INITIAL_STATE;
    touchesAccessClock = true;
    isReadOnly = false;
    showsExpiredMirrors = false;
    isReplay = false;
    lookup.raiseMisses(false);
    reads.begin();
    reserved.begin();
    heap.forget();
  }

  /// Starts the application of a logged frame: its effects change only entries of older versions
  /// and are not logged again, and nothing expires by this node's clock.
  ///
  /// @param accessedAtMs when the keys count as used; 0: not at all
  void beginReplay(long sequence, long accessedAtMs) {
    begin(0, accessedAtMs);
    isReplay = true;
    replayedSequence = sequence;
    touchesAccessClock = accessedAtMs != 0;
    if (accessedAtMs != 0) {
      keyspace().scriptClock().replayed(accessedAtMs);
    }
  }

  /// Changes nothing from now until the commit: on a standby, and for reads that must leave no
  /// trace. A key whose expiry has passed is absent, as it would be if its deletion were logged,
  /// but nothing is deleted or logged, which is for the primary alone (I30).
  public void readOnly() {
    isReadOnly = true;
    hasMetExpired = false;
    reserved.readOnly(keyspace());
  }

  /// Whether it has hidden an expired key or field, which the primary may have extended in time.
  public boolean hidesExpired() {
    return isReadOnly && hasMetExpired;
  }

  /// Until the next [#begin], mirrored keys and fields are visible after their expiry. A copy must
  /// include them, because their owner's later effects assume them (M7).
  public void showExpiredMirrors() {
    showsExpiredMirrors = true;
  }

  /// Its commands will change no key, so only exclusive reservations are in its way. Unlike a
  /// [#readOnly] transaction, it still deletes what has expired.
  public void expectOnlyReads() {
    reserved.onlyReads();
  }

  /// [#readOnly], for digests and for loading: it leaves the access clocks alone, and shows no
  /// client a value, so reservations do not concern it.
  public void inspect() {
    readOnly();
    keepAccessClock();
    reserved.exempt();
  }

  /// Until the next [#begin], this reservation is not in its way, and the time stays that of its
  /// holder.
  public void actFor(Reservation holder) {
    reserved.actFor(holder);
    keepsTime = true;
  }

  @Override
  public void nextReadBatch(int databaseNumber) {
    if (holdsAll()) {
      useDatabase(databaseNumber);
      keepAccessClock();
      return;
    }
    if (!held.isEmpty()) { // else it may just have been made lasting, and stays so
      commit();
      unlock();
    }
    begin(databaseNumber, nowMs);
    inspect();
  }

  /// Sets whether the next command updates the LRU and LFU clocks.
  public void touchAccessClock(boolean isTrue) {
    touchesAccessClock = isTrue;
  }

  /// It works for a client that tracks keys, which keeps those that are looked at next, or does
  /// not.
  public void readFor(KeyReader client, boolean isKept) {
    reads.readFor(client, isKept);
  }

  /// What follows is done for other clients.
  ///
  /// @throws ReservedException if it has only read so far, and may not change those keys
  public void serveOthers() {
    reserved.beginWrites(entries);
    lookup.raiseMisses(false);
    heap.serveOthers();
    reads.stopNoting();
    reads.shareAuthorship();
  }

  // Lock

  /// From now on, a transaction that waits for a slot before it has used any key reads the time
  /// again. Otherwise a key could expire as it is set.
  public void readTimeAfterWaits(Clock clock) {
    held.afterWait(() -> {
      if (!keepsTime && entries.size() == 0) {
        nowMs = clock.wallMs();
      }
    });
  }

  /// For event loops: locking throws [SlotTakenException] instead of waiting for a [#lasting] one.
  public void impatient() {
    held.impatient();
  }

  /// From now, when it holds nothing, until [#unlock] it may hold slots for long, gets them in any
  /// order by [#tryLock] and [#lockAll], and reads cold keys itself as far as memory has room for
  /// them at once. Never on an event loop, and one transaction of a keyspace at a time.
  public void lasting() {
    held.lasting();
  }

  /// Runs work in which even a [#lasting] transaction misses the keys with remote values. It still
  /// fetches pages.
  public <T> T withoutRemoteReads(Supplier<T> work) {
    return lookup.withoutRemoteReads(work);
  }

  public void lock(int slot) {
    held.lock(slot);
  }

  /// Returns false, without the lock, if the [#lasting] transaction has the slot.
  public boolean lockUnlessLasting(int slot) {
    return held.lockUnlessLasting(slot);
  }

  /// Locks the slot of a key whose bytes stay at `key` until the commit: they are not copied.
  public void lockKey(long key, int keyLength) {
    int slot = keyspace().slotOf(key, keyLength);
    held.lock(slot);
    lookup.expect(slot, key, keyLength);
  }

  /// Takes one more slot if it is free at once, or if the transaction is [#lasting].
  public boolean tryLock(int slot) {
    return held.tryLock(slot);
  }

  public void unlock() {
    held.unlock();
  }

  /// [#remove] for a deferred key, whose deferral the caller ends after the commit.
  public boolean removeDeferred(Bytes key) {
    return changes.remove(lookup.outdatedEntry(key));
  }

  // Roll back

  @Override
  public void keepUndo() {
    super.keepUndo();
  }

  /// Takes back all that was changed since [#keepUndo]; the commit follows as always.
  public void takeBack() {
    if (undoLog.isKept()) {
      isReplay = true; // so that nothing of it is recorded
      undoLog.undo(changes);
      isReplay = false;
    }
    events.forgetMisses();
  }

  /// The lookups so far count as neither hits nor misses.
  public void discardLookups() {
    lookup.discardCounts();
  }

  /// An exception has broken off what this transaction was for; its commit follows as always.
  ///
  /// A lack of room, a cold page or a reservation takes back all that an undo was kept for. If half
  /// of the changes remain, the log fails, which ends the process: it cannot tell of them (I15,
  /// I19).
  public void breakOff(Throwable cause) {
    boolean lacksRoom = cause instanceof FrameTooLargeException || cause instanceof NoRoomException;
    boolean mustWait = cause instanceof ColdMissException || cause instanceof ReservedException;
    if (lacksRoom || mustWait) {
      lookup.discardCounts();
    }
    if (lacksRoom || cause instanceof LinkConflictException || (mustWait && frame.ownBytes() > 0)) {
      takeBack();
    } else if (mustWait) {
      events.forgetMisses();
    }
    if (frame.ownBytes() > 0) {
      frame.fail(cause);
      forget();
    }
  }

  // Commit

  /// Ends the transaction: appends the frame, if there were effects, and gives the changed entries
  /// its sequence. Slots stay locked. Returns the sequence, or 0 if nothing was changed.
  ///
  /// Where an exception ended the work, [#breakOff] comes first. A commit that throws has failed
  /// the log, and holds no lock any more.
  public long commit() {
    try {
      return append();
    } catch (RuntimeException | Error e) {
      frame.fail(e);
      forget();
      held.unlock();
      throw e;
    }
  }

  private long append() {
    changes.finish(entries);
    long appended =
        frame.append(
            keyspace().epoch(),
            frame.hasEffects() ? keyspace().scriptClock().frameMs(nowMs) : nowMs);
    long sequence = isReplay ? replayedSequence : appended;
    ChangeListener listener = keyspace().changeListener();
    if (listener != null) {
      reads.tell(listener, entries, databases.isFlushed(), Math.max(observedSequence, sequence));
    }
    Keyspace.WriteObserver observer = appended == 0 ? null : keyspace().writeObserver();
    if (observer != null) {
      entries.showWritten(observer);
    }
    entries.stamp(sequence, keyspace().databases().watchedKeys());
    databases.stamp(sequence);
    observe(sequence);
    events.tell(observedSequence);
    forget();
    return sequence;
  }

  /// Ends the transaction without a trace of what it met.
  void forget() {
    databases.forget();
    undoLog.forget();
    heap.forget();
    events.forget();
    entries.clear();
    pages.forget();
    keys.reset();
    lookup.forget();
  }

  /// The highest version that was read or written: what was answered holds once it is committed.
  public long observedSequence() {
    return observedSequence;
  }

  /// How many different keys it has met since begin.
  public int keyCount() {
    return entries.size();
  }

  /// Shows the keys that were changed since begin, with their numbered databases.
  public void changedKeys(ChangedKeyVisitor visitor) {
    entries.showChanged(visitor);
  }

  /// Makes the frame depend on a durable frame of another shard, which ends at `sequence` (T13).
  /// Call it last before the commit, when nothing can miss a cold key any more.
  public void dependOn(int shard, int epoch, long sequence) {
    requireWritable();
    frame.effects().dependsOn(shard, epoch, sequence);
  }

  // Background work

  /// Meets a key as every first look does, but of a hash removes only so many of the fields that
  /// are due; returns whether more are. Nothing else may be asked of the key until the commit.
  public boolean expireSome(Bytes key, int mostFields) {
    return lookup.expireSome(key, mostFields);
  }

  /// Marks the place at which a digest is taken; the range's slot stays locked from the digest to
  /// the commit.
  public void digestMark(DigestRange range) {
    requireWritable();
    effects().digestMark(range);
  }

  /// Tells the digest of what a mark named.
  ///
  /// @param markSequence what the mark's commit returned
  public void digestSum(long markSequence, StateDigest digest) {
    requireWritable();
    effects().digestSum(markSequence, digest.keys(), digest.sum());
  }

  @Override
  public void close() {
    keys.close();
    frame.close();
  }
}
