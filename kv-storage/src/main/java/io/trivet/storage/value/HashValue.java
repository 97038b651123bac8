package io.trivet.storage.value;

import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A hash: fields with values.
///
/// Expanded by the first field or value longer than the limit, or by the first field too many.
///
/// Fields may have a time at which they expire (ADR 0023). The hash only keeps the times: whoever
/// has a clock removes what is due, or reads through [#withoutDue]. A packed hash has the bytes of
/// [TimedFields] while it has times; an expanded one has such rows from its first time on, for to
/// change their form is to write all of them anew.
public final class HashValue implements CollectionValue {
  /// In place of a time: the field does not expire.
  public static final long NEVER = 0;

  /// The latest time that a field can have, milliseconds since 1970: the limit of Redis's files.
  public static final long LATEST_MS = (1L << 48) - 1;

  private PackedFields packed;
  private @Nullable EntryTable table;
  private @Nullable FieldTimes times;
  private boolean hasStoredRows = true;
  private @Nullable Hidden hidden;

  /// What a view does not show: so many fields, whose times are up to `nowMs`.
  private static final class Hidden {
    final long nowMs;
    final int count;
    @Nullable HashValue rest;

    Hidden(long nowMs, int count) {
      this.nowMs = nowMs;
      this.count = count;
    }
  }

  private HashValue(PackedFields packed, @Nullable EntryTable table, @Nullable FieldTimes times) {
    this.packed = packed;
    this.times = times;
    this.table = table;
  }

  /// An empty packed hash.
  public static HashValue create() {
    return new HashValue(new PackedFields(PackedBuffer.empty()), null, null);
  }

  /// A hash over packed bytes, which it takes over.
  ///
  /// @throws CorruptValueException if the count is damaged
  public static HashValue ofPacked(byte[] packed) {
    return new HashValue(new PackedFields(PackedBuffer.of(packed)), null, null);
  }

  /// [#ofPacked] of a hash with times.
  static HashValue ofPackedWithTimes(byte[] packed) {
    return new HashValue(TimedFields.fields(packed), null, TimedFields.times(packed));
  }

  /// An expanded hash of the entries read from its rows.
  ///
  /// @param times null if the rows have none
  static HashValue ofStoredEntries(EntryTable table, @Nullable FieldTimes times) {
    return new HashValue(new PackedFields(PackedBuffer.empty()), table, times);
  }

  @Override
  public ValueType type() {
    return ValueType.HASH;
  }

  @Override
  public Encoding encoding() {
    if (times == null) {
      return table == null ? Encoding.LISTPACK : Encoding.HASHTABLE;
    }
    return table == null ? Encoding.LISTPACK_EX : Encoding.HASHTABLE_EX;
  }

  @Override
  public int size() {
    return table == null
        ? packed.buffer().count()
        : table.size() - (hidden == null ? 0 : hidden.count);
  }

  @Override
  public boolean isPacked() {
    return table == null;
  }

  @Override
  public byte[] packed() {
    if (table != null) {
      throw new IllegalStateException("hash is expanded");
    }
    byte[] fields = packed.buffer().packed();
    return times == null ? fields : TimedFields.pack(fields, times);
  }

  /// The value of a field, or null if there is no such field.
  public @Nullable Bytes get(Bytes field) {
    if (table == null) {
      ElementReader reader = packed.read(field);
      return reader == null ? null : reader.copy();
    }
    byte[] entry = find(table, field);
    return entry == null ? null : Bytes.of(ExpandedElement.payload(entry));
  }

  /// Shows the value of a field without copying it, and says whether there is such a field.
  public boolean read(Bytes field, BytesVisitor visitor) {
    if (table == null) {
      ElementReader reader = packed.read(field);
      if (reader != null) {
        reader.show(visitor);
      }
      return reader != null;
    }
    byte[] entry = find(table, field);
    if (entry != null) {
      visitor.visit(entry, ExpandedElement.memberTo(entry), entry.length);
    }
    return entry != null;
  }

  /// Whether there is such a field.
  public boolean has(Bytes field) {
    return table == null ? packed.has(field) : find(table, field) != null;
  }

  /// The number of bytes of a field's value; 0 if there is no such field.
  public int valueLength(Bytes field) {
    if (table == null) {
      ElementReader reader = packed.read(field);
      return reader == null ? 0 : reader.to() - reader.from();
    }
    byte[] entry = find(table, field);
    return entry == null ? 0 : entry.length - ExpandedElement.memberTo(entry);
  }

