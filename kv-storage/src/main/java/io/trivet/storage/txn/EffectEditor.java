package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.StringPutReader;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.StringEncoding;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.memory.Native;
import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// Changes entries as the effects of a logged frame say, within a transaction that logs nothing.
///
/// Use: [#begin], lock the slots, load what the effects need, `apply` each, commit, [#end], unlock.
///
/// Threads: the transaction's.
public final class EffectEditor {

  private final OwnedTxn txn;
  private final Keyspace keyspace;
  private final boolean isLive;
  private long sequence;
  private @Nullable EffectRecord former;
  private @Nullable Entry formerEntry;

  /// An editor for `txn`, which nobody else uses.
  ///
  /// @param isLive whether memory and store together are exactly what each frame was made for
  public EffectEditor(OwnedTxn txn, boolean isLive) {
    this.txn = txn;
    this.keyspace = txn.keyspace();
    this.isLive = isLive;
  }

  /// Begins the transaction for one frame.
  ///
  /// @param accessedAtMs when the keys count as used, milliseconds since 1970; 0: not at all
  public void begin(long frameSequence, long accessedAtMs) {
    sequence = frameSequence;
    txn.beginReplay(frameSequence, accessedAtMs);
  }

  /// The entry of an effect's key.
  ///
  /// @throws io.trivet.storage.keyspace.ColdMissException if it must be loaded first
  public Entry find(EffectRecord effect) {
    return txn.lookup().entryInSpace(effect.space(), effect.key());
  }

  /// The entry of a transfer's source, if the frame is newer. Its slot may have been dropped only
  /// after the store got the target.
  ///
  /// @throws io.trivet.storage.keyspace.ColdMissException if it must be loaded first
  public @Nullable Entry findSource(EffectRecord.Transfer effect) {
    if (keyspace.droppedSlots().has(effect.sourceSpace(), keyspace.slotOf(effect.source()))) {
      return null;
    }
    Entry source = txn.lookup().entryInSpace(effect.sourceSpace(), effect.source());
    return isNews(source) ? source : null;
  }

  /// Whether the frame is newer than this entry.
  public boolean isNews(Entry entry) {
    return entry.version() < sequence;
  }

  /// Makes sure that the entry's collection is in memory, if it has one.
  ///
  /// @throws io.trivet.storage.keyspace.ColdMissException if it must be loaded first
  public void requireValue(Entry entry) {
    txn.lookup().requireValue(entry);
  }

  /// The stream that an entry holds.
  public StreamView stream(Entry entry) {
    return new StreamView(txn, entry);
  }

  /// Applies an effect if the frame is newer than its entry. All that it needs is in memory.
  public void apply(EffectRecord effect) {
    if (effect instanceof EffectRecord.AssignSpace assign) {
      txn.databases().assignReplayed(assign.database(), keyspace.databases().known(assign.space()));
      return;
    }
    if (effect instanceof EffectRecord.SetRules set) {
      txn.databases().setReplayedRules(set);
      return;
    }
    if (effect instanceof EffectRecord.KeepSlots keep) {
      txn.databases().keepReplayed(keep.slots());
      return;
    }
    if (effect instanceof EffectRecord.OfNothing) {
      return;
    }
    Entry entry = entry(effect);
    if (isNews(entry)) {
      applyNews(entry, effect);
      if (entry.isLive()) {
        txn.touch(entry);
      }
    }
  }

  /// Applies an effect that puts a string, from the native memory of its frame.
  public void apply(StringPutReader put) {
    Entry entry = txn.lookup().entryInSpace(put.space(), put.key());
    if (isNews(entry)) {
      RecordKind kind = StringEncoding.kindOf(put.encoding());
      int length = put.valueLength();
      long target = txn.changes().prepareString(entry, kind, length, put.expiresAtMs());
      Native.copy(put.valueAddress(), target, length);
      txn.touch(entry);
    }
  }

  /// Forgets the frame's entries, whether or not it was committed.
  public void end() {
    txn.forget();
    former = null;
    formerEntry = null;
  }

  private Entry entry(EffectRecord effect) {
    Entry entry = formerEntry;
    if (entry != null && EffectRecord.isSameKey(effect, former)) {
      txn.changes().settle(entry);
      return entry;
    }
    if (entry != null) { // a frame may change more packed collections than the heap holds
      txn.changes().settle(entry);
      entry.releasePacked();
    }
    entry =
        isLive && effect instanceof EffectRecord.PutString put
            ? txn.lookup().entryPutOver(put.space(), put.key(), put.replaced())
            : txn.lookup().entryInSpace(effect.space(), effect.key());
    former = effect;
    formerEntry = entry;
    return entry;
  }

