package io.trivet.storage.store;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A store that reports corruption in one place, whoever runs into it: a client's read, a scan, a
/// checkpoint or the scrub. The caller still gets the exception.
///
/// Threads: as the store.
public final class WatchedStore implements CheckpointStore {

  private final CheckpointStore store;
  private final Consumer<CorruptStoreException> found;
  private final BooleanSupplier mayCompact;

  private WatchedStore(
      CheckpointStore store, Consumer<CorruptStoreException> found, BooleanSupplier mayCompact) {
    this.store = store;
    this.found = found;
    this.mayCompact = mayCompact;
  }

  /// The same home, whose store is watched once it is open.
  ///
  /// @param found told on the thread that found it; must not block
  /// @param mayCompact false for a store that is known to be corrupt: a compaction that reads the
  ///   corrupt block would stop all writes to it
  public static StoreHome in(
      StoreHome home, Consumer<CorruptStoreException> found, BooleanSupplier mayCompact) {
    return new StoreHome() {
      @Override
      public boolean exists() throws IOException {
        return home.exists();
      }

      @Override
      public void create(StoreBatch first) throws IOException {
        home.create(first);
      }

      @Override
      public CheckpointStore open() throws IOException {
        return new WatchedStore(home.open(), found, mayCompact);
      }
    };
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws StoreException {
    try {
      return store.get(key);
    } catch (CorruptStoreException e) {
      throw reported(e);
    }
  }

  @Override
  public boolean mayHave(byte[] key) {
    return store.mayHave(key);
  }

  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) throws StoreException {
    return ask(() -> store.getAll(keys));
  }

  @Override
  public StoreCursor cursor(byte[] from, byte[] to) throws StoreException {
    return new WatchedCursor(ask(() -> store.cursor(from, to)));
  }

  @Override
  public void write(StoreBatch batch) throws StoreException {
    run(() -> store.write(batch));
  }

  @Override
  public void flush() throws StoreException {
    run(store::flush);
  }

  @Override
  public void dropRange(byte[] from, byte[] to) throws StoreException {
    run(() -> store.dropRange(from, to));
  }

  @Override
  public void reclaim() throws StoreException {
    run(store::reclaim);
  }

  @Override
  public void compact() throws StoreException {
    if (mayCompact.getAsBoolean()) {
      run(store::compact);
    }
  }

  @Override
  public Future<Boolean> compactRange(byte[] from, byte[] to) throws StoreException {
    return store.compactRange(from, to);
  }

  @Override
  public long usedBytes() throws StoreException {
    return store.usedBytes();
  }

  @Override
  public void stopCompacting() throws StoreException {
    run(store::stopCompacting);
  }

  @Override
  public void resize(long writeBufferBytes, int openFiles) throws StoreException {
    run(() -> store.resize(writeBufferBytes, openFiles));
  }

  @Override
  public void copyTo(Path directory) throws StoreException {
    run(() -> store.copyTo(directory));
  }

  @Override
  public List<String> files() throws StoreException {
    return ask(store::files);
  }

  @Override
  public long check(String file) throws StoreException {
    return ask(() -> store.check(file));
  }

  @Override
  public StoreFigures figures() {
    return store.figures();
  }

  @Override
  public String describe() {
    return store.describe();
  }

  @Override
  public void close() throws StoreException {
    store.close();
  }

  private <T> T ask(Query<T> query) throws StoreException {
    try {
      return query.answer();
    } catch (CorruptStoreException e) {
      throw reported(e);
    }
  }

  private void run(Change change) throws StoreException {
    try {
      change.run();
    } catch (CorruptStoreException e) {
      throw reported(e);
    }
  }

  private CorruptStoreException reported(CorruptStoreException cause) {
    found.accept(cause);
    return cause;
  }

  /// A call that reads.
  private interface Query<T> {
    T answer() throws StoreException;
  }

  /// A call that writes.
  private interface Change {
    void run() throws StoreException;
  }

  /// A cursor of the watched store.
  private final class WatchedCursor implements StoreCursor {
    private final StoreCursor rows;

    WatchedCursor(StoreCursor rows) {
      this.rows = rows;
    }

    @Override
    public boolean next() throws StoreException {
      try {
        return rows.next();
      } catch (CorruptStoreException e) {
        throw reported(e);
      }
    }

    @Override
    public boolean seek(byte[] key) throws StoreException {
      try {
        return rows.seek(key);
      } catch (CorruptStoreException e) {
        throw reported(e);
      }
    }

    @Override
    public byte[] key() {
      return rows.key();
    }

    @Override
    public byte[] value() throws StoreException {
      return rows.value();
    }

    @Override
    public byte[] valueStart(int most) {
      return rows.valueStart(most);
    }

    @Override
    public void close() {
      rows.close();
    }
  }
}
