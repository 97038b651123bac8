package io.trivet.storage.draft;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.event.KeyEventListener;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.DraftEditor;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Lets a handler use keys of several shards (ADR 0094).
///
/// Their owners [#export] copies. One shard does a [#step] with those, which gives the changes.
/// Each shard then [adopts][#adopt] the changes of its own keys. Copies and changes are encoded as
/// drafts. The methods take their transaction and throw as [Draft#step] does.
///
/// Threads: the draft's.
public final class Borrowing {
  /// The end of a [#step].
  ///
  /// @param changes empty if no borrowed key has changed; all else is then saved in the draft
  public record Result<R>(R value, Bytes changes) {}

  private final Draft draft;
  private final Reservation holder;
  private final Predicate<Bytes> ownsKey;

  public Borrowing(Draft draft, Reservation holder, Predicate<Bytes> ownsKey) {
    this.draft = draft;
    this.holder = holder;
    this.ownsKey = ownsKey;
  }

  /// A copy of a key as the draft has left it, existing or not.
  ///
  /// @param withContent if false, the copy has only the key's type and expiry
  /// @throws FrameTooLargeException if the content is larger than `maxBytes`; it is not loaded then
  public Bytes export(OwnedTxn txn, DatabaseKey key, boolean withContent, int maxBytes) {
    DraftEditor editor = new DraftEditor(txn);
    List<DraftPart> copy = new ArrayList<>();
    Supplier<Boolean> work =
        () -> {
          editor.export(key, withContent, maxBytes);
          return true;
        };
    draft.run(txn, editor, holder, Claims.of(key, LockMode.SHARED), new Claims(), work, copy::add);
    return DraftCodec.encode(copy);
  }

  /// Runs work that also uses copies. If it changes any, nothing is saved: this shard must adopt
  /// the changes like the others.
  ///
  /// @param scope this shard's keys that the work may look at
  /// @param copies each may be followed by changes that earlier steps have made to it
  public <R> Result<R> step(OwnedTxn txn, Claims scope, List<Bytes> copies, Supplier<R> work) {
    List<DraftPart> parts =
        copies.stream().flatMap(copy -> DraftCodec.decode(copy).stream()).toList();
    Claims foreign = new Claims();
    parts.forEach(part -> foreign.addAll(changedKeys(part, false)));
    DraftEditor editor = new DraftEditor(txn);
    editor.borrow(parts, ownsKey);
    List<DraftPart> changes = new ArrayList<>();
    R value =
        draft.run(
            txn,
            editor,
            holder,
            scope,
            foreign,
            work,
            part -> {
              if (changedKeys(part, false).keys().isEmpty()) {
                draft.save(part, holder, editor);
              } else {
                changes.add(part);
              }
            });
    return new Result<>(value, changes.isEmpty() ? Bytes.EMPTY : DraftCodec.encode(changes));
  }

  /// Saves those of the changes that concern this shard's keys.
  public void adopt(OwnedTxn txn, Bytes changes) {
    List<DraftPart> parts = DraftCodec.decode(changes);
    Claims own = new Claims();
    parts.forEach(part -> own.addAll(changedKeys(part, true)));
    own.keys().keySet().forEach(key -> txn.keyspace().requireOwned(key.database(), key.key()));
    DraftEditor editor = new DraftEditor(txn);
    Supplier<Boolean> work =
        () -> {
          parts.forEach(part -> editor.adopt(withOwnEvents(part), own));
          return true;
        };
    draft.run(
        txn, editor, holder, own, new Claims(), work, part -> draft.save(part, holder, editor));
  }

  /// Whether to adopt these changes would do more than delete keys.
  public boolean addsData(Bytes changes) {
    List<EffectRecord> effects = new ArrayList<>();
    DraftCodec.decode(changes).forEach(part -> part.forEachEffect(effects::add));
    return effects.stream()
        .anyMatch(effect -> !(effect instanceof EffectRecord.Delete) && owns(effect.key()));
  }

  /// The keys of this shard, or those of the others, that a part changes; as shared claims, which
  /// are all that a scope needs.
  private Claims changedKeys(DraftPart part, boolean areOwn) {
    Claims keys = new Claims();
    Draft.changedBy(part).keys().keySet().stream()
        .filter(key -> owns(key.key()) == areOwn)
        .forEach(key -> keys.add(key, LockMode.SHARED));
    return keys;
  }

  private DraftPart withOwnEvents(DraftPart part) {
    List<KeyEventListener.Raised> events =
        part.events().stream().filter(event -> owns(event.key())).toList();
    return new DraftPart(
        part.databases(), part.effects(), part.accesses(), events, part.areEventsLost(), false);
  }

  private boolean owns(Bytes key) {
    return ownsKey.test(key);
  }
}
