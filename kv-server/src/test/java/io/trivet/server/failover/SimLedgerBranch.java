package io.trivet.server.failover;

import io.trivet.server.crossshard.host.DraftBranch;
import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.Refusal;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.storage.draft.Draft;
import io.trivet.storage.draft.DraftBatches;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.reservation.Reservations;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A branch with a real reservation and draft. Its one step appends its bytes to its one list.
final class SimLedgerBranch implements DraftBranch {
  private final SimShardHost host;
  private final Reservations reservations;
  private final Draft draft;
  private final AttemptId attempt;
  private @Nullable DraftBatches batches;
  private Claims claims = new Claims();
  private @Nullable Reservation reservation;
  private boolean isReleased;

  SimLedgerBranch(SimShardHost host, AttemptId attempt, Draft draft) {
    this.attempt = attempt;
    this.host = host;
    this.reservations = host.server.storage().keyspace().reservations();
    this.draft = draft;
  }

  static Claims claims(List<Claim> claims) {
    Claim.Key only = (Claim.Key) claims.getFirst();
    return Claims.of(new DatabaseKey(0, only.key()), LockMode.EXCLUSIVE);
  }

  void restore(List<Claim> restored) {
    claims = claims(restored);
    reservation = reservations.restore(claims);
  }

  @Override
  public void reserve(
      List<Claim> wanted,
      List<Watch> watches,
      boolean mayWait,
      Runnable granted,
      Consumer<Refusal> refused) {
    claims = claims(wanted);
    reservation = reservations.tryReserve(claims);
    if (reservation != null) {
      granted.run();
    } else if (mayWait) {
      reservation =
          reservations.reserve(claims, _ -> host.server.loop().execute(() -> ifHeld(granted)));
    } else {
      refused.accept(new Refusal.Conflict());
    }
  }

  private void ifHeld(Runnable action) {
    if (!isReleased) {
      action.run();
    }
  }

  @Override
  public void execute(Bytes element, Consumer<Bytes> result, Consumer<Refusal> refused) {
    try {
      host.run(txn -> draft.step(txn, holder(), claims, () -> append(txn, element)));
    } catch (ColdMissException miss) {
      host.load(miss.keys(), _ -> execute(element, result, refused));
      return;
    }
    result.accept(element);
  }

  private Bytes append(OwnedTxn txn, Bytes element) {
    Bytes key = claims.keys().keySet().iterator().next().key();
    txn.requireResident(key);
    txn.edit(CollectionType.LIST, key).pushLast(element);
    return element;
  }

  @Override
  public long draftBytes() {
    return draft.bytes();
  }

  @Override
  public Bytes draft() {
    return draft.encode();
  }

  @Override
  public long readSequence() {
    return host.server.storage().log().appendedSequence();
  }

  @Override
  public @Nullable Refusal secureRoom() {
    return null;
  }

  @Override
  public void markOverdue(int shard) {}

  @Override
  public AttemptId attempt() {
    return attempt;
  }

  @Override
  public DraftBatches batches() {
    if (batches == null) {
      batches = draft.batches(holder());
    }
    return batches;
  }

  private Reservation holder() {
    return Objects.requireNonNull(reservation);
  }

  @Override
  public void release() {
    isReleased = true;
    if (reservation != null) {
      reservation.release();
    }
  }
}
