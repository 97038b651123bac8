package io.trivet.server.crossshard.host;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.LogPosition;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.TransactionFrame;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [TransactionFrame] with its record encoded, so that it can be tried repeatedly.
///
/// Threads: the shard's.
final class FrameContent implements FrameWork {

  /// For the frame's header, its dependencies and the key of its record.
  private static final int SLACK_BYTES = 4096;

  private static final int BYTES_PER_DELETION = 40;

  private record Stored(Bytes id, Bytes value) {}

  private final @Nullable DraftBranch applied;
  private final @Nullable Stored stored;
  private final List<Bytes> deleted;
  private final List<LogPosition> dependencies;

  FrameContent(TransactionFrame frame) {
    TransactionRecord record = frame.stored();
    this.applied = (DraftBranch) frame.applied();
    this.stored =
        record == null
            ? null
            : new Stored(RecordCodec.key(record.attempt()), RecordCodec.encode(record));
    this.deleted = frame.deleted().stream().map(RecordCodec::key).toList();
    this.dependencies = frame.dependencies();
  }

  @Override
  public int bytes() {
    long bytes = SLACK_BYTES + (long) BYTES_PER_DELETION * deleted.size();
    bytes += applied == null ? 0 : applied.draftBytes();
    bytes += stored == null ? 0 : stored.value.length();
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }

  @Override
  public boolean appliesDraft() {
    return applied != null;
  }

  @Override
  public boolean continuesDraft() {
    return applied != null && applied.isPartlyApplied();
  }

  /// A draft keeps an undo; without one, nothing is changed before the last possible cold miss.
  @Override
  public void write(OwnedTxn txn, long maxBatchBytes) {
    List<Bytes> removed = deleted;
    if (applied == null) {
      txn.lock(TransactionRecords.SLOT);
    } else if (!applied.batches().applyNext(txn, maxBatchBytes)) {
      storeProgress(txn, applied);
      removed = List.of();
    } else if (continuesDraft()) {
      TransactionRecords.ofProgress(txn).remove(RecordCodec.key(applied.attempt()));
      // Data that was taken out of its cluster no longer knows whether it was home.
      removed = new ArrayList<>(deleted);
      removed.add(RecordCodec.homeDraftKey(applied.attempt()));
    }
    TransactionRecords records = new TransactionRecords(txn);
    records.requireKnown(removed);
    if (stored != null) {
      records.put(stored.id, stored.value);
    }
    removed.forEach(records::remove);
    dependencies.forEach(on -> txn.dependOn(on.shard(), on.epoch(), on.sequence()));
  }

  private void storeProgress(OwnedTxn txn, DraftBranch branch) {
    AttemptId id = branch.attempt();
    TransactionRecord progress =
        new TransactionRecord.Progress(id, branch.batches().nextPosition());
    TransactionRecords.ofProgress(txn).put(RecordCodec.key(id), RecordCodec.encode(progress));
    if (isAtHome() && !continuesDraft()) {
      TransactionRecord draft =
          new TransactionRecord.Prepare(id, Math.max(0, txn.nowMs()), List.of(), branch.draft());
      new TransactionRecords(txn).put(RecordCodec.homeDraftKey(id), RecordCodec.encode(draft));
    }
  }

  /// Any other shard that applies a draft has a prepare record to delete.
  private boolean isAtHome() {
    return deleted.isEmpty();
  }

  @Override
  public void committed() {
    if (applied != null) {
      applied.batches().advance();
    }
  }
}
