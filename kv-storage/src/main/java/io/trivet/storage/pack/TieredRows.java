package io.trivet.storage.pack;

import io.trivet.storage.Interlude;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// The state that all views of a [TieredStore] share, and the changes that move values.
///
/// A move changes no content (O2), so it may happen at any point of a checkpoint. One lock makes
/// its comparison and its write atomic.
///
/// Threads: any.
public final class TieredRows {
  /// Smaller values stay, because a stub would save too little.
  public static final int MIN_VALUE_BYTES = 256;

  private static final int ROWS_PER_LOCK = 64;

  private final CheckpointStore local;
  private final PackCatalog catalog;
  private final PackReader reader;
  private final ReentrantLock writing = new ReentrantLock();
  private final StoreBatch replaced = new StoreBatch();
  private final RecentRows reads = new RecentRows();
  private final RecentRows writes = new RecentRows();
  private final AtomicLong changes = new AtomicLong();
  private final Set<Path> images = ConcurrentHashMap.newKeySet();
  private final Set<StoreCursor> cursors = ConcurrentHashMap.newKeySet();
  private volatile List<StoreCursor> cursorsAtRemoval = List.of();
  private volatile String list = "";
  private volatile boolean mayCache;
  private volatile boolean holdsHotValues;

  /// Another form of a row's value, to be written if the row is still `expected`.
  public record Replacement(Bytes key, Bytes expected, Bytes next) {
    public static Replacement of(byte[] key, byte[] expected, byte[] next) {
      return new Replacement(Bytes.of(key), Bytes.of(expected), Bytes.of(next));
    }
  }

  TieredRows(CheckpointStore local, PackCatalog catalog, PackReader reader) {
    this.local = local;
    this.catalog = catalog;
    this.reader = reader;
  }

  /// The rows as they are stored; not for writes.
  public CheckpointStore local() {
    return local;
  }

  public PackCatalog catalog() {
    return catalog;
  }

  public PackReader reader() {
    return reader;
  }

  public RecentRows reads() {
    return reads;
  }

  public RecentRows writes() {
    return writes;
  }

  /// Grows with every write.
  public long changes() {
    return changes.get();
  }

  /// Sets whether the disk has room for fetched values.
  public void mayCache(boolean hasRoom) {
    mayCache = hasRoom;
  }

  /// Sets whether the values in use fit on the disk. If not, a standby would fetch them in vain.
  public void holdsHotValues(boolean fit) {
    holdsHotValues = fit;
  }

  /// Sets the reference list that images name from now on.
  public void published(String name) {
    writing.lock();
    try {
      list = name;
    } finally {
      writing.unlock();
    }
  }

  /// Whether an image or a cursor may depend on an earlier reference list (O4).
  public boolean isPinned() {
    images.removeIf(Files::notExists);
    return !images.isEmpty() || cursorsAtRemoval.stream().anyMatch(cursors::contains);
  }

  /// Precedes the first stub.
  public void setLocation(String location) throws StoreException {
    locked(() -> catalog.setLocation(local, location));
  }

  /// Precedes the first stub of an uploaded pack (O3).
  public void add(PackInfo pack) throws StoreException {
    locked(() -> catalog.add(local, pack));
  }

  /// Forgets packs that no row names. It flushes, so no step of the checkpointer may be running.
  public void remove(List<PackInfo> unused) throws StoreException {
    locked(() -> catalog.remove(local, unused));
    cursorsAtRemoval = List.copyOf(cursors);
  }

  /// Returns by how many bytes the rows have shrunk.
  public long replace(List<Replacement> rows) throws StoreException {
    long[] freed = {0};
    for (int from = 0; from < rows.size(); from += ROWS_PER_LOCK) {
      List<Replacement> some = rows.subList(from, Math.min(rows.size(), from + ROWS_PER_LOCK));
      locked(() -> freed[0] += replaceLocked(some));
    }
    return freed[0];
  }

  private long replaceLocked(List<Replacement> rows) throws StoreException {
    long freed = 0;
    replaced.clear();
    for (Replacement row : rows) {
      if (Arrays.equals(local.get(row.key.array()), row.expected.array())) {
        replaced.put(row.key.array(), row.next.array());
        freed += row.expected.length() - row.next.length();
      }
    }
    local.write(replaced);
    return freed;
  }

  /// Keeps a fetched value on the disk from its second use on, so that a scan displaces nothing.
  void fetched(byte[] key, byte[] row, Stub stub, byte[] value) {
    if (mayCache && reads.contains(key) && writing.tryLock()) {
      try {
        replace(List.of(Replacement.of(key, row, catalog.cachedRow(value, stub))));
      } catch (StoreException _) {
        mayCache = false; // the next checkpoint reports it
      } finally {
        writing.unlock();
      }
    }
  }

  void keepLocal(byte[] key) throws StoreException {
    byte[] row = local.get(key);
    Stub stub = row == null ? null : catalog.stubIn(row);
    if (row == null || (stub == null && row.length < MIN_VALUE_BYTES)) {
      return;
    }
    reads.add(key);
    if (mayCache && holdsHotValues && stub != null && !stub.isCachedIn(row)) {
      replace(List.of(Replacement.of(key, row, catalog.cachedRow(reader.read(stub), stub))));
    }
  }

  void write(StoreBatch batch) throws StoreException {
    batch.forEachPut((key, _) -> writes.add(key));
    locked(() -> local.write(batch));
  }

  void copyTo(Path directory) throws StoreException {
    locked(() -> {
      local.copyTo(directory);
      images.add(directory);
      try {
        Files.write(
            directory.resolve(ImagePacks.FILE),
            new ImagePacks(list, List.copyOf(catalog.packs().values())).encode());
      } catch (IOException e) {
        throw new StoreException(
            "cannot list the packs of a checkpoint copy: " + FileFailure.text(e), e);
      }
    });
  }

  StoreCursor openCursor(byte[] from, byte[] to) throws StoreException {
    StoreCursor cursor = local.cursor(from, to);
    cursors.add(cursor);
    return cursor;
  }

  void closeCursor(StoreCursor cursor) {
    cursors.remove(cursor);
    cursor.close();
  }

  void locked(Interlude<StoreException> change) throws StoreException {
    writing.lock();
    try {
      change.run();
      changes.incrementAndGet();
    } finally {
      writing.unlock();
    }
  }
}
