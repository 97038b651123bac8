package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectType;
import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.ValueType;

/// Changes one set and records each change. Valid until the transaction ends.
public final class SetEditor {

  private final KeyspaceTxn txn;
  private final Entry entry;
  private final SetValue value;

  SetEditor(KeyspaceTxn txn, Entry entry) {
    this.txn = txn;
    this.entry = entry;
    this.value = (SetValue) entry.value(ValueType.SET);
  }

  /// The set as it is now, to be read only.
  public SetValue value() {
    return value;
  }

  /// Adds a member; returns whether it is new.
  public boolean add(Bytes member) {
    return change(EffectType.SET_ADD, member);
  }

  /// Removes a member; returns whether it was there.
  public boolean remove(Bytes member) {
    return change(EffectType.SET_REMOVE, member);
  }

  private boolean change(EffectType type, Bytes member) {
    if (txn.isReplay()) {
      return changeUnrecorded(type, member);
    }
    if (!value.isPacked() && value.contains(member) == (type == EffectType.SET_ADD)) {
      return false; // a second look costs less than an effect that is taken back
    }
    EffectWriter effects = txn.effects();
    long mark = effects.mark();
    effects.member(type, entry, member);
    boolean isChanged = changeUnrecorded(type, member);
    if (!isChanged) {
      effects.takeBack(mark, entry);
    } else if (txn.changes().mustFollow(entry)) {
      EffectType back = type == EffectType.SET_ADD ? EffectType.SET_REMOVE : EffectType.SET_ADD;
      txn.undoLog().add(member.length(), () -> new SetEditor(txn, entry).change(back, member));
    }
    return isChanged;
  }

  private boolean changeUnrecorded(EffectType type, Bytes member) {
    boolean isChanged =
        type == EffectType.SET_ADD
            ? value.add(member, txn.keyspace().limits())
            : value.remove(member);
    if (isChanged) {
      entry.valueChanged();
    }
    return isChanged;
  }
}
