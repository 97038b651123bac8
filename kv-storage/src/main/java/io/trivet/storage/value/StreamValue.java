package io.trivet.storage.value;

import io.trivet.storage.page.RowSink;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A stream: entries in the order of their ids, and the groups that consume them (ADR 0020).
///
/// It is never packed. Its elements are its head, entries, groups, consumers, pending entries and
/// the rows of its [StreamProducers]. It has a head from its first change on: so a stream without
/// entries is no empty collection, and its key stays.
///
/// Blocks of entries may be cold ([BlockCooling]). [#copy] and [#allRows] need all in memory, and
/// so does the checkpoint after [#forgetStoredRows].
///
/// Threads: confined to the holder of the slot's lock.
public final class StreamValue extends CollectionValue {
  private static final int OBJECT_BYTES = 512; // with its head and its empty maps

  private final StreamLedger ledger = new StreamLedger();
  private final StreamEntries entries = new StreamEntries(ledger);
  private final NavigableMap<Bytes, ConsumerGroup> groups = new TreeMap<>();
  private StreamHead head = StreamHead.NEW;
  private @Nullable StreamProducers producers; // most streams have none
  private @Nullable RowLocation location;

  private StreamValue() {
    super(ValueType.STREAM);
  }

  /// A stream that does not exist yet.
  public static StreamValue create() {
    return new StreamValue();
  }

  public StreamHead head() {
    return head;
  }

  public StreamEntries entries() {
    return entries;
  }

  /// The groups by their names; to be read only.
  public NavigableMap<Bytes, ConsumerGroup> groups() {
    return groups;
  }

  /// Whether some group has yet to read or to acknowledge this id.
  public boolean isReferenced(StreamId id) {
    for (ConsumerGroup group : groups.values()) {
      if (id.isAfter(group.lastDeliveredId()) || group.owners().containsKey(id)) {
        return true;
      }
    }
    return false;
  }

  /// The idempotent producers.
  public StreamProducers producers() {
    return producers == null ? StreamProducers.NONE : producers;
  }

  /// Whether it has released entries or any state of idempotent producers. Neither a node below
  /// peer version 3 nor the RDB format of Redis 7 can hold those.
  public boolean hasExtendedState() {
    return producers().idempotency() != null
        || !producers().all().isEmpty()
        || groups.values().stream().anyMatch(group -> !group.released().isEmpty());
  }

  /// Makes a change. Returns what takes it back once all later ones have been; the stream goes on
  /// to exist.
  ///
  /// @throws CorruptValueException if an entry is appended that does not come behind all others
  public Runnable apply(StreamChange change) {
    if (size() == 0) {
      ledger.added(StreamRows.HEAD_ROW, 1, 0);
    }
    return switch (change) {
      case StreamChange.Append append -> append(append);
      case StreamChange.Remove remove -> entries.remove(remove.id());
      case StreamChange.Trim trim -> entries.trim(trim.last());
      case StreamChange.PutHead put -> putHead(put.head());
      case StreamChange.PutGroup put -> putGroup(put);
      case StreamChange.RemoveGroup remove -> in(remove.group(), this::removeGroup);
      case StreamChange.PutConsumer put ->
          in(
              put.group(),
              group -> group.putConsumer(put.consumer(), put.seenAtMs(), put.activeAtMs()));
      case StreamChange.RemoveConsumer remove ->
          in(remove.group(), group -> group.removeConsumer(remove.consumer()));
      case StreamChange.PutPending put ->
          in(
              put.group(),
              group -> Undo.each(put.entries(), entry -> group.putPending(put.consumer(), entry)));
      case StreamChange.RemovePending remove ->
          in(remove.group(), group -> Undo.each(remove.ids(), group::removePending));
      case StreamChange.Release release ->
          in(release.group(), group -> Undo.each(release.entries(), group::release));
      case StreamChange.PutIdempotency put -> editProducers().putIdempotency(put.idempotency());
      case StreamChange.PutProduced put -> editProducers().put(put.entry());
      case StreamChange.RemoveProduced remove ->
          editProducers().remove(remove.producer(), remove.idempotentId());
      case StreamChange.TrimProduced trim -> editProducers().trim(trim.last());
    };
  }

  private StreamProducers editProducers() {
    if (producers == null) {
      producers = new StreamProducers(ledger);
    }
    return producers;
  }

  private Runnable append(StreamChange.Append append) {
    StreamHead former = head;
    Runnable entry = entries.append(append.entry(), append.beginsBlock());
    putHead(new StreamHead(append.entry().id(), former.maxDeletedId(), append.entriesAdded()));
    return () -> {
      putHead(former);
      entry.run();
    };
  }

  private Runnable putHead(StreamHead next) {
    StreamHead former = head;
    head = next;
    ledger.changed(StreamRows.HEAD_ROW);
    return () -> putHead(former);
  }

  private Runnable putGroup(StreamChange.PutGroup put) {
    ConsumerGroup known = groups.get(put.group());
    if (known != null) {
      return known.moveTo(put.lastDeliveredId(), put.entriesRead());
    }
    ConsumerGroup group = new ConsumerGroup(put.group(), ledger);
    addGroup(group);
    group.moveTo(put.lastDeliveredId(), put.entriesRead());
    return () -> removeGroup(group);
  }

  private void addGroup(ConsumerGroup group) {
    groups.put(group.name(), group);
    ledger.partAdded(StreamRows.group(group.name()), group.partBytes(Bytes.EMPTY));
  }