  /// Applies an effect that is newer than the entry. If the store knows of a later deletion,
  /// earlier effects meet less than they were made for, even a remnant of another type; the
  /// deletion, which is still to come, makes an end of that.
  private void applyNews(Entry entry, EffectRecord effect) {
    try {
      apply(entry, effect);
    } catch (WrongTypeException e) {
      txn.changes().discard(entry);
      apply(entry, effect);
    }
  }

  /// Applies an effect whatever the entry's version. Outside of a replay the editors record it.
  void apply(Entry entry, EffectRecord effect) {
    switch (effect) {
      case EffectRecord.PutString e -> putString(entry, e);
      case EffectRecord.PutCollection e ->
          txn.changes().putCollection(entry, CollectionEffect.read(e, keyspace), e.expiresAtMs());
      case EffectRecord.Transfer e -> transfer(entry, e);
      case EffectRecord.AppendChunk e -> new StagedValues(txn).replay(entry, e.chunk());
      case EffectRecord.Delete _ -> txn.changes().remove(entry);
      case EffectRecord.SetExpiry e -> txn.changes().expireAt(entry, e.expiresAtMs());
      case EffectRecord.PutRange e ->
          txn.changes().putRange(entry, Math.toIntExact(e.offset()), e.value());
      case EffectRecord.HashPut e -> new HashEditor(txn, entry).put(e.field(), e.value());
      case EffectRecord.HashRemove e -> new HashEditor(txn, entry).remove(e.field());
      case EffectRecord.HashSetExpiry e ->
          new HashEditor(txn, entry).expireAt(e.field(), e.expiresAtMs());
      case EffectRecord.HashExpire e -> new HashEditor(txn, entry).expire(e.count());
      case EffectRecord.HashWatermark e -> new HashEditor(txn, entry).raiseWatermark(e.timeMs());
      case EffectRecord.SetAdd e -> new SetEditor(txn, entry).add(e.member());
      case EffectRecord.SetRemove e -> new SetEditor(txn, entry).remove(e.member());
      case EffectRecord.ZSetPut e -> new ZSetEditor(txn, entry).put(e.member(), e.score());
      case EffectRecord.ZSetRemove e -> new ZSetEditor(txn, entry).remove(e.member());
      case EffectRecord.OfStream e -> new StreamEditor(txn, entry).apply(e.change());
      case EffectRecord.ListPush e -> push(new ListEditor(txn, entry), e.first(), e.element());
      case EffectRecord.ListPop e ->
          new ListEditor(txn, entry).pop(e.first(), Math.toIntExact(e.count()));
      case EffectRecord.ListSet e ->
          new ListEditor(txn, entry).set(Math.toIntExact(e.index()), e.element());
      case EffectRecord.ListInsert e ->
          insert(new ListEditor(txn, entry), Math.toIntExact(e.index()), e.element());
      case EffectRecord.ListRemove e -> new ListEditor(txn, entry).remove(e.count(), e.element());
      case EffectRecord.ListRemoveAt e ->
          new ListEditor(txn, entry).removeAt(Math.toIntExact(e.index()));
      case EffectRecord.ListTrim e ->
          trim(new ListEditor(txn, entry), Math.toIntExact(e.from()), Math.toIntExact(e.to()));
      case EffectRecord.AssignSpace _,
          EffectRecord.KeepSlots _,
          EffectRecord.SetRules _,
          EffectRecord.OfNothing _ ->
          throw new IllegalStateException("has no entry");
    }
  }

  private void transfer(Entry entry, EffectRecord.Transfer effect) {
    Entry source = findSource(effect);
    if (source == null) {
      txn.changes().delete(entry);
    } else {
      txn.changes().transfers().replay(source, entry, effect.isMove(), effect.expiresAtMs());
    }
  }

  private void putString(Entry entry, EffectRecord.PutString effect) {
    Bytes value = effect.value();
    RecordKind kind = StringEncoding.kindOf(effect.encoding());
    long target = txn.changes().prepareString(entry, kind, value.length(), effect.expiresAtMs());
    Native.copyIn(value.array(), 0, value.length(), target);
  }

  private static void push(ListEditor list, boolean first, Bytes element) {
    if (first) {
      list.pushFirst(element);
    } else {
      list.pushLast(element);
    }
  }

  private static void insert(ListEditor list, int index, Bytes element) {
    list.insertAt(Math.min(index, list.value().size()), element);
  }

  private static void trim(ListEditor list, int from, int to) {
    int size = list.value().size();
    list.trim(Math.min(from, size), Math.min(to, size));
  }
}
