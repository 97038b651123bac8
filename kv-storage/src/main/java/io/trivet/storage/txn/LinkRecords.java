package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.table.KeyCounts;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;

/// The names under which a shard stores its links (ADR 0181).
///
/// They are strings with the hash tag `{links}` in the space of the [Libraries], so flushes keep
/// them and both halves of a split have them. Only a reservation of the whole shard covers them.
///
/// | id | value |
/// |---|---|
/// | `link:NAME` | the link's record |
/// | `part:NAME:INDEX` | a chunk of its stored part |
/// | `pin` | the sequence from which each link needs the WAL, in decimal and separated by commas |
///
/// Persistent, from peer version 4 on: never change.
public final class LinkRecords {
  private static final String TAG = "{links}";
  private static final String LINK = "link:";

  /// Their slot, in another group of [KeyCounts] than [Libraries#SLOT].
  public static final int SLOT = Slot.of(Bytes.utf8(TAG).array());

  /// The id of the WAL pin.
  public static final Bytes PIN = Bytes.utf8("pin");

  /// The key of the WAL pin. Reserving it waits for any holder of the whole shard.
  public static final DatabaseKey PIN_KEY =
      new DatabaseKey(Space.OF_LIBRARIES, Bytes.utf8(TAG + PIN));

  private LinkRecords() {}

  /// Access to the records by their ids.
  public static TransactionRecords in(OwnedTxn txn) {
    return new TransactionRecords(
        txn, txn.keyspace().databases().libraries(), Bytes.utf8(TAG), SLOT);
  }

  /// Whether the shard has any. Takes no lock.
  public static boolean exist(Keyspace keyspace) {
    return keyspace.databases().libraries().counts().running(SLOT / KeyCounts.GROUP_SLOTS) > 0;
  }

  /// The id of a link's record.
  public static Bytes link(String name) {
    return Bytes.utf8(LINK + name);
  }

  /// Whether an id comes from [#link].
  public static boolean isLink(Bytes id) {
    return id.toString().startsWith(LINK);
  }

  /// The id of a chunk of a link's stored part.
  public static Bytes chunk(String name, int index) {
    return Bytes.utf8("part:" + name + ":" + index);
  }

  /// Whether an effect changes one of these records.
  public static boolean areChangedBy(EffectRecord effect) {
    return effect.space() == Libraries.SPACE && !effect.key().equals(Libraries.KEY);
  }
}
