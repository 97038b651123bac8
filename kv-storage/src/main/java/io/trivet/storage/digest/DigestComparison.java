package io.trivet.storage.digest;

import io.trivet.storage.effect.DigestRange;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.StateDigest;
import java.util.BitSet;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/// Compares a standby's copy with the digests that the primary put into the log: at a mark it takes
/// the digest of the same keys, at the sum it compares.
///
/// The log orders a mark among all changes of its slot, on both nodes, so the two look at the same
/// state (I16). A sum whose mark was not met, because it came before the start, is passed over.
///
/// A large collection is read by a [BackgroundDigest], while the primary reads its own. So the
/// applier waits only at the sum, and only for as long as this copy is slower. It must wait there:
/// to have applied the sum is the proof of equality.
///
/// Threads: the applier's, between two frames.
public final class DigestComparison implements AutoCloseable {

  /// The applier reads so many parts of collections itself, about 2 MiB.
  private static final int FOREGROUND_PARTS = 32;

  private final OwnedTxn txn;
  private final SlotDigester digester;
  private final ThreadFactory threads;
  private final BitSet equalSlots = new BitSet();
  private @Nullable Taken taken;
  private @Nullable BackgroundDigest background;

  /// @param threads makes one thread for each range with a large collection
  public DigestComparison(Keyspace keyspace, CheckpointStore store, ThreadFactory threads) {
    this.threads = threads;
    this.txn = OwnedTxn.unlogged(keyspace);
    this.digester = new SlotDigester(keyspace, store);
  }

  /// The last digest that was begun; a primary marks one range at a time.
  private record Taken(long markSequence, DigestRange range, Result result) {}

  /// A digest that may still be in progress.
  private interface Result {
    StateDigest await() throws StoreException;
  }

  /// A mark is the next frame; everything before it is applied.
  ///
  /// @throws CopyDiffersException if the range cannot be read here
  public void mark(long sequence, EffectRecord.DigestMark mark) throws CopyDiffersException {
    forget();
    try {
      taken = new Taken(sequence, mark.range(), digest(begin(mark.range())));
    } catch (StoreException e) {
      throw unreadable(mark.range(), sequence, e);
    }
  }

  private Result digest(SlotDigester.Begun begun) throws StoreException {
    try {
      int[] parts = {0};
      StateDigest digest = begun.finish(() -> ++parts[0] < FOREGROUND_PARTS);
      if (digest != null) {
        return () -> digest;
      }
      background = BackgroundDigest.start(begun, threads);
      return background::await;
    } finally {
      if (background == null) {
        begun.close();
      }
    }
  }

  /// The primary's digest of the last mark.
  ///
  /// @throws CopyDiffersException if that of this copy is another, or the range cannot be read here
  public void sum(EffectRecord.DigestSum primary) throws CopyDiffersException {
    Taken own = taken;
    taken = null;
    if (own == null || own.markSequence != primary.markSequence()) {
      return;
    }
    StateDigest digest;
    try {
      digest = own.result.await();
    } catch (StoreException e) {
      throw unreadable(own.range, own.markSequence, e);
    }
    if (digest.sum() != primary.sum() || digest.keys() != primary.keys()) {
      throw new CopyDiffersException(
          new SlotDifference(own.range.slot(), own.markSequence, primary.sum(), digest.sum()),
          "%d keys with digest %016x here, %d with %016x on the primary"
              .formatted(digest.keys(), digest.sum(), primary.keys(), primary.sum()));
    }
    if (own.range.toOrder() == DigestRange.ORDER_END) {
      equalSlots.set(own.range.slot());
    }
  }

  /// The slots that were compared to their end, and found equal.
  public int comparedSlots() {
    return equalSlots.cardinality();
  }

  /// The applier goes on elsewhere.
  public void forget() {
    taken = null;
    if (background != null) {
      background.cancel();
      background = null;
    }
  }

  @Override
  public void close() {
    forget();
    digester.close();
    txn.close();
  }

  private SlotDigester.Begun begin(DigestRange range) throws StoreException {
    txn.begin(0, 0);
    txn.lock(range.slot());
    try {
      return digester.begin(range);
    } finally {
      txn.unlock();
    }
  }

  private static CopyDiffersException unreadable(
      DigestRange range, long markSequence, StoreException cause) {
    return new CopyDiffersException(
        new SlotDifference(range.slot(), markSequence, 0, 0), String.valueOf(cause.getMessage()));
  }
}