  private byte @Nullable [] find(EntryTable entries, Bytes field) {
    return hidden != null && isDue(field, hidden.nowMs) ? null : entries.find(field);
  }

  /// Sets a field, which does not expire then, and says whether it is new.
  public boolean put(Bytes field, Bytes value, EncodingLimits limits) {
    forgetTime(field);
    if (table == null) {
      if (Math.max(field.length(), value.length()) <= limits.hashMaxListpackValue()
          && packed.buffer().length() <= EncodingLimits.MAX_PACKED_BYTES) {
        boolean created = packed.put(field, value);
        if (size() > limits.hashMaxListpackEntries()) {
          expand();
        }
        return created;
      }
    }
    return putExpanded(table == null ? expand() : table, field, value);
  }

  private static boolean putExpanded(EntryTable table, Bytes field, Bytes value) {
    int hash = field.hashCode();
    byte[] entry = table.find(field);
    if (entry != null && entry.length - ExpandedElement.memberTo(entry) == value.length()) {
      System.arraycopy(value.array(), 0, entry, ExpandedElement.memberTo(entry), value.length());
      table.changed(hash, entry);
      return false;
    }
    byte[] put =
        ExpandedElement.create(field.array(), 0, field.length(), value.array(), 0, value.length());
    if (entry != null) {
      table.replace(hash, entry, put);
    } else {
      table.insert(hash, put);
    }
    return entry == null;
  }

  private EntryTable expand() {
    EntryTable expanded = new EntryTable();
    packed.forEach((field, fieldFrom, fieldTo, value, valueFrom, valueTo) ->
        expanded.insertNew(
            ExpandedElement.create(field, fieldFrom, fieldTo, value, valueFrom, valueTo)));
    table = expanded;
    packed = new PackedFields(PackedBuffer.empty());
    return expanded;
  }

  /// Removes a field and says whether it was there.
  public boolean remove(Bytes field) {
    forgetTime(field);
    return table == null ? packed.remove(field) : table.remove(field) != null;
  }

  /// Whether it is in the form that has times; if not, no field expires.
  public boolean hasTimes() {
    return times != null;
  }

  /// When a field expires, milliseconds since 1970; [#NEVER] also if there is no such field.
  public long expiresAtMs(Bytes field) {
    return times == null ? NEVER : times.of(field);
  }

  /// The earliest time of all fields, or [#NEVER].
  public long firstExpiryMs() {
    return times == null ? NEVER : times.firstMs();
  }

  /// Gives a field a time, or with [#NEVER] none, and says whether there is such a field.
  ///
  /// @param expiresAtMs milliseconds since 1970, up to [#LATEST_MS]
  public boolean expireAt(Bytes field, long expiresAtMs) {
    if (!has(field)) {
      return false;
    }
    if (expiresAtMs == NEVER) {
      forgetTime(field);
    } else {
      FieldTimes all = times == null ? beginTimes() : times;
      all.put(field, expiresAtMs, table == null);
      if (table == null && !all.isPacked()) {
        expand();
      }
    }
    if (table != null) {
      table.changed(field.hashCode(), Objects.requireNonNull(table.find(field)));
    }
    return true;
  }

  private FieldTimes beginTimes() {
    if (table != null) {
      table.markRows(false);
      hasStoredRows = false;
    }
    times = FieldTimes.create();
    return times;
  }

  private void forgetTime(Bytes field) {
    if (times != null) {
      times.put(field, NEVER, table == null);
      if (table == null && times.isEmpty()) {
        times = null;
      }
    }
  }

  /// How many fields have a time up to this one.
  public int dueCount(long nowMs) {
    return times == null ? 0 : times.dueCount(nowMs);
  }

  /// The fields that expire first, so many at most; the same ones on every copy.
  public List<Bytes> firstToExpire(int count) {
    return times == null ? List.of() : times.first(count);
  }

  /// The hash as it would be without the fields that are due, to be read only, and only until this
  /// one changes. Of an expanded hash it is a view, which costs nothing to make.
  public HashValue withoutDue(long nowMs) {
    if (table == null) {
      return copyWithoutFirst(dueCount(nowMs));
    }
    HashValue view = new HashValue(packed, table, times);
    view.hidden = new Hidden(nowMs, dueCount(nowMs));
    return view;
  }

