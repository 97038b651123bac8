package io.trivet.storage.value;

import io.trivet.storage.page.Cell;
import io.trivet.storage.page.Position;
import io.trivet.storage.page.RowSink;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A hash: fields with values.
///
/// Expanded by the first field too many. A field or value longer than the limit changes only the
/// name of its encoding, until the hash is too large for that ([EncodingLimits#keepsPacked]).
///
/// Fields may have a time at which they expire (ADR 0023). The hash only keeps the times: whoever
/// has a clock removes what is due, or reads through [#withoutDue]. A packed hash has the bytes of
/// [TimedFields] while it has times; an expanded one counts as having them from its first time on.
public final class HashValue extends CollectionValue {
  /// In place of a time: the field does not expire.
  public static final long NEVER = 0;

  /// The latest time that a field can have, milliseconds since 1970: the limit of Redis's files.
  public static final long LATEST_MS = (1L << 48) - 1;

  /// A view that hides more fields for each that it shows is not sampled by trial and error.
  private static final int MAX_HIDDEN_PER_SHOWN = 32;

  private PackedFields packed;
  private @Nullable FieldTimes packedTimes;
  private boolean hadLongElement;
  private @Nullable PagedFields paged;
  private @Nullable Hidden hidden;

  /// What a view does not show: so many fields, whose times are up to `nowMs`.
  private static final class Hidden {
    final long nowMs;
    final int count;
    int @Nullable [] shownRanks;

    Hidden(long nowMs, int count) {
      this.nowMs = nowMs;
      this.count = count;
    }
  }

  private HashValue(PackedFields packed, @Nullable FieldTimes times, boolean hadLongElement) {
    super(ValueType.HASH);
    this.packed = packed;
    this.packedTimes = times;
    this.hadLongElement = hadLongElement;
  }

  HashValue(PagedFields paged) {
    this(new PackedFields(PackedBuffer.empty()), null, false);
    use(paged);
  }

  private void use(PagedFields next) {
    paged = next;
    paged(next.members().form());
  }

  /// An empty packed hash.
  public static HashValue create() {
    return new HashValue(new PackedFields(PackedBuffer.empty()), null, false);
  }

  /// A hash over packed bytes, which it takes over.
  ///
  /// @throws CorruptValueException if a count or the earliest time is damaged
  public static HashValue ofPacked(Encoding encoding, byte[] packed) {
    boolean isLong =
        encoding == Encoding.HASHTABLE_PACKED || encoding == Encoding.HASHTABLE_EX_PACKED;
    return encoding == Encoding.LISTPACK_EX || encoding == Encoding.HASHTABLE_EX_PACKED
        ? new HashValue(TimedFields.fields(packed), TimedFields.times(packed), isLong)
        : new HashValue(new PackedFields(PackedBuffer.of(packed)), null, isLong);
  }

  @Override
  public Encoding encoding() {
    if (paged != null) {
      return hasTimes() ? Encoding.HASHTABLE_EX : Encoding.HASHTABLE;
    }
    if (hadLongElement) {
      return hasTimes() ? Encoding.HASHTABLE_EX_PACKED : Encoding.HASHTABLE_PACKED;
    }
    return hasTimes() ? Encoding.LISTPACK_EX : Encoding.LISTPACK;
  }

  @Override
  public int size() {
    return paged == null
        ? packed.buffer().count()
        : paged.members().size() - (hidden == null ? 0 : hidden.count);
  }

  @Override
  public boolean isPacked() {
    return paged == null;
  }

  @Override
  public byte[] packed() {
    if (paged != null) {
      throw new IllegalStateException("hash is expanded");
    }
    byte[] fields = packed.buffer().packed();
    return packedTimes == null ? fields : TimedFields.pack(fields, packedTimes);
  }

  /// The value of a field, or null if there is no such field.
  public @Nullable Bytes get(Bytes field) {
    if (paged == null) {
      ElementReader reader = packed.read(field);
      return reader == null ? null : reader.copy();
    }
    Position position = find(paged, field);
    return position == null ? null : Bytes.of(position.payload());
  }

