package io.trivet.storage.tier;

import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreKey;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.BooleanSupplier;

/// Walks the rows that can have remote values, in circles. Each step has a cursor of its own, so
/// that no files stay pinned.
///
/// Threads: one.
final class RowWalk {
  private static final byte[] FIRST = {StoreKey.ENTRY};
  private static final byte[] END = {StoreKey.PIECE + 1};
  private static final int ROWS_PER_STEP = 20_000;

  private final CheckpointStore local;
  private byte[] position = FIRST;
  private int laps;

  /// Takes a stored row, or returns false to end the step before it.
  @FunctionalInterface
  interface RowVisitor {
    boolean take(byte[] key, byte[] row) throws IOException;
  }

  RowWalk(CheckpointStore local) {
    this.local = local;
  }

  void step(RowVisitor visitor) throws IOException {
    try (StoreCursor rows = local.cursor(position, END)) {
      for (int count = 0; rows.next(); count++) {
        position = rows.key();
        if (count == ROWS_PER_STEP || !visitor.take(position, rows.value())) {
          return;
        }
      }
    }
    position = FIRST;
    laps++;
  }

  /// How often it has reached the end.
  int laps() {
    return laps;
  }

  /// Tells whether it has seen every row since this call.
  BooleanSupplier fullCircle() {
    byte[] start = position;
    int lap = laps + 1;
    return () -> laps > lap || (laps == lap && Arrays.compareUnsigned(position, start) >= 0);
  }
}
