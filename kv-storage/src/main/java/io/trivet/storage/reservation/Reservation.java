package io.trivet.storage.reservation;

import java.util.function.Consumer;

/// A request in [Reservations]: waiting at first, then granted, until it is released.
///
/// Threads: any; its state is guarded by the monitor of its table.
public final class Reservation {
  /// In place of the number of a shard.
  public static final int NO_SHARD = -1;

  enum State {
    WAITING,
    GRANTED,
    RELEASED
  }

  final Claims claims;

  /// Whether it comes from [Reservations#admit], and so excludes no command.
  final boolean isAdmission;

  final Consumer<Reservation> onGrant;
  State state = State.WAITING;
  int unavailableShard = NO_SHARD;
  boolean allowsScans;
  boolean isFinishing;

  /// Its place in the order of arrival, from 1 on; 0 if it was restored.
  long arrival;

  private final Reservations table;

  Reservation(
      Reservations table, Claims claims, boolean isAdmission, Consumer<Reservation> onGrant) {
    this.table = table;
    this.claims = new Claims().addAll(claims);
    this.isAdmission = isAdmission;
    this.onGrant = onGrant;
  }

  /// Whether it is granted now, and includes all of `wanted`.
  public boolean holds(Claims wanted) {
    synchronized (table) {
      return state == State.GRANTED && claims.covers(wanted);
    }
  }

  /// See [Claims#bytes].
  public long claimBytes(int overheadBytes) {
    synchronized (table) {
      return claims.bytes(overheadBytes);
    }
  }

  /// A copy of all that it claims, with its extensions.
  public Claims claims() {
    synchronized (table) {
      return new Claims().addAll(claims);
    }
  }

  /// Adds claims to a granted reservation, ahead of all who wait, or does nothing and returns false
  /// if another one holds any of them in conflict. It never waits, which could deadlock.
  public boolean tryExtend(Claims more) {
    return table.tryExtend(this, more);
  }

  /// Sets whether scans may pass this reservation, granted or waiting. That is safe while its
  /// transaction cannot have committed. The callbacks of those who are granted run on this thread.
  public void allowScans(boolean isAllowed) {
    table.allowScans(this, isAllowed);
  }

  /// Marks a granted reservation whose transaction is applied in batches, which can take long.
  /// Admissions to the whole shard then let others pass, whose callbacks run on this thread.
  public void markFinishing() {
    table.markFinishing(this);
  }

  /// Whether it admits a command that lists or counts keys.
  boolean isScan() {
    return isAdmission && claims.shard() == LockMode.SHARED;
  }

  /// Whether it and a scan exclude each other.
  boolean excludesScans() {
    return !isAdmission && !allowsScans && claims.hasExclusive();
  }

  /// Marks a granted reservation as overdue: it will last until an unavailable shard returns. All
  /// requests that wait for it, now or later, are refused. Their callbacks may run on this thread.
  ///
  /// @param shard [#NO_SHARD] removes the mark
  public void markOverdue(int shard) {
    table.markOverdue(this, shard);
  }

  /// The shard that an overdue holder waits for, if this request was refused; else [#NO_SHARD].
  public int unavailableShard() {
    synchronized (table) {
      return unavailableShard;
    }
  }

  /// Releases it, or takes it out of the queue; a second call does nothing. The callbacks of those
  /// who are granted next run on this thread, so it must hold no slot lock.
  public void release() {
    table.release(this);
  }
}
