package io.trivet.storage.checkpoint;

import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.RowCopy;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.RowLocation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;

/// The rows that a batch copies from one key to another.
///
/// They go into a spilled batch, so all are read before any row changes: keys may swap their
/// collections. No copy overwrites a staged value, so its rows are copied directly when the batch
/// is written (ADR 0116).
///
/// Threads: the checkpoint's.
final class RowCopies {
  private final Queue<RowCopy> unspilled = new ArrayDeque<>();
  private final StoreBatch part = new StoreBatch();
  private final List<RowCopy> direct = new ArrayList<>();

  /// The rows at `from` replace those at `to`.
  ///
  /// @param names all that those rows can have, in order
  void add(RowLocation from, RowLocation to, Stream<byte[]> names) {
    (from.space() == Space.STAGING_ID ? direct : unspilled).add(new RowCopy(from, to, names));
  }

  /// The copies of staged values.
  List<RowCopy> direct() {
    return direct;
  }

  /// Whether rows are left to be spilled.
  boolean hasNextPart() {
    return !unspilled.isEmpty();
  }

  /// The changes for about so many bytes of the next rows; valid until the next call.
  StoreBatch nextPart(CheckpointStore store, long bytes) throws StoreException {
    part.clear();
    if (!unspilled.element().next(store, part, bytes)) {
      unspilled.remove();
    }
    return part;
  }

  /// Forgets what is left.
  void clear() {
    unspilled.clear();
    direct.clear();
  }
}