  /// Shows the value of a field, and says whether there is such a field.
  public boolean read(Bytes field, BytesVisitor visitor) {
    if (paged == null) {
      ElementReader reader = packed.read(field);
      if (reader != null) {
        reader.show(visitor);
      }
      return reader != null;
    }
    Bytes value = get(field);
    if (value != null) {
      visitor.visit(value.array(), 0, value.length());
    }
    return value != null;
  }

  /// Whether there is such a field.
  public boolean has(Bytes field) {
    return paged == null ? packed.has(field) : find(paged, field) != null;
  }

  /// The number of bytes of a field's value; 0 if there is no such field.
  public int valueLength(Bytes field) {
    if (paged == null) {
      ElementReader reader = packed.read(field);
      return reader == null ? 0 : reader.to() - reader.from();
    }
    Position position = find(paged, field);
    return position == null ? 0 : position.payloadLength();
  }

  private @Nullable Position find(PagedFields fields, Bytes field) {
    Position position = fields.members().find(field.array());
    return position.isFound() && (hidden == null || !isHidden(position.number())) ? position : null;
  }

  private boolean isHidden(long expiresAtMs) {
    return hidden != null && expiresAtMs != NEVER && expiresAtMs <= hidden.nowMs;
  }

  /// Sets a field, which does not expire then, and says whether it is new.
  public boolean put(Bytes field, Bytes value, EncodingLimits limits) {
    if (paged != null) {
      return paged.put(field.array(), value.array(), NEVER);
    }
    boolean isLong =
        hadLongElement || Math.max(field.length(), value.length()) > limits.hashMaxListpackValue();
    long bytes = packed.buffer().length();
    if (isLong) {
      int replaced = valueLength(field);
      bytes += (long) value.length() - replaced + (replaced > 0 ? 0 : field.length());
    }
    if (!limits.keepsPacked(isLong, bytes)) {
      return expand(limits).put(field.array(), value.array(), NEVER);
    }
    forgetPackedTime(field);
    hadLongElement = isLong;
    boolean isNew = packed.put(field, value);
    if (size() > limits.hashMaxListpackEntries()) {
      expand(limits);
    }
    return isNew;
  }

  private PagedFields expand(EncodingLimits limits) {
    PagedFields fields = new PagedFields(PagedForm.create(ValueType.HASH, limits.pages()));
    packed.forEach((field, fieldFrom, fieldTo, value, valueFrom, valueTo) -> {
      Bytes name = Bytes.copyOf(field, fieldFrom, fieldTo);
      fields.put(name.array(), Bytes.copyOf(value, valueFrom, valueTo).array(), expiresAtMs(name));
    });
    use(fields);
    packed = new PackedFields(PackedBuffer.empty());
    packedTimes = null;
    return fields;
  }

  /// Removes a field and says whether it was there.
  public boolean remove(Bytes field) {
    if (paged != null) {
      return paged.remove(field.array());
    }
    forgetPackedTime(field);
    return packed.remove(field);
  }

  /// Whether it is in the form that has times; if not, no field expires.
  public boolean hasTimes() {
    return paged == null ? packedTimes != null : paged.hasTimes();
  }

  /// When a field expires, milliseconds since 1970; [#NEVER] also if there is no such field.
  public long expiresAtMs(Bytes field) {
    if (paged == null) {
      return packedTimes == null ? NEVER : packedTimes.of(field);
    }
    Position position = paged.hasTimes() ? find(paged, field) : null;
    return position != null ? position.number() : NEVER;
  }

  /// The earliest time of all fields, or [#NEVER]; long ago if it has a watermark. That needs no
  /// page.
  public long firstExpiryMs() {
    return paged != null ? paged.firstMs() : packedTimes == null ? NEVER : packedTimes.firstMs();
  }

