package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectType;
import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.PutOutcome;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;

/// Changes one sorted set and records each change. Valid until the transaction ends.
public final class ZSetEditor {

  private final KeyspaceTxn txn;
  private final Entry entry;
  private final ZSetValue value;

  ZSetEditor(KeyspaceTxn txn, Entry entry) {
    this.txn = txn;
    this.entry = entry;
    this.value = (ZSetValue) entry.value(ValueType.ZSET);
  }

  /// The sorted set as it is now, to be read only.
  public ZSetValue value() {
    return value;
  }

  /// Gives a member this score, which is a number.
  public PutOutcome put(Bytes member, double score) {
    if (txn.isReplay()) {
      return putUnrecorded(member, score);
    }
    if (value.hasColdPages()) {
      ColdPages.require(txn, value, () -> value.want(member, score));
    }
    EffectWriter effects = txn.effects();
    long mark = effects.mark();
    effects.zsetPut(entry, score, member);
    keep(member, score);
    PutOutcome outcome = putUnrecorded(member, score);
    if (outcome == PutOutcome.SAME) {
      effects.takeBack(mark, entry);
    }
    return outcome;
  }

  /// Removes a member; returns whether it was there.
  public boolean remove(Bytes member) {
    if (txn.isReplay()) {
      return removeUnrecorded(member);
    }
    if (value.hasColdPages()) {
      ColdPages.require(txn, value, () -> value.want(member));
    }
    EffectWriter effects = txn.effects();
    long mark = effects.mark();
    effects.member(EffectType.ZSET_REMOVE, entry, member);
    keep(member, Double.NaN);
    boolean isRemoved = removeUnrecorded(member);
    if (!isRemoved) {
      effects.takeBack(mark, entry);
    }
    return isRemoved;
  }

  private PutOutcome putUnrecorded(Bytes member, double score) {
    PutOutcome outcome = value.put(member, score, txn.keyspace().limits());
    if (outcome != PutOutcome.SAME) {
      entry.valueChanged();
    }
    return outcome;
  }

  private boolean removeUnrecorded(Bytes member) {
    boolean isRemoved = value.remove(member);
    if (isRemoved) {
      entry.valueChanged();
    }
    return isRemoved;
  }

  /// Notes the score of a member for an undo, if it will change: the pages of an unchanged
  /// collection can be evicted, and an undo cannot read them.
  ///
  /// @param score the new one; NaN for a removal
  private void keep(Bytes member, double score) {
    if (txn.changes().mustFollow(entry)) {
      double former = value.scoreOr(member, Double.NaN);
      if (former == score || (Double.isNaN(former) && Double.isNaN(score))) {
        return;
      }
      txn.undoLog()
          .add(
              member.length(),
              () -> {
                ZSetEditor now = new ZSetEditor(txn, entry);
                if (Double.isNaN(former)) {
                  now.remove(member);
                } else {
                  now.put(member, former);
                }
              });
    }
  }
}
