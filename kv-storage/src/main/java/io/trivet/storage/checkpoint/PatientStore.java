package io.trivet.storage.checkpoint;

import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.RemoteReads;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreFigures;
import io.trivet.storage.store.StoreFullException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The store as checkpoints write it: while the disk is full, a call waits for space. The node goes
/// on meanwhile, and has the log of all that is not in the store yet.
///
/// Threads: as the store; [#giveUp] by any.
final class PatientStore implements CheckpointStore {

  /// RocksDB looks for space each 5 s, and must be left alone to recover: flushes that are tried
  /// more often keep it from that for ever.
  private static final int RETRY_MS = 12_000;

  private final CheckpointStore store;
  private final Consumer<StoreFullException> full;
  private final int retryMs;
  private final CountDownLatch isGivenUp = new CountDownLatch(1);
  private volatile @Nullable StoreFullException shortage;

  /// @param full hears of each attempt in vain
  PatientStore(CheckpointStore store, Consumer<StoreFullException> full) {
    this(store, full, RETRY_MS);
  }

  PatientStore(CheckpointStore store, Consumer<StoreFullException> full, int retryMs) {
    this.store = store;
    this.full = full;
    this.retryMs = retryMs;
  }

  /// Why a call waits; null if none does.
  @Nullable StoreFullException shortage() {
    return shortage;
  }

  /// No call waits any more.
  void giveUp() {
    isGivenUp.countDown();
  }

  @Override
  public void write(StoreBatch batch) throws StoreException {
    untilThereIsSpace(() -> store.write(batch));
  }

  @Override
  public void flush() throws StoreException {
    untilThereIsSpace(store::flush);
  }

  @Override
  public void dropRange(byte[] from, byte[] to) throws StoreException {
    untilThereIsSpace(() -> store.dropRange(from, to));
  }

  @Override
  public void reclaim() throws StoreException {
    untilThereIsSpace(store::reclaim);
  }

  private void untilThereIsSpace(Call call) throws StoreException {
    while (true) {
      try {
        call.run();
        shortage = null;
        return;
      } catch (StoreFullException e) {
        shortage = e;
        full.accept(e);
        if (isOver()) {
          throw e;
        }
      }
    }
  }

  private boolean isOver() {
    try {
      return isGivenUp.await(retryMs, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws StoreException {
    return store.get(key);
  }

  @Override
  public List<byte @Nullable []> getAll(List<byte[]> keys) throws StoreException {
    return store.getAll(keys);
  }

  @Override
  public StoreCursor cursor(byte[] from, byte[] to) throws StoreException {
    return store.cursor(from, to);
  }

  /// Only for reads.
  @Override
  public CheckpointStore with(RemoteReads mode) {
    return store.with(mode);
  }

  @Override
  public void compact() throws StoreException {
    store.compact();
  }

  @Override
  public void copyTo(Path directory) throws StoreException {
    store.copyTo(directory);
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

  /// A call that writes.
  private interface Call {
    void run() throws StoreException;
  }
}