  private Runnable removeGroup(ConsumerGroup group) {
    Runnable consumers = Undo.each(List.copyOf(group.consumers().keySet()), group::removeConsumer);
    Runnable released = Undo.each(List.copyOf(group.owners().keySet()), group::removePending);
    groups.remove(group.name());
    ledger.partRemoved(StreamRows.group(group.name()), group.partBytes(Bytes.EMPTY));
    return () -> {
      addGroup(group);
      released.run();
      consumers.run();
    };
  }

  private Runnable in(Bytes name, Function<ConsumerGroup, Runnable> change) {
    ConsumerGroup group = groups.get(name);
    return group == null ? Undo.NOTHING : change.apply(group);
  }

  @Override
  public Encoding encoding() {
    return Encoding.STREAM;
  }

  @Override
  public int size() {
    return ledger.elements();
  }

  @Override
  public boolean isPacked() {
    return false;
  }

  @Override
  public byte[] packed() {
    throw new IllegalStateException("a stream is never packed");
  }

  @Override
  public void verify() {}

  @Override
  public long heapBytes() {
    return OBJECT_BYTES + ledger.heapBytes();
  }

  /// About its size with the cold blocks, in O(1).
  public long totalBytes() {
    return heapBytes() + entries.cooling().coldBytes();
  }

  @Override
  public long unpagedBytes() {
    return OBJECT_BYTES + IndexedBlock.OBJECT_BYTES * entries.blockCount() + ledger.partBytes();
  }

  @Override
  public StreamValue copy() {
    StreamValue copy = create();
    forEachRow(row -> copy.addRow(row.array(), valueOf(row)));
    return copy;
  }

  /// Shows the rows that changed since [#markRowsStored]: first those to delete.
  public void changedRows(RowSink visitor) {
    ledger.changedRows().forEach(row -> show(row, visitor));
  }

  @Override
  public boolean takeChangedRows(long bytes, RowSink visitor) {
    for (long shown = 0; changedRowCount() > 0; ) {
      Bytes row = ledger.changedRows().iterator().next();
      shown += show(row, visitor);
      ledger.stored(row);
      noteStored(row);
      if (shown >= bytes && changedRowCount() > 0) {
        return false;
      }
    }
    markRowsStored();
    return true;
  }

  /// Shows a changed row, and with a block its summary; returns about how many bytes that were. A
  /// cold block counts as changed if its removal was taken back: the store has it as it is.
  private long show(Bytes row, RowSink visitor) {
    if (!StreamRows.isBlock(row.array())) {
      return showOne(row, visitor);
    }
    StreamId base = StreamRows.base(row.array());
    IndexedBlock block = entries.blocks().get(base);
    return block != null && block.isCold()
        ? 0
        : showOne(row, visitor) + showOne(StreamRows.summary(base), visitor);
  }

  private long showOne(Bytes row, RowSink visitor) {
    byte[] value = StreamRows.valueOf(this, row);
    visitor.row(row.array(), value);
    return (long) RowSink.ROW_BYTES + row.length() + (value == null ? 0 : value.length);
  }

  private void noteStored(Bytes row) {
    IndexedBlock block =
        StreamRows.isBlock(row.array()) ? entries.blocks().get(StreamRows.base(row.array())) : null;
    if (block != null) {
      entries.cooling().stored(block);
    }
  }

  /// Shows the rows with summaries in the place of blocks, which tell as much of two streams being
  /// equal.
  void indexRows(RowSink visitor) {
    if (size() > 0) {
      StreamRows.forEachName(this, StreamRows::summary, row -> showOne(row, visitor));
    }
  }

  /// Each row comes behind those that it speaks of, as [#addRow] takes them. Summaries follow from
  /// their blocks and are left out. Shows all rows with their values.
  public void allRows(RowSink visitor) {
    forEachRow(row -> visitor.row(row.array(), valueOf(row)));
  }

  /// Shows the rows of [#allRows] except for the blocks, which may be cold.
  public void metadataRows(RowSink visitor) {
    forEachRow(row -> {
      if (!StreamRows.isBlock(row.array())) {
        visitor.row(row.array(), valueOf(row));
      }
    });
  }

  /// Takes the part that a row of another stream holds; the value is taken over.
  ///
  /// @throws CorruptValueException if that is no such row, or it comes too early or twice
  public void addRow(byte[] row, byte[] value) {
    StreamRows.add(this, row, value);
  }

  /// The number of rows that [#allRows] shows.
  public int rowCount() {
    return size() - entries.length() + entries.blockCount();
  }

  /// A block and its summary count as one.
  @Override
  public int changedRowCount() {
    return ledger.changedRows().size();
  }

  /// Notes that all rows are now stored as they are.
  public void markRowsStored() {
    ledger.changedRows().forEach(this::noteStored);
    ledger.clear();
  }

  @Override
  public boolean hasStoredRows() {
    return true;
  }

  @Override
  public @Nullable RowLocation location() {
    return location;
  }

  @Override
  public void location(RowLocation next) {
    location = next;
  }

  @Override
  public Stream<byte[]> rowNames() {
    return StreamRows.sortedNames(this);
  }

  @Override
  public void forgetStoredRows() {
    location = null;
    ledger.clear();
    forEachRow(row -> ledger.added(row, 0, 0));
  }

  /// Returns what takes back the [#forgetStoredRows] that comes next, once the stream is again what
  /// it is now: the store has the only copy of its cold blocks.
  public Runnable keepStoredRows() {
    Runnable rows = ledger.keep();
    RowLocation former = location;
    return () -> {
      rows.run();
      location = former;
    };
  }

  private void forEachRow(Consumer<Bytes> visitor) {
    if (size() > 0) {
      StreamRows.forEachName(this, StreamRows::block, visitor);
    }
  }

  private byte[] valueOf(Bytes row) {
    return Objects.requireNonNull(StreamRows.valueOf(this, row));
  }
}
