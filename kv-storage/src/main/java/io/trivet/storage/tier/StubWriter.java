package io.trivet.storage.tier;

import io.trivet.storage.pack.Pack;
import io.trivet.storage.pack.Stub;
import io.trivet.storage.pack.TieredRows;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/// Replaces values by stubs, and then frees their disk space.
///
/// Threads: the copy's tiering thread.
final class StubWriter {
  private static final int ROWS_AT_ONCE = 64;

  private final TieredCopy copy;
  private final TieredRows rows;
  private final List<TieredRows.Replacement> pending = new ArrayList<>();

  /// The ranges of keys whose old values are still in the files.
  private final Deque<Range> stale = new ArrayDeque<>();

  private long freedBytes;

  private record Range(Bytes from, Bytes to) {}

  StubWriter(TieredCopy copy) {
    this.copy = copy;
    this.rows = copy.rows();
  }

  /// Points each row that still has its bytes in a listed and uploaded pack there (O2, O3).
  ///
  /// @param staysLocal which rows keep their value beside the stub
  void link(PackPipeline.Content pack, UnaryOperator<byte[]> ownKey, Predicate<byte[]> staysLocal)
      throws StoreException {
    rows.add(pack.info());
    byte[] content = pack.bytes().array();
    for (Pack.Row row : Pack.rows(content)) {
      byte[] key = ownKey.apply(row.key().array());
      byte[] value = Arrays.copyOfRange(content, row.offset(), row.offset() + row.length());
      Stub stub = Stub.of(pack.info().id(), content, row);
      replace(
          key,
          value,
          staysLocal.test(key)
              ? rows.catalog().cachedRow(value, stub)
              : rows.catalog().remoteRow(key, value, stub));
    }
    write();
  }

  /// Takes effect by the next [#write].
  void replace(byte[] key, byte[] expected, byte[] next) throws StoreException {
    pending.add(TieredRows.Replacement.of(key, expected, next));
    Bytes slot = Bytes.copyOf(key, 0, StoreKey.ENTRY_KEY_AT - Integer.BYTES);
    Bytes from = key[0] == StoreKey.ENTRY ? slot : Bytes.of(key);
    Bytes to = key[0] == StoreKey.ENTRY ? Bytes.of(StoreKey.behind(slot.array())) : from;
    boolean continues =
        !stale.isEmpty() && Arrays.compareUnsigned(stale.getLast().to.array(), to.array()) <= 0;
    stale.add(new Range(continues ? stale.removeLast().from : from, to));
    if (pending.size() == ROWS_AT_ONCE) {
      write();
    }
  }

  /// After a failure nothing stays pending, because its pack could be released meanwhile.
  void write() throws StoreException {
    try {
      freedBytes += rows.replace(pending);
    } finally {
      pending.clear();
    }
  }

  /// Uncompressed, since the start.
  long freedBytes() {
    return freedBytes;
  }

  /// Stubs are too small to trigger a compaction. Returns whether it has freed space.
  boolean compact() throws IOException {
    if (stale.isEmpty()) {
      return false;
    }
    copy.betweenSteps(rows.local()::flush);
    for (; !stale.isEmpty(); stale.removeFirst()) {
      if (!TierLoop.await(
          rows.local().compactRange(stale.getFirst().from.array(), stale.getFirst().to.array()))) {
        mergeRanges();
        return false;
      }
    }
    return true;
  }

  boolean hasStaleRows() {
    return !stale.isEmpty();
  }

  /// Keeps the list short while compactions fail.
  private void mergeRanges() {
    Comparator<Bytes> order = Comparator.comparing(Bytes::array, Arrays::compareUnsigned);
    Range all =
        new Range(
            stale.stream().map(Range::from).min(order).orElseThrow(),
            stale.stream().map(Range::to).max(order).orElseThrow());
    stale.clear();
    stale.add(all);
  }
}
