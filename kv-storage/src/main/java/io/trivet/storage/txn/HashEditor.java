package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectType;
import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ValueType;

/// Changes one hash and records each change. Valid until the transaction ends.
public final class HashEditor {

  /// Names of expired fields that are on the heap at a time.
  private static final int FIELDS_AT_ONCE = 256;

  private final KeyspaceTxn txn;
  private final Entry entry;
  private final HashValue value;

  HashEditor(KeyspaceTxn txn, Entry entry) {
    this.txn = txn;
    this.entry = entry;
    this.value = (HashValue) entry.value(ValueType.HASH);
    txn.events().beginFields();
  }

  /// The hash as it is now, to be read only.
  public HashValue value() {
    return DueFields.areHidden(txn, value) ? value.withoutDue(txn.nowMs()) : value;
  }

  /// Sets a field, which does not expire then; returns whether it is new.
  public boolean put(Bytes field, Bytes newValue) {
    require(field, HashValue.NEVER);
    if (!txn.isReplay()) {
      txn.effects().hashPut(entry, field, newValue);
      report(field);
      keep(field);
    }
    boolean wasHidden = DueFields.isHidden(txn, value, field);
    boolean isNew = value.put(field, newValue, txn.keyspace().limits()) || wasHidden;
    entry.valueChanged();
    return isNew;
  }

  /// Sets a field; its time stays.
  public void putKeepingExpiry(Bytes field, Bytes newValue) {
    long expiresAtMs = value().expiresAtMs(field);
    put(field, newValue);
    setExpiry(field, expiresAtMs);
  }

  /// Sets when a field expires, if there is such a field; [HashValue#NEVER] removes its time.
  ///
  /// @param expiresAtMs milliseconds since 1970, behind the transaction's time
  public void expireAt(Bytes field, long expiresAtMs) {
    // With a clock that is behind the watermark, the field would be deleted at once.
    long atMs =
        expiresAtMs <= txn.nowMs() || txn.isReplay()
            ? expiresAtMs
            : Math.max(expiresAtMs, value.watermarkMs() + 1);
    require(field, atMs);
    report(field);
    setExpiry(field, atMs);
  }

  private void setExpiry(Bytes field, long expiresAtMs) {
    if (value.expiresAtMs(field) == expiresAtMs || !value().has(field)) {
      return;
    }
    if (!txn.isReplay()) {
      txn.effects().hashSetExpiry(entry, expiresAtMs, field);
      keep(field);
    }
    value.expireAt(field, expiresAtMs);
    entry.valueChanged();
  }

  /// Removes so many of the fields that expire first. One effect tells of all, so that it fits into
  /// a frame however many they are.
  void expire(int count) {
    ColdPages.require(txn, value, () -> value.wantFirstToExpire(count));
    if (!txn.isReplay()) {
      txn.effects().hashExpire(entry, count);
    }
    for (int left = count; left > 0; left -= FIELDS_AT_ONCE) {
      for (Bytes field : value.firstToExpire(Math.min(left, FIELDS_AT_ONCE))) {
        keep(field);
        removeUnrecorded(field);
      }
    }
  }

  /// Deletes all fields with a time up to this one, without reading them (ADR 0128).
  void raiseWatermark(long ms) {
    if (!txn.isReplay()) {
      txn.effects().hashWatermark(entry, ms);
      keepWatermark();
    }
    value.watermarkMs(ms);
    entry.valueChanged();
  }

  private void keepWatermark() {
    if (txn.changes().mustFollow(entry)) {
      long formerMs = value.watermarkMs();
      long firstMs = value.firstExpiryMs();
      txn.undoLog()
          .add(() -> {
            HashValue now = (HashValue) entry.value(ValueType.HASH);
            if (formerMs == HashValue.NEVER) {
              now.removeWatermark(firstMs);
            } else {
              now.watermarkMs(formerMs);
            }
            entry.valueChanged();
          });
    }
  }

  /// Removes a field; returns whether it was there.
  public boolean remove(Bytes field) {
    if (txn.isReplay()) {
      return removeUnrecorded(field);
    }
    require(field, HashValue.NEVER);
    if (DueFields.isHidden(txn, value, field)) {
      return false;
    }
    EffectWriter effects = txn.effects();
    long mark = effects.mark();
    effects.member(EffectType.HASH_REMOVE, entry, field);
    // The pages of an unchanged hash can be evicted, and an undo cannot read them.
    if (txn.changes().mustFollow(entry) && value.has(field)) {
      keep(field);
    }
    boolean isRemoved = removeUnrecorded(field);
    if (!isRemoved) {
      effects.takeBack(mark, entry);
    } else if (value.size() > 0 && value().size() == 0) {
      entry.leftOnlyHiddenFields();
    }
    return isRemoved;
  }

  private boolean removeUnrecorded(Bytes field) {
    boolean isRemoved = value.remove(field);
    if (isRemoved) {
      report(field);
      entry.valueChanged();
    }
    return isRemoved;
  }

  private void require(Bytes field, long expiresAtMs) {
    if (value.hasColdPages()) {
      ColdPages.require(txn, value, () -> value.want(field, expiresAtMs));
    }
  }

  /// Names a field in the keyspace event that follows.
  private void report(Bytes field) {
    if (!txn.isReplay()) {
      txn.events().changingField(entry, field);
    }
  }

  /// Notes what a field holds, for an undo.
  private void keep(Bytes field) {
    if (txn.changes().mustFollow(entry)) {
      Bytes former = value.get(field);
      long expiresAtMs = value.expiresAtMs(field);
      if (expiresAtMs != HashValue.NEVER && expiresAtMs <= value.watermarkMs()) {
        keepWatermark(); // it ends with the last field that it covers
      }
      txn.undoLog()
          .add(
              field.length() + (former == null ? 0L : former.length()),
              () -> {
                HashEditor now = new HashEditor(txn, entry);
                if (former == null) {
                  now.remove(field);
                } else {
                  now.put(field, former);
                  now.expireAt(field, expiresAtMs);
                }
              });
    }
  }
}