  /// Gives a field a time, or with [#NEVER] none, and says whether there is such a field.
  ///
  /// @param expiresAtMs milliseconds since 1970, up to [#LATEST_MS]
  public boolean expireAt(Bytes field, long expiresAtMs) {
    if (paged != null) {
      return paged.expireAt(field.array(), expiresAtMs);
    }
    if (!has(field)) {
      return false;
    }
    if (expiresAtMs == NEVER) {
      forgetPackedTime(field);
    } else {
      packedTimes = packedTimes == null ? FieldTimes.create() : packedTimes;
      packedTimes.put(field, expiresAtMs);
      if (!packedTimes.isPacked()) {
        expand(EncodingLimits.defaults());
      }
    }
    return true;
  }

  private void forgetPackedTime(Bytes field) {
    if (packedTimes != null) {
      packedTimes.put(field, NEVER);
      packedTimes = packedTimes.isEmpty() ? null : packedTimes;
    }
  }

  /// Fields with a time up to this one are deleted, whatever the clock says, but not removed yet
  /// (ADR 0128); [#NEVER] if there are none.
  public long watermarkMs() {
    return paged == null ? NEVER : paged.watermarkMs();
  }

  /// Sets a watermark that covers at least one field. That needs no page.
  public void watermarkMs(long ms) {
    (paged == null ? expand(EncodingLimits.defaults()) : paged).watermarkMs(ms);
  }

  /// Rolls back the first watermark, given the [#firstExpiryMs] from before.
  public void removeWatermark(long firstMs) {
    Objects.requireNonNull(paged).removeWatermark(firstMs);
  }

  /// How many fields have a time up to this one, or up to the watermark.
  public int dueCount(long nowMs) {
    return paged != null
        ? paged.dueCount(Math.max(nowMs, watermarkMs()))
        : packedTimes == null ? 0 : packedTimes.dueCount(nowMs);
  }

  /// The fields that expire first, so many at most; the same ones on every copy.
  public List<Bytes> firstToExpire(int count) {
    return paged != null
        ? paged.first(count)
        : packedTimes == null ? List.of() : packedTimes.first(count);
  }

  /// The hash as it would be without the fields that are due, to be read only, and only until this
  /// one changes. Of an expanded hash it is a view, which costs nothing to make.
  public HashValue withoutDue(long nowMs) {
    if (paged == null) {
      HashValue copy = copy();
      firstToExpire(dueCount(nowMs)).forEach(copy::remove);
      return copy;
    }
    HashValue view = new HashValue(paged);
    view.hidden = new Hidden(Math.max(nowMs, watermarkMs()), dueCount(nowMs));
    return view;
  }

  /// Notes the cold pages that it takes to read, set or remove a field, or to take its time away.
  public void want(Bytes field) {
    if (paged != null) {
      paged.want(field.array());
    }
  }

  /// The same, and to give it this time.
  public void want(Bytes field, long expiresAtMs) {
    if (paged != null) {
      paged.want(field.array());
      paged.want(field.array(), expiresAtMs);
    }
  }

  /// Notes the cold pages that it takes to remove so many of the fields that expire first.
  public void wantFirstToExpire(int count) {
    if (paged != null) {
      paged.wantFirst(count);
    }
  }

  /// Notes the cold pages with so many of the earliest times.
  public void wantFirstTimes(int count) {
    if (paged != null) {
      paged.wantTimes(count);
    }
  }

  /// Shows all fields.
  public void forEach(FieldVisitor visitor) {
    if (paged == null) {
      packed.forEach(visitor);
    } else {
      paged.members().forEach(cell -> show(cell, visitor));
    }
  }

  private boolean isShown(Cell cell) {
    return !isHidden(cell.number());
  }

  private void show(Cell cell, FieldVisitor visitor) {
    if (isShown(cell)) {
      byte[] array = cell.array();
      visitor.visit(array, cell.from(), cell.nameTo(), array, cell.nameTo(), cell.to());
    }
  }

