package io.trivet.storage.snapshot;

import io.trivet.storage.key.RecordKind;
import io.trivet.storage.page.Page;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.page.PageTree;
import io.trivet.storage.page.Position;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.PutOutcome;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Builds one collection of a [SnapshotBuilder] in bounded memory (ADR 0083).
///
/// Pages go to the store whenever memory is full. That suffices for a list. In the other types
/// random insertions would rewrite a page for each element, so their cells are sorted on disk first
/// ([CellRuns]).
///
/// A member or field that comes twice causes a [CorruptValueException], at once or at the end.
///
/// Threads: one.
public final class CollectionLoader implements Closeable {
  private static final EncodingLimits LIMITS = EncodingLimits.defaults();
  private static final int BATCH_BYTES = 256 << 10;

  private final CheckpointStore store;
  private final Path runsFile;
  private final long memoryBytes;
  private final StoreKey row;
  private final byte[] prefix;
  private final ValueType type;
  private CollectionValue value;
  private @Nullable CellRuns runs;

  /// The earliest expiry time in the runs.
  private long firstExpiryMs = HashValue.NEVER;

  /// @param rowPrefix of the key's rows; it is taken over
  CollectionLoader(
      CheckpointStore store, StoreKey rowPrefix, ValueType type, Path runsFile, long memoryBytes) {
    this.store = store;
    this.row = rowPrefix;
    this.prefix = rowPrefix.copy();
    this.type = type;
    this.runsFile = runsFile;
    this.memoryBytes = memoryBytes;
    this.value = PagedForm.createValue(type, LIMITS.pages());
  }

  /// Appends to a list.
  public void pushLast(Bytes element) throws IOException {
    try {
      ((ListValue) value).pushLast(element, LIMITS);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    storeIfFull();
  }

  /// Adds to a set.
  public void add(Bytes member) throws IOException {
    added(((SetValue) value).add(member, LIMITS));
  }

  /// Adds to a sorted set.
  public void put(Bytes member, double score) throws IOException {
    added(((ZSetValue) value).put(member, score, LIMITS) == PutOutcome.ADDED);
  }

  /// Adds to a hash; `expiresAtMs` is 0 for never.
  public void put(Bytes field, Bytes content, long expiresAtMs) throws IOException {
    HashValue hash = (HashValue) value;
    boolean isNew = hash.put(field, content, LIMITS);
    if (expiresAtMs != HashValue.NEVER) {
      hash.expireAt(field, expiresAtMs);
    }
    added(isNew);
  }

  private void added(boolean isNew) throws IOException {
    requireNew(isNew);
    if (heapBytes() > memoryBytes) {
      runs = runs == null ? new CellRuns(runsFile) : runs;
      endRun(runs);
    }
  }

  private void endRun(CellRuns sorted) throws IOException {
    sorted.add(pages());
    if (value instanceof HashValue hash) {
      firstExpiryMs = RecordKind.earlier(firstExpiryMs, hash.firstExpiryMs());
    }
    value = PagedForm.createValue(type, LIMITS.pages());
  }

  /// The whole collection. The store has all its rows but those that are still changed.
  CollectionValue finish() throws IOException {
    if (runs != null) {
      endRun(runs);
      pages().note(firstExpiryMs);
      runs.merge(memoryBytes, this::insert);
    }
    return value;
  }

  private void insert(int index, long key, byte[] name, byte[] payload, long number)
      throws IOException {
    if (index == pages().treeCount()) {
      pages().addTree(Long.BYTES); // the expiry times of a hash
    }
    PageTree tree = pages().tree(index);
    try {
      Position position = tree.find(key, name);
      requireNew(!position.isFound());
      tree.insert(position, key, name, payload, number);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    storeIfFull();
  }

  private static void requireNew(boolean isNew) {
    if (!isNew) {
      throw new CorruptValueException("a collection has the same member twice");
    }
  }

  private void storeIfFull() throws StoreException {
    if (heapBytes() <= memoryBytes) {
      return;
    }
    StoreBatch batch = new StoreBatch();
    for (boolean isAll = false; !isAll; batch.clear()) {
      isAll =
          value.takeChangedRows(
              BATCH_BYTES,
              (name, content) -> batch.put(rowKey(name), Objects.requireNonNull(content)));
      store.write(batch);
    }
    pages().reader((cold, _) -> read(cold));
    var _ = pages().evict(heapBytes(), 0);
  }

  private void read(List<Page> cold) {
    try {
      for (Page page : cold) {
        pages().load(page, store.get(rowKey(page.row())));
      }
    } catch (StoreException e) {
      throw new UncheckedIOException(e);
    }
  }

  private byte[] rowKey(byte[] name) {
    return row.row(prefix.length, name).copy();
  }

  /// The memory that its pages take now.
  long heapBytes() {
    return value.heapBytes();
  }

  private PageSet pages() {
    return Objects.requireNonNull(value.paged()).pages();
  }

  /// Deletes the rows of a collection that is given up; returns whether it had any.
  boolean discard() throws StoreException {
    if (!value.hasStoredRows()) {
      return false;
    }
    StoreBatch batch = new StoreBatch();
    batch.deleteRange(prefix, StoreKey.behind(prefix));
    store.write(batch);
    return true;
  }

  @Override
  public void close() throws IOException {
    if (runs != null) {
      runs.close();
    }
  }
}
