package io.trivet.storage.digest;

import io.trivet.storage.effect.DigestRange;
import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.PageAddress;
import io.trivet.storage.memory.Native;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.table.ColdRow;
import io.trivet.storage.table.ColdString;
import io.trivet.storage.table.KeyArena;
import io.trivet.storage.table.RecordDescriptor;
import io.trivet.storage.table.SlotTable;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionSnapshot;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.StateDigest;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a digest takes from memory, range by range.
///
/// An entry counts as its record says: a key whose expiry has passed is there until its deletion is
/// logged, on every copy.
///
/// Threads: one, under the lock of the range's slot.
public final class DigestSource implements AutoCloseable {

  /// Keys and bytes that one range should have at most: about a fifth of a millisecond.
  private static final long MOST_KEYS = 512;

  private static final int MOST_BYTES = 256 << 10;

  /// A slot is not divided further for the number of its keys, because a copy with another seed
  /// walks over the whole slot for each range.
  private static final long MOST_PARTS = 64;

  private final Keyspace keyspace;
  private final KeyArena keys = new KeyArena();

  public DigestSource(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /// What memory does not know of a space in the range.
  ///
  /// @param known keys of the range of which memory has the truth, be it that they are gone; null
  ///   if it knows all keys
  /// @param values of which memory has all but the content
  /// @param coldRows the store's keys of the [ColdRow]s
  public record Rest(
      int space,
      int database,
      @Nullable Set<Bytes> known,
      List<ColdValue> values,
      List<Bytes> coldRows) {
    /// Closes the snapshots of its values.
    public void close() {
      for (ColdValue each : values) {
        if (each.paged != null) {
          each.paged.snapshot.close();
          each.paged.address.close();
        }
      }
    }
  }

  /// A collection or string whose content is to be read without the lock.
  ///
  /// @param paged the collection, if it is in memory at least in part; the receiver closes it
  public record ColdValue(Bytes key, EntryRow entry, @Nullable Paged paged) {}

  /// The pages of a collection that are in memory, and where the others are.
  public record Paged(CollectionSnapshot snapshot, PageAddress address) {}

  /// A range that begins at `fromOrder` and is as large as a digest should be at once. A single
  /// value may be larger.
  public DigestRange range(int slot, long fromOrder) {
    long liveKeys = 0;
    for (SlotTable table : keyspace.tables(slot)) {
      liveKeys += table.liveKeys();
    }
    long parts = Math.clamp((liveKeys + MOST_KEYS - 1) / MOST_KEYS, 1, MOST_PARTS);
    long width = (DigestRange.ORDER_END + parts - 1) / parts;
    long toOrder = Math.min(fromOrder + width, DigestRange.ORDER_END);
    DigestRange range = new DigestRange(slot, keyspace.hashSeed(), fromOrder, toOrder);
    while (range.toOrder() - fromOrder > 1 && bytesInMemory(range) > MOST_BYTES) {
      long half = fromOrder + (range.toOrder() - fromOrder) / 2;
      range = new DigestRange(slot, keyspace.hashSeed(), fromOrder, half);
    }
    return range;
  }

  /// Adds what memory has of a range in the databases that there are now, and of the libraries.
  ///
  /// @return what the store must be asked for, by ascending space
  /// @throws io.trivet.storage.value.CorruptValueException if a packed value is damaged
  public List<Rest> add(DigestRange range, StateDigest digest) {
    List<Rest> rests = new ArrayList<>();
    try {
      for (SlotTable table : keyspace.tables(range.slot())) {
        int database = table.space().database();
        if (database != Space.NONE && database != Space.OF_STAGING) {
          Set<Bytes> known = table.isComplete() ? null : new HashSet<>();
          Rest rest =
              new Rest(table.space().id(), database, known, new ArrayList<>(), new ArrayList<>());
          rests.add(rest);
          walk(range, table, record -> add(table, record, rest, digest));
        }
      }
    } catch (CorruptValueException e) {
      rests.forEach(Rest::close);
      throw e;
    }
    rests.removeIf(rest -> rest.known == null && rest.values.isEmpty() && rest.coldRows.isEmpty());
    rests.sort(Comparator.comparingInt(Rest::space));
    return rests;
  }

  /// Whether a key belongs to a range of its slot.
  public boolean contains(DigestRange range, byte[] key) {
    long address = keys.copy(key);
    long hash = KeyHash.of(address, key.length, range.hashSeed());
    keys.reset();
    return range.contains(KeyHash.order(hash));
  }

  /// Whether ranges with this seed are ranges of this node's own order.
  public boolean isOrderedBy(long hashSeed) {
    return hashSeed == keyspace.hashSeed();
  }

  @Override
  public void close() {
    keys.close();
  }

  private void add(SlotTable table, long record, Rest rest, StateDigest digest) {
    byte[] key = copy(RecordDescriptor.keyAddress(record), RecordDescriptor.keyLength(record));
    if (rest.known != null) {
      rest.known.add(Bytes.of(key));
    }
    if (RecordDescriptor.isTombstone(record)) {
      return;
    }
    long expiresAtMs = RecordDescriptor.expiresAtMs(record);
    RecordKind kind = RecordDescriptor.kind(record);
    if (ColdRow.is(record)) {
      rest.coldRows.add(
          Bytes.of(
              new StoreKey()
                  .entry(rest.space, table.slot(), KeyHash.order(table.hashOf(record)), key)
                  .copy()));
      return;
    }
    if (ColdString.is(record)) {
      EntryRow entry =
          EntryRow.ofChunks(
              0, kind, expiresAtMs, ColdString.length(record), ColdString.chunksVersion(record));
      rest.values.add(new ColdValue(Bytes.of(key), entry, null));
      return;
    }
    Paged paged = null;
    if (RecordDescriptor.isExpanded(record)) {
      CollectionValue collection = expanded(table, record);
      PagedForm form = collection.paged();
      if (form == null || (!collection.hasColdPages() && collection.contentBytes() <= MOST_BYTES)) {
        digest.addCollection(rest.database, key, expiresAtMs, collection);
        return;
      }
      PageAddress address =
          keyspace.transfers().address(form.location(), rest.space, table.slot(), Bytes.of(key));
      paged = new Paged(new CollectionSnapshot(form), address);
    }
    if (kind.isString() && valueLength(record) > MOST_BYTES) {
      digest.addString(rest.database, key, expiresAtMs, hash(record));
      return;
    }
    byte[] value = copy(RecordDescriptor.valueAddress(record), valueLength(record));
    if (kind.isExpanded()) {
      rest.values.add(
          new ColdValue(
              Bytes.of(key), EntryRow.ofCollection(kind, expiresAtMs, Bytes.of(value)), paged));
    } else {
      add(rest.database, key, expiresAtMs, kind, value, digest);
    }
  }

  /// The hash of a large string, of which only a piece is on the heap at a time.
  private static StateDigest.StringHash hash(long record) {
    int length = valueLength(record);
    StateDigest.StringHash hash = new StateDigest.StringHash(length);
    for (int at = 0; at < length; at += MOST_BYTES) {
      int piece = Math.min(MOST_BYTES, length - at);
      hash.add(copy(RecordDescriptor.valueAddress(record) + at, piece));
    }
    return hash;
  }

  /// Adds a key that holds a string or a packed collection.
  ///
  /// @param value bytes as records and rows have them; the call takes them over
  /// @throws io.trivet.storage.value.CorruptValueException if they are damaged
  public static void add(
      int database,
      byte[] key,
      long expiresAtMs,
      RecordKind kind,
      byte[] value,
      StateDigest digest) {
    ValueType type = kind.type();
    Encoding encoding = kind.encoding();
    if (kind.isString() || type == null || encoding == null) {
      digest.addString(database, key, expiresAtMs, value, 0, value.length);
    } else {
      CollectionValue packed = CollectionValue.ofPacked(type, encoding, value);
      digest.addCollection(database, key, expiresAtMs, packed);
    }
  }

  private long bytesInMemory(DigestRange range) {
    long[] bytes = new long[1];
    for (SlotTable table : keyspace.tables(range.slot())) {
      walk(range, table, record -> bytes[0] += valueBytes(table, record));
    }
    return bytes[0];
  }

  private static long valueBytes(SlotTable table, long record) {
    return RecordDescriptor.isExpanded(record)
        ? expanded(table, record).residentBytes()
        : valueLength(record);
  }

  /// Shows the records of a range. They lie in the order of their hashes, displaced ones to the
  /// right of their bucket with no gap between.
  private void walk(DigestRange range, SlotTable table, RecordVisitor visitor) {
    boolean isOwnOrder = isOrderedBy(range.hashSeed());
    int cell = isOwnOrder ? table.bucketOfOrder(range.fromOrder()) : 0;
    int last = isOwnOrder ? table.bucketOfOrder(range.toOrder() - 1) : table.cellCount();
    for (; cell < table.cellCount(); cell++) {
      long record = table.record(cell);
      if (record == 0 && cell > last) {
        return;
      }
      if (record != 0 && range.contains(order(record, range.hashSeed()))) {
        visitor.visit(record);
      }
    }
  }

  private static long order(long record, long hashSeed) {
    return KeyHash.order(
        KeyHash.of(
            RecordDescriptor.keyAddress(record), RecordDescriptor.keyLength(record), hashSeed));
  }

  private static CollectionValue expanded(SlotTable table, long record) {
    return table.expanded().get(Native.getInt(RecordDescriptor.valueAddress(record)));
  }

  private static int valueLength(long record) {
    return RecordDescriptor.valueLength(record);
  }

  private static byte[] copy(long address, int length) {
    byte[] bytes = new byte[length];
    Native.copyOut(address, bytes, 0, length);
    return bytes;
  }

  /// Takes the address of a record.
  private interface RecordVisitor {
    void visit(long record);
  }
}