  private boolean isDue(Bytes field, long nowMs) {
    long expiresAtMs = expiresAtMs(field);
    return expiresAtMs != NEVER && expiresAtMs <= nowMs;
  }

  /// A copy of what a view shows, made once: chance may take long to find the few that are left.
  private HashValue rest(Hidden due) {
    if (due.rest == null) {
      due.rest = copy();
    }
    return due.rest;
  }

  /// Shows all fields.
  public void forEach(FieldVisitor visitor) {
    if (table == null) {
      packed.forEach(visitor);
    } else {
      table.forEach(entry -> show(entry, visitor));
    }
  }

  private void show(byte[] entry, FieldVisitor visitor) {
    if (hidden != null && isDue(Bytes.of(ExpandedElement.member(entry)), hidden.nowMs)) {
      return;
    }
    int memberTo = ExpandedElement.memberTo(entry);
    visitor.visit(
        entry, ExpandedElement.memberFrom(entry), memberTo, entry, memberTo, entry.length);
  }

  /// Shows one field, each equally likely; none if the hash is empty.
  public void random(RandomGenerator random, FieldVisitor visitor) {
    if (table == null) {
      packed.sample(random, 1, visitor);
    } else if (hidden != null) {
      rest(hidden).random(random, visitor);
    } else if (table.size() > 0) {
      show(table.random(random), visitor);
    }
  }

  /// Shows `picks` different fields (all, if there are no more), each set of so many equally
  /// likely.
  public void sample(RandomGenerator random, int picks, FieldVisitor visitor) {
    if (table == null) {
      packed.sample(random, picks, visitor);
    } else if (hidden != null) {
      rest(hidden).sample(random, picks, visitor);
    } else {
      table.sample(random, picks, entry -> show(entry, visitor));
    }
  }

  /// Shows about `count` fields and gives the cursor to go on with; 0 at the end. A field that is
  /// there during all of a scan is shown at least once. A packed hash is shown at once.
  ///
  /// @param cursor 0 to begin, or what the call before gave
  public long scan(long cursor, int count, FieldVisitor visitor) {
    if (table == null) {
      packed.forEach(visitor);
      return 0;
    }
    return table.scan(cursor, count, entry -> show(entry, visitor));
  }

  @Override
  public void verify() {
    if (table == null) {
      packed.verify();
      if (times != null) {
        times.verify();
      }
    }
  }

  @Override
  public long heapBytes() {
    return HeapBytes.object(17)
        + (table == null ? packed.buffer().heapBytes() : table.heapBytes())
        + (times == null ? 0 : times.heapBytes());
  }

  @Override
  public HashValue copy() {
    return copyWithoutFirst(hidden == null ? 0 : hidden.count);
  }

  private HashValue copyWithoutFirst(int count) {
    FieldTimes copiedTimes = times == null ? null : times.copy();
    HashValue copy =
        table == null
            ? new HashValue(new PackedFields(packed.buffer().copy()), null, copiedTimes)
            : ofStoredEntries(table.copy(), copiedTimes);
    firstToExpire(count).forEach(copy::remove);
    return copy;
  }

  @Override
  public void changedRows(RowVisitor visitor) {
    if (table != null) {
      table.changedRows(withTimes(visitor));
    }
  }

  @Override
  public boolean takeChangedRows(long bytes, RowVisitor visitor) {
    hasStoredRows = true;
    return table == null || table.takeChangedRows(bytes, withTimes(visitor));
  }

  private RowVisitor withTimes(RowVisitor visitor) {
    if (times == null) {
      return visitor;
    }
    return (field, value) ->
        visitor.row(
            field,
            value == null
                ? null
                : TimedFields.row(expiresAtMs(Bytes.of(field)), value, 0, value.length));
  }

  @Override
  public boolean hasStoredRows() {
    return hasStoredRows;
  }

  @Override
  public void allRows(RowVisitor visitor) {
    if (table != null) {
      table.allRows(withTimes(visitor));
    }
  }

  @Override
  public int changedRowCount() {
    return table == null ? 0 : table.changedRowCount();
  }

  @Override
  public void markRowsStored() {
    hasStoredRows = true;
    if (table != null) {
      table.markRows(true);
    }
  }

  @Override
  public void forgetStoredRows() {
    if (table != null) {
      table.markRows(false);
    }
  }

  /// Null while it is packed.
  @Nullable EntryTable table() {
    return table;
  }
}
