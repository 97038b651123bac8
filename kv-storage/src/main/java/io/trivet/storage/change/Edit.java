package io.trivet.storage.change;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.snapshot.StoredValue;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.value.Bytes;

/// One step of a change, in terms of numbered databases.
public sealed interface Edit {
  /// The database of the one key that holds the function libraries.
  int LIBRARIES = DraftPart.LIBRARIES.database();

  /// An edit that changes one key.
  sealed interface OfKey extends Edit {
    int database();

    Bytes key();
  }

  /// An effect that depends only on its key. The effect's own space and key are ignored.
  record Effect(int database, Bytes key, EffectRecord effect) implements OfKey {

    /// The edit that deletes a key.
    public static Effect delete(int database, Bytes key) {
      return new Effect(database, key, ValueEffects.DELETE);
    }

    /// Whether it may refill a collection that `previous` has emptied, as LMOVE does within one
    /// list. A commit between the two would delete the key's expiry.
    public boolean mayRefill(Effect previous) {
      return previous.effect instanceof EffectRecord.ListPop
          && effect instanceof EffectRecord.ListPush
          && previous.database == database
          && previous.key.equals(key);
    }
  }

  /// The key gets a value that may be larger than memory.
  ///
  /// @param effects build it, whatever the key held
  record Put(int database, Bytes key, StoredValue.Parts<EffectRecord> effects) implements OfKey {}

  /// The key gets the collection of another key.
  ///
  /// @param isMove whether the next edit deletes the source
  record Copy(int database, Bytes key, DatabaseKey source, boolean isMove, long expiresAtMs)
      implements OfKey {}

  /// Deletes the keys of a database that have some slots at the source.
  record Flush(int database, SlotSpan slots, PlacementRules rules) implements Edit {

    /// The flush of all slots.
    public Flush(int database) {
      this(database, SlotSpan.ALL, PlacementRules.NONE);
    }

    /// Whether it covers all slots.
    public boolean isWhole() {
      return slots.equals(SlotSpan.ALL);
    }

    /// Whether it deletes this key.
    public boolean covers(Bytes key) {
      return slots.contains(rules.slotOf(key));
    }
  }

  /// Exchanges two databases.
  record Swap(int one, int other) implements Edit {

    /// The database whose keys `database` has afterwards.
    public int sourceOf(int database) {
      return database == one ? other : database == other ? one : database;
    }
  }
}
