package io.trivet.server.forward;

import java.util.BitSet;
import java.util.function.BooleanSupplier;

/// Makes sure that a client's write follows only unanswered reads that get a receipt (ADR 0111).
///
/// Reads normally get none. The first write that is pipelined behind such reads waits for their
/// replies, and the client's next reads ask for receipts, so that its later writes need not wait.
///
/// Threads: the client's event loop.
final class ReadsInFlight {
  /// Reads get receipts until so many in a row had no write behind them.
  static final int RECORDED_READS = 256;

  private final BooleanSupplier isSupported;

  /// The shards that may have a read without a receipt.
  private final BitSet shards = new BitSet();

  private int count;
  private int unrecorded;
  private int leftToRecord;

  /// @param isSupported whether all nodes know receipts for reads
  ReadsInFlight(BooleanSupplier isSupported) {
    this.isSupported = isSupported;
  }

  /// Counts a read, and returns whether it is to get a receipt.
  boolean add(int shard) {
    count++;
    if (leftToRecord > 0) {
      leftToRecord--;
      return true;
    }
    unrecorded++;
    shards.set(shard);
    return false;
  }

  /// Some reads are answered, of which `recorded` had a receipt.
  void remove(int reads, int recorded) {
    count -= reads;
    unrecorded -= reads - recorded;
    if (unrecorded == 0) {
      shards.clear();
    }
  }

  /// Notes a write to a shard, and returns whether it must wait.
  boolean holdsWrite(int shard) {
    if (count == 0 || (leftToRecord == 0 && !isSupported.getAsBoolean())) {
      return false;
    }
    leftToRecord = RECORDED_READS;
    return shards.get(shard);
  }
}
