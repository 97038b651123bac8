package io.trivet.storage.txn;

import io.trivet.storage.value.BlockNeeds;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamEntries;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the entries of one stream, whose blocks may be cold. Valid until the transaction ends.
///
/// Whatever needs a cold block throws `ColdMissException`, unless the transaction can read it
/// itself. So a command reads, or requires, all that it needs before its first change.
public final class StreamView {

  private final KeyspaceTxn txn;
  private final Entry entry;
  private final StreamValue value;
  private final StreamEntries entries;

  StreamView(KeyspaceTxn txn, Entry entry) {
    this.txn = txn;
    this.entry = entry;
    this.value = (StreamValue) entry.value(ValueType.STREAM);
    this.entries = value.entries();
  }

  /// The stream at a key, or null if the key is absent.
  ///
  /// @throws WrongTypeException if the key holds something else
  public static @Nullable StreamView of(KeyspaceTxn txn, Bytes key) {
    return txn.view(CollectionType.STREAM, key) == null
        ? null
        : new StreamView(txn, txn.lookup().entry(key));
  }

  /// The stream as it is now, to be read only; of its entries only what the index tells.
  public StreamValue value() {
    return value;
  }

  /// The entries from `first` to `last`, beginning at either end.
  ///
  /// @param count at most; positive
  /// @param onRead sees each before the next is read
  public List<StreamEntry> range(
      StreamId first, StreamId last, long count, boolean isReverse, Consumer<StreamEntry> onRead) {
    require(needs -> needs.range(first, last, count, isReverse));
    List<StreamEntry> found = new ArrayList<>();
    Predicate<StreamEntry> visitor =
        each -> {
          onRead.accept(each);
          found.add(each);
          return found.size() < count;
        };
    if (isReverse) {
      entries.forEachReverse(first, last, visitor);
    } else {
      entries.forEach(first, last, visitor);
    }
    return found;
  }

  /// The entry with this id, or null.
  public @Nullable StreamEntry get(StreamId id) {
    List<StreamEntry> found = range(id, id, 1, false, _ -> {});
    return found.isEmpty() ? null : found.getFirst();
  }

  /// Whether an entry has this id.
  public boolean contains(StreamId id) {
    requireEntries(List.of(id), 1);
    return entries.contains(id);
  }

  /// Has the entries with the first `count` of these ids in memory, by one read for all.
  public void requireEntries(Iterable<StreamId> ids, long count) {
    require(needs -> needs.entries(ids, count));
  }

  /// Has the blocks in memory that `naming` asks for.
  public void require(Consumer<BlockNeeds> naming) {
    if (entries.cooling().hasColdBlocks()) {
      BlockNeeds needs = new BlockNeeds(entries);
      naming.accept(needs);
      if (!needs.isMet()) {
        ColdPages.read(txn, entry, value, needs.blocks());
      }
    }
  }
}
