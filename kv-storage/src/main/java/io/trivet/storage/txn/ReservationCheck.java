package io.trivet.storage.txn;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.reservation.Reservations;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// Keeps one transaction away from what others have reserved (ADR 0088).
///
/// A key is checked once, at the first look, because a command looks at all its keys before its
/// first change. Whether it will change this key is not known then, so the transaction counts as a
/// writer unless its owner has said otherwise.
///
/// Each check throws [ReservedException]. Threads: the transaction's.
final class ReservationCheck {
  private final Reservations table;
  private final boolean isLogged;
  private @Nullable Reservation holder;
  private @Nullable Claims stepScope;
  private boolean onlyReads;
  private boolean isExempt;
  private boolean isPartial;

  /// Set for a read-only transaction, which may be on a standby.
  private @Nullable Keyspace readOnlyKeyspace;

  /// @param isLogged false for a transaction that replays or inspects, and is never checked
  ReservationCheck(Reservations table, boolean isLogged) {
    this.table = table;
    this.isLogged = isLogged;
  }

  /// A transaction begins, as a writer without a reservation.
  void begin() {
    if (holder != null) { // storing a reference costs the collector's fence
      holder = null;
    }
    onlyReads = false;
    isExempt = !isLogged;
    isPartial = false;
    if (readOnlyKeyspace != null) {
      readOnlyKeyspace = null;
    }
  }

  void actFor(Reservation reservation) {
    holder = reservation;
  }

  /// Sets the only keys that a step of a draft may look at, which are reserved; null after it.
  void stepScope(@Nullable Claims scope) {
    stepScope = scope;
  }

  /// Whether the transaction makes a step of a draft.
  boolean isInStep() {
    return stepScope != null;
  }

  void onlyReads() {
    onlyReads = true;
  }

  /// The transaction can change nothing.
  void readOnly(Keyspace keyspace) {
    onlyReads = true;
    readOnlyKeyspace = keyspace;
  }

  /// The holder has applied only a part of its draft, so the transaction serves no blocked client.
  void holdsPartialState() {
    isPartial = true;
  }

  /// A standby has no reservations that would hide a partly applied draft (T14).
  private void requireWholeDrafts() {
    if (readOnlyKeyspace != null
        && !isExempt
        && TransactionRecords.hasUnreservedProgress(readOnlyKeyspace)) {
      throw new ReservedException(Claims.ofShard(LockMode.SHARED));
    }
  }

  void exempt() {
    isExempt = true;
  }

  /// The transaction is about to look at a key for the first time.
  void firstLook(Space space, long key, int keyLength, long hash) {
    requireWholeDrafts();
    if (!table.isEmpty()
        && !isExempt
        && space.id() != Space.RECORDS_ID
        && space.id() != Space.STAGING_ID
        && (stepScope != null || table.mayCover(hash))) {
      byte[] name = new byte[keyLength];
      Native.copyOut(key, name, 0, keyLength);
      require(new DatabaseKey(space.database(), Bytes.of(name)), intent(space));
    }
  }

  /// Every FCALL reads the libraries, so their writers declare themselves by [#changesLibraries].
  private LockMode intent(Space space) {
    return onlyReads || space.id() == Space.LIBRARIES_ID ? LockMode.SHARED : LockMode.EXCLUSIVE;
  }

  /// The transaction is about to change the function libraries.
  void changesLibraries() {
    if (!table.isEmpty() && !isExempt) {
      require(DraftPart.LIBRARIES, LockMode.EXCLUSIVE);
    }
  }

  /// The transaction is about to change a key that it has looked at, though it may be a reader.
  void requireChangeable(Entry entry) {
    if (onlyReads && !table.isEmpty() && !isExempt && table.mayCover(entry.hash())) {
      require(keyOf(entry), LockMode.EXCLUSIVE);
    }
  }

  static DatabaseKey keyOf(Entry entry) {
    return new DatabaseKey(entry.table().space().database(), entry.key());
  }

  /// A reader becomes a writer.
  void beginWrites(EntrySet entries) {
    if (isPartial) {
      throw new ReservedException(Claims.ofShard(LockMode.EXCLUSIVE));
    }
    for (int i = 0; onlyReads && i < entries.size(); i++) {
      requireChangeable(entries.get(i));
    }
    onlyReads = false;
  }

  /// The transaction is about to list or to replace keys that it does not name.
  void requireShard(LockMode mode) {
    requireWholeDrafts();
    if (table.isEmpty() || isExempt) {
      return;
    }
    if (stepScope != null) {
      requireInScope(stepScope.shard() != null);
    } else if (mode == LockMode.SHARED
        ? table.excludesScan(holder)
        : table.excludes(Claims.ofShard(mode), holder)) {
      throw new ReservedException(Claims.ofShard(mode));
    }
  }

  /// A scan is about to omit a key as expired. A holder that it has passed may have extended the
  /// key's expiry in time.
  void omitsExpired(int database, Bytes key) {
    if (!table.isEmpty() && !isExempt && stepScope == null) {
      require(new DatabaseKey(database, key), LockMode.SHARED);
    }
  }

  private void require(DatabaseKey key, LockMode mode) {
    if (stepScope != null) {
      requireInScope(stepScope.covers(key, LockMode.SHARED));
    } else if (table.excludes(key, mode, holder)) {
      throw new ReservedException(Claims.of(key, mode));
    }
  }

  /// A step is rolled back in any case, so its draft checks afterwards what it has changed.
  private static void requireInScope(boolean isInScope) {
    if (!isInScope) {
      throw new IllegalStateException("a step of a draft uses keys outside its scope");
    }
  }
}
