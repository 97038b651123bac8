package io.trivet.storage.pack;

import io.trivet.storage.Invariant;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.RemoteReads;
import io.trivet.storage.store.RemoteRowException;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreFigures;
import io.trivet.storage.store.StoreHome;
import io.trivet.storage.store.StoreKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A view of a checkpoint store that hides where its values are.
///
/// Threads: as the store.
public record TieredStore(TieredRows rows, RemoteReads mode, boolean mayDefer)
    implements CheckpointStore {
  /// The same home, whose store is [wrapped][#wrap] once it is open.
  public static StoreHome in(StoreHome home, @Nullable PackReader reader, boolean mayDefer) {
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
        return wrap(home.open(), reader, mayDefer);
      }
    };
  }

  /// Takes ownership of a store. Without a reader it returns the same one (O1).
  ///
  /// @throws StoreException also if the store has packs and there is no reader
  public static CheckpointStore wrap(
      CheckpointStore local, @Nullable PackReader reader, boolean mayDefer) throws StoreException {
    try {
      PackCatalog catalog = new PackCatalog(local);
      if (reader == null && !catalog.packs().isEmpty()) {
        throw new StoreException(
            "%s has values in %s, but tier-to is not set. Set it again. To stop tiering, first set tier-local-size 0 and wait until kv tier status shows no remote bytes"
                .formatted(local.describe(), catalog.location()),
            null);
      }
      return reader == null
          ? local
          : new TieredStore(new TieredRows(local, catalog, reader), RemoteReads.FETCH, mayDefer);
    } catch (StoreException e) {
      local.close();
      throw e;
    }
  }

  @Override
  public CheckpointStore with(RemoteReads other) {
    return new TieredStore(rows, other, mayDefer);
  }

  @Override
  public boolean isTiered() {
    return true;
  }

  @Override
  public boolean hasPacks() {
    return !rows.catalog().packs().isEmpty();
  }

  @Override
  public void keepLocal(byte[] key) throws StoreException {
    rows.keepLocal(key);
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws StoreException {
    byte[] row = rows.local().get(key);
    return row == null ? null : resolve(key, row);
  }

  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) throws StoreException {
    List<byte @Nullable []> values = new ArrayList<>(rows.local().getAll(keys));
    for (int i : inKeyOrder(keys)) {
      byte[] row = values.get(i);
      values.set(i, row == null ? null : resolve(keys.get(i), row));
    }
    return values;
  }

  /// That is the order within a pack, which lets the reader fetch ahead.
  private static List<Integer> inKeyOrder(List<byte[]> keys) {
    return IntStream.range(0, keys.size())
        .boxed()
        .sorted(Comparator.comparing(keys::get, Arrays::compareUnsigned))
        .toList();
  }

  @Override
  public byte[] resolve(byte[] key, byte[] row) throws StoreException {
    if (key[0] == StoreKey.SPILLED) {
      return row; // a batch, whose last row may be a stub
    }
    Stub stub = rows.catalog().stubIn(row);
    byte[] value =
        stub == null
            ? row
            : stub.isCachedIn(row) ? Arrays.copyOf(row, stub.length()) : remote(key, row, stub);
    if (mode == RemoteReads.CACHE || mode == RemoteReads.REFUSE) {
      rows.reads().add(key);
    }
    return value;
  }

  private byte[] remote(byte[] key, byte[] row, Stub stub) throws StoreException {
    return switch (mode) {
      case STUB -> row;
      case REFUSE -> throw new RemoteRowException(row, stub.length());
      case FETCH -> rows.reader().read(stub);
      case CACHE -> {
        byte[] value = rows.reader().read(stub);
        rows.fetched(key, row, stub, value);
        yield value;
      }
    };
  }

  @Override
  public StoreCursor cursor(byte[] from, byte[] to) throws StoreException {
    return new Cursor(rows.openCursor(from, to));
  }

  @Override
  public void write(StoreBatch batch) throws StoreException {
    rows.write(batch);
  }

  @Override
  public void dropRange(byte[] from, byte[] to) throws StoreException {
    rows.locked(() -> rows.local().dropRange(from, to));
  }

  @Override
  public void copyTo(Path directory) throws StoreException {
    rows.copyTo(directory);
  }

  @Override
  public boolean mayHave(byte[] key) {
    return rows.local().mayHave(key);
  }

  @Override
  public void flush() throws StoreException {
    rows.local().flush();
  }

  @Override
  public void reclaim() throws StoreException {
    rows.local().reclaim();
  }

  @Override
  public void compact() throws StoreException {
    rows.local().compact();
  }

  @Override
  public void stopCompacting() throws StoreException {
    rows.local().stopCompacting();
  }

  @Override
  public void resize(long writeBufferBytes, int openFiles) throws StoreException {
    rows.local().resize(writeBufferBytes, openFiles);
  }

  @Override
  public List<String> files() throws StoreException {
    return rows.local().files();
  }

  @Override
  public long check(String file) throws StoreException {
    return rows.local().check(file);
  }

  @Override
  public StoreFigures figures() {
    return rows.local().figures();
  }

  @Override
  public String describe() {
    return rows.local().describe();
  }

  @Override
  public void close() throws StoreException {
    rows.local().close();
  }

  private final class Cursor implements StoreCursor {
    private final StoreCursor local;

    Cursor(StoreCursor local) {
      this.local = local;
    }

    @Override
    public boolean next() throws StoreException {
      return local.next();
    }

    @Override
    public boolean seek(byte[] key) throws StoreException {
      return local.seek(key);
    }

    @Override
    public byte[] key() {
      return local.key();
    }

    @Override
    public byte[] value() throws StoreException {
      return resolve(local.key(), local.value());
    }

    /// Only for as much of an entry as its stub keeps.
    @Override
    public byte[] valueStart(int most) {
      Invariant.check(most <= EntryRow.START_BYTES, "more than the start of an entry", most, 0);
      return local.valueStart(most);
    }

    @Override
    public boolean isRemote() throws StoreException {
      byte[] row = local.value();
      Stub stub = rows.catalog().stubIn(row);
      return stub != null && !stub.isCachedIn(row);
    }

    @Override
    public int valueLength() throws StoreException {
      byte[] row = local.value();
      Stub stub = rows.catalog().stubIn(row);
      return stub == null ? row.length : stub.length();
    }

    @Override
    public void close() {
      rows.closeCursor(local);
    }
  }
}
