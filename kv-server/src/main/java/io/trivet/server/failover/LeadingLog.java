package io.trivet.server.failover;

import io.trivet.raft.NodeId;
import io.trivet.raft.group.Lineage;
import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.receipt.ReceiptLog;
import io.trivet.server.replication.ImageFeed;
import io.trivet.server.replication.LogFeed;
import io.trivet.server.replication.PrimaryNode;
import io.trivet.storage.cold.HotKeys;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.member.Storage;
import java.io.IOException;
import java.util.UUID;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.BooleanSupplier;

/// This node's log as its standbys are fed from it in one tenure.
///
/// For them it begins behind the last frame that could not be read: who needs that one takes an
/// image, which is made of a checkpoint that covers it (I37).
final class LeadingLog implements PrimaryNode {

  private final int epoch;
  private final Storage storage;
  private final CommitWatermark watermark;
  private final Images images;
  private final ReceiptLog receipts;
  private final BooleanSupplier isHealthy;
  private final LongAccumulator readableFrom = new LongAccumulator(Math::max, 0);

  /// The same without the read errors, which may pass.
  private final LongAccumulator intactFrom = new LongAccumulator(Math::max, 0);

  LeadingLog(
      int epoch,
      Storage storage,
      CommitWatermark watermark,
      Images images,
      ReceiptLog receipts,
      BooleanSupplier isHealthy) {
    this.epoch = epoch;
    this.storage = storage;
    this.watermark = watermark;
    this.images = images;
    this.receipts = receipts;
    this.isHealthy = isHealthy;
  }

  @Override
  public int epoch() {
    return epoch;
  }

  @Override
  public boolean isVolatile() {
    return storage.keyspace().isVolatile();
  }

  @Override
  public Lineage lineage() {
    return Lineages.of(storage.log());
  }

  @Override
  public long firstSequence() {
    return Math.max(storage.log().firstSequence(), readableFrom.get());
  }

  @Override
  public long writtenSequence() {
    return storage.log().writtenSequence();
  }

  @Override
  public long committedSequence() {
    return watermark.committedSequence();
  }

  @Override
  public boolean isHealthy() {
    return isHealthy.getAsBoolean();
  }

  @Override
  public ReceiptLog.Reader receipts() {
    return receipts.newReader();
  }

  @Override
  public void touch(HotKeys used, long nowMs) {
    used.touch(storage.keyspace(), nowMs);
  }

  @Override
  public HotKeys hotKeys(long cursor, long nowMs) {
    return HotKeys.list(storage.keyspace(), cursor, nowMs);
  }

  @Override
  public LogFeed feed(long sequence) {
    return new ReaderFeed(storage.log(), sequence, this::unreadable);
  }

  private void unreadable(IOException cause, long start) {
    if (cause instanceof CorruptFrameException && start >= intactFrom.get()) {
      intactFrom.accumulate(start + 1);
      storage.corruption().inLog(cause);
    }
    readableFrom.accumulate(start + 1);
  }

  @Override
  public ImageFeed image(NodeId standby, UUID partial) throws IOException {
    if (storage.redoSequence() < readableFrom.get()) {
      var _ =
          storage.checkpoint(); // not waited for: it may wait for commits. The standby asks again
      // Those commits may need this very standby, so it first tries the WAL again.
      readableFrom.reset();
      readableFrom.accumulate(intactFrom.get());
      throw new IOException("no checkpoint covers the corrupt WAL range yet");
    }
    return images.open(standby, partial);
  }
}