  /// Shows each field of an expanded hash that has times with the value of its element row.
  public void timedRows(RowSink sink) {
    Objects.requireNonNull(paged)
        .members()
        .forEach(cell -> sink.row(cell.name(), ElementRows.value(ValueType.HASH, true, cell)));
  }

  /// Shows one field, each equally likely; none if the hash is empty.
  public void random(RandomGenerator random, FieldVisitor visitor) {
    if (paged == null) {
      packed.sample(random, 1, visitor);
    } else if (hidden != null && hidden.count / MAX_HIDDEN_PER_SHOWN > size()) {
      int[] ranks = shownRanks(paged, hidden);
      if (ranks.length > 0) {
        showAt(paged, ranks[random.nextInt(ranks.length)], visitor);
      }
    } else if (size() > 0) {
      Cell cell = paged.members().random(random).read(new Cell());
      while (!isShown(cell)) {
        paged.members().random(random).read(cell);
      }
      show(cell, visitor);
    }
  }

  /// Shows `picks` different fields (all, if there are no more), each set of so many equally
  /// likely.
  public void sample(RandomGenerator random, int picks, FieldVisitor visitor) {
    if (paged == null) {
      packed.sample(random, picks, visitor);
    } else if (hidden != null && hidden.count / MAX_HIDDEN_PER_SHOWN > size()) {
      SequentialSample sample = new SequentialSample(random, size(), picks);
      for (int rank : shownRanks(paged, hidden)) {
        if (sample.takesNext()) {
          showAt(paged, rank, visitor);
        }
      }
    } else {
      paged.members().sample(random, picks, size(), this::isShown, cell -> show(cell, visitor));
    }
  }

  /// The ranks of the few fields that a view shows, found once.
  private int[] shownRanks(PagedFields fields, Hidden due) {
    if (due.shownRanks == null) {
      IntStream.Builder ranks = IntStream.builder();
      int[] rank = {0};
      fields
          .members()
          .forEach(cell -> {
            if (isShown(cell)) {
              ranks.add(rank[0]);
            }
            rank[0]++;
          });
      due.shownRanks = ranks.build().toArray();
    }
    return due.shownRanks;
  }

  private void showAt(PagedFields fields, int rank, FieldVisitor visitor) {
    show(fields.members().tree().at(rank, 1).read(new Cell()), visitor);
  }

  /// Shows about `count` fields and gives the cursor to go on with; 0 at the end. A field that is
  /// there during all of a scan is shown at least once. A packed hash is shown at once.
  ///
  /// @param cursor 0 to begin, or what the call before gave
  public long scan(long cursor, int count, FieldVisitor visitor) {
    if (paged == null) {
      packed.forEach(visitor);
      return 0;
    }
    return paged.members().scan(cursor, count, cell -> show(cell, visitor));
  }

  @Override
  public void verify() {
    packed.verify();
    if (packedTimes != null) {
      packedTimes.verify();
    }
  }

  @Override
  public long heapBytes() {
    return HeapBytes.object(17)
        + packed.buffer().heapBytes()
        + (packedTimes == null ? 0 : packedTimes.heapBytes())
        + (paged == null ? 0 : paged.members().form().heapBytes());
  }

  @Override
  public HashValue copy() {
    return paged == null
        ? new HashValue(
            new PackedFields(packed.buffer().copy()),
            packedTimes == null ? null : packedTimes.copy(),
            hadLongElement)
        : copyOf(paged);
  }

  private HashValue copyOf(PagedFields fields) {
    HashValue copy = (HashValue) CollectionBuilder.copyOf(fields.members().form(), this::isShown);
    if (hidden == null && watermarkMs() != NEVER) {
      copy.watermarkMs(watermarkMs());
    }
    return copy;
  }

  /// Null while it is packed.
  @Nullable PagedMembers members() {
    return paged == null ? null : paged.members();
  }
}
