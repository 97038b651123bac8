package io.trivet.storage.store;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/// The port to the sorted store that holds the checkpoint: RocksDB, or a model of it in
/// simulations.
///
/// Contract: a batch is written as a whole and seen at once by reads. Batches become durable in the
/// order in which they were written: after a crash the store holds some prefix of them, at least
/// all of those before the last flush. Keys are ordered as unsigned bytes.
///
/// Threads: one writes and flushes, any may read.
public interface CheckpointStore extends AutoCloseable {

  /// The value of a row, or null if there is none; the caller owns the array.
  byte @Nullable [] get(byte[] key) throws StoreException;

  /// False if what is in memory suggests that there is no such row, so that [#get] will not need
  /// the disk. Reads no disk itself. Only a hint: an unreadable row may look absent.
  default boolean mayHave(byte[] key) {
    return true;
  }

  /// The values of several rows, in their order; the caller owns the arrays.
  List<byte @Nullable []> getAll(List<byte[]> keys) throws StoreException;

  /// The rows with keys in `[from, to)` as they are now.
  StoreCursor cursor(byte[] from, byte[] to) throws StoreException;

  /// The same store with another treatment of remote values than [RemoteReads#FETCH].
  default CheckpointStore with(RemoteReads mode) {
    return this;
  }

  /// The value of a row that was read with [RemoteReads#STUB].
  default byte[] resolve(byte[] key, byte[] row) throws StoreException {
    return row;
  }

  /// Whether any value has moved to an object store.
  default boolean hasPacks() {
    return false;
  }

  /// Counts a row as used, and brings a remote value back to the disk if that has room.
  default void keepLocal(byte[] key) throws StoreException {}

  /// Whether it may have remote values.
  default boolean isTiered() {
    return false;
  }

  /// Whether a replay may continue without a remote value, because a running node will fetch it
  /// later.
  default boolean mayDefer() {
    return false;
  }

  /// Writes a batch; it may be used again.
  void write(StoreBatch batch) throws StoreException;

  /// Makes everything written durable.
  void flush() throws StoreException;

  /// Deletes the rows with keys in `[from, to)`, which nobody reads any more. Unlike a batch this
  /// may become durable at once, in part.
  void dropRange(byte[] from, byte[] to) throws StoreException;

  /// Makes everything written durable, and frees the space of deleted rows in the background, even
  /// if nothing more is written.
  default void reclaim() throws StoreException {
    flush();
  }

  /// Lets the store tidy up in the background from now on. Before, it leaves the processors to the
  /// start.
  void compact() throws StoreException;

  /// Frees the space of flushed rows in `[from, to]` that were overwritten, in the background. Any
  /// thread may ask, for one range at a time.
  ///
  /// @return false if it has to be repeated, as when the disk was too full
  default Future<Boolean> compactRange(byte[] from, byte[] to) throws StoreException {
    return CompletableFuture.completedFuture(true);
  }

  /// The size of its current files, without blobs that are known to be garbage.
  default long usedBytes() throws StoreException {
    return figures().fileBytes();
  }

  /// Takes [#compact] back; what is running goes on.
  default void stopCompacting() throws StoreException {}

  /// Changes [RocksOptions#writeBufferBytes] and [RocksOptions#openFiles].
  default void resize(long writeBufferBytes, int openFiles) throws StoreException {}

  /// Copies everything written so far into a directory that is not there yet, cheaply, since the
  /// two share files where the file system lets them. On return the copy is durable.
  void copyTo(Path directory) throws StoreException;

  /// The names of the files that hold its rows now, for [#check].
  default List<String> files() throws StoreException {
    return List.of();
  }

  /// Reads one of the [#files] and compares every checksum in it, on the calling thread.
  ///
  /// @return the bytes read; 0 if the store has replaced the file meanwhile
  /// @throws CorruptStoreException if the file is corrupt or missing
  default long check(String file) throws StoreException {
    return 0;
  }

  /// What the store uses and has to do.
  StoreFigures figures();

  /// Where it lies, for messages.
  String describe();

  @Override
  void close() throws StoreException;
}
