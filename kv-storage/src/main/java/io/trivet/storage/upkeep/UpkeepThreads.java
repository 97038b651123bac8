package io.trivet.storage.upkeep;

import io.trivet.storage.thread.Partitions;
import io.trivet.storage.txn.OwnedTxn;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The threads among which the housekeeping divides a backlog of evictions or expiries, and a
/// transaction for each partition (ADR 0084). They work only within a turn, so whatever waits for
/// the end of a turn waits for them too.
///
/// Threads: the housekeeping's.
public record UpkeepThreads(Partitions partitions, List<OwnedTxn> txns) implements AutoCloseable {

  /// Owns the transactions that it gets from the supplier.
  public static UpkeepThreads of(Partitions partitions, Supplier<OwnedTxn> txns) {
    return new UpkeepThreads(partitions, Stream.generate(txns).limit(partitions.count()).toList());
  }

  /// The housekeeping's thread alone.
  static UpkeepThreads single(OwnedTxn txn) {
    return new UpkeepThreads(Partitions.ONE, List.of(txn));
  }

  /// The transaction for work that is not divided.
  public OwnedTxn txn() {
    return txns.getFirst();
  }

  @Override
  public void close() {
    partitions.close();
    txns.forEach(OwnedTxn::close);
  }
}
