package io.trivet.storage.store;

import io.trivet.storage.Invariant;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The store under `persistence none` (ADR 0080). It has no keys, and remembers only the row of the
/// newest [CheckpointManifest], in memory. It is its own home.
///
/// Threads: as [CheckpointStore] says.
public final class ManifestStore implements CheckpointStore, StoreHome {

  private static final byte[] ROW = {StoreKey.MANIFEST};

  private volatile byte @Nullable [] manifest;

  /// @param manifest a result of [#manifestOf]; null for a new store
  public ManifestStore(byte @Nullable [] manifest) {
    this.manifest = manifest;
  }

  /// The row of a manifest.
  public static byte[] manifestOf(CheckpointManifest manifest) {
    StoreBatch batch = new StoreBatch();
    manifest.write(batch);
    ManifestStore store = new ManifestStore(null);
    store.write(batch);
    return Objects.requireNonNull(store.manifest);
  }

  @Override
  public boolean exists() {
    return manifest != null;
  }

  @Override
  public void create(StoreBatch first) {
    write(first);
  }

  @Override
  public CheckpointStore open() {
    return this;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    byte[] row = manifest;
    return row != null && Arrays.equals(key, ROW) ? row.clone() : null;
  }

  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) {
    List<byte @Nullable []> values = new ArrayList<>();
    keys.forEach(key -> values.add(get(key)));
    return values;
  }

  @Override
  public StoreCursor cursor(byte[] from, byte[] to) {
    return new NoRows();
  }

  @Override
  public void write(StoreBatch batch) {
    batch.forEach(
        new StoreBatch.Visitor() {
          @Override
          public void put(byte[] key, byte[] value) {
            Invariant.check(key[0] != StoreKey.ENTRY, "a key is stored without persistence", 0, 0);
            if (Arrays.equals(key, ROW)) {
              manifest = value;
            }
          }

          @Override
          public void delete(byte[] key) {}

          @Override
          public void deleteRange(byte[] from, byte[] to) {}
        });
  }

  @Override
  public void flush() {}

  @Override
  public void dropRange(byte[] from, byte[] to) {}

  @Override
  public void compact() {}

  @Override
  public void copyTo(Path directory) throws StoreException {
    throw new StoreException("there is no checkpoint to copy, because persistence is none", null);
  }

  @Override
  public StoreFigures figures() {
    return new StoreFigures(0, 0, 0, 0, 0, 0, 0, false);
  }

  @Override
  public String describe() {
    return "memory";
  }

  @Override
  public void close() {}

  private static final class NoRows implements StoreCursor {
    @Override
    public boolean next() {
      return false;
    }

    @Override
    public boolean seek(byte[] key) {
      return false;
    }

    @Override
    public byte[] key() {
      throw new NoSuchElementException();
    }

    @Override
    public byte[] value() {
      throw new NoSuchElementException();
    }

    @Override
    public byte[] valueStart(int most) {
      throw new NoSuchElementException();
    }

    @Override
    public void close() {}
  }
}
