package io.trivet.server.failover;

import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.storage.keyspace.RecordListener;
import io.trivet.storage.value.Bytes;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/// The keys that prepared transactions may change, as a standby sees them. Such a transaction may
/// be committed and acknowledged already, so only the primary can answer for its keys.
///
/// Keys are counted by their hash, so a few others count as prepared too.
///
/// Threads: any. Bounded: by the transaction records.
final class PreparedKeys implements RecordListener {
  private static final int BUCKETS = 1 << 15;
  private static final int WHOLE_SHARD = BUCKETS;

  private final Map<Bytes, int[]> bucketsByRecord = new ConcurrentHashMap<>();
  private final AtomicIntegerArray counts = new AtomicIntegerArray(BUCKETS + 1);

  /// False while records may exist from before this index.
  private volatile boolean isComplete;

  @Override
  public void applied(Bytes key, @Nullable Bytes record) {
    int[] added = record == null ? null : buckets(record);
    count(added, 1);
    count(added == null ? bucketsByRecord.remove(key) : bucketsByRecord.put(key, added), -1);
  }

  private void count(int @Nullable [] buckets, int delta) {
    for (int i = 0; buckets != null && i < buckets.length; i++) {
      counts.addAndGet(buckets[i], delta);
    }
  }

  /// Compares the index with the number of stored records. Unless that is 0, call it only between
  /// frames.
  void compareWith(long storedRecords) {
    if (storedRecords == bucketsByRecord.size()) {
      isComplete = true;
    }
  }

  boolean isComplete() {
    return isComplete;
  }

  /// Whether a prepared transaction may change a key of this name.
  boolean mayInclude(Bytes key) {
    return !isComplete || counts.get(WHOLE_SHARD) > 0 || counts.get(bucket(key)) > 0;
  }

  private static int[] buckets(Bytes record) {
    try {
      return RecordCodec.decode(record) instanceof TransactionRecord.Prepare prepare
          ? prepare.claims().stream()
              .filter(Claim::isExclusive)
              .mapToInt(
                  claim -> claim instanceof Claim.Key named ? bucket(named.key()) : WHOLE_SHARD)
              .toArray()
          : new int[0];
    } catch (MalformedTransactionException _) {
      return new int[] {WHOLE_SHARD}; // a promotion reports it
    }
  }

  private static int bucket(Bytes key) {
    return key.hashCode() & (BUCKETS - 1);
  }
}
