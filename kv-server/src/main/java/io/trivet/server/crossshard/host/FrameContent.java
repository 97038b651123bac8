package io.trivet.server.crossshard.host;

import io.trivet.server.crossshard.protocol.LogPosition;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.TransactionFrame;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A [TransactionFrame] with its record encoded, so that it can be tried repeatedly.
///
/// Threads: the shard's.
final class FrameContent {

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

  /// About how much room it needs in the WAL.
  int bytes() {
    long bytes = SLACK_BYTES + (long) BYTES_PER_DELETION * deleted.size();
    bytes += applied == null ? 0 : applied.draftBytes();
    bytes += stored == null ? 0 : stored.value.length();
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }

  /// Makes all changes in a transaction that holds no slot yet. A draft keeps an undo; without one,
  /// nothing is changed before the last possible cold miss.
  void write(OwnedTxn txn) {
    if (applied != null) {
      applied.apply(txn, TransactionRecords.SLOT);
    } else {
      txn.lock(TransactionRecords.SLOT);
    }
    TransactionRecords records = new TransactionRecords(txn);
    records.requireKnown(deleted);
    if (stored != null) {
      records.put(stored.id, stored.value);
    }
    deleted.forEach(records::remove);
    dependencies.forEach(on -> txn.dependOn(on.shard(), on.epoch(), on.sequence()));
  }
}
