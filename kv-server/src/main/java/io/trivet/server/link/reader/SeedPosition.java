package io.trivet.server.link.reader;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.server.link.ShardPosition;
import io.trivet.server.link.SourcePosition;
import io.trivet.storage.repository.FrameMark;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds the position at which a link continues after a snapshot in which all committed drafts are
/// applied.
public final class SeedPosition {

  /// One shard of a backup point.
  ///
  /// @param last the frame that ends there; null if it is unknown
  /// @param records its stored transaction records
  public record ShardCut(int shard, long sequence, @Nullable FrameMark last, List<Bytes> records) {}

  private SeedPosition() {}

  /// The position of a backup point.
  ///
  /// @param registered the link's start, which precedes the backup point and all transactions in
  ///   progress there
  /// @throws IOException if a shard has split in between
  public static SourcePosition of(SourcePosition registered, List<ShardCut> cuts, long timeMs)
      throws IOException {
    Set<AttemptId> decided = new HashSet<>();
    for (ShardCut cut : cuts) {
      decided.addAll(attempts(cut, TransactionRecord.Decision.class));
    }
    List<ShardPosition> shards = new ArrayList<>();
    for (ShardCut cut : cuts) {
      ShardPosition start = registered.of(ShardPosition.numberOf(cut.shard));
      if (start == null) {
        throw new IOException("a shard of the source has split during the seed");
      }
      List<AttemptId> begun = attempts(cut, TransactionRecord.Progress.class);
      // Outside a cluster, a prepare record without progress is a leftover that nothing finishes.
      List<ShardPosition.OpenPrepare> prepares =
          attempts(cut, TransactionRecord.Prepare.class).stream()
              .filter(attempt -> cut.shard != AttemptId.STANDALONE && !begun.contains(attempt))
              .map(attempt ->
                  new ShardPosition.OpenPrepare(
                      FrameRecords.keyOf(attempt), decided.contains(attempt)))
              .toList();
      int crc = cut.last == null ? ShardPosition.UNKNOWN_CRC : cut.last.crc();
      shards.add(
          new ShardPosition(
              start.shard(),
              cut.sequence,
              crc,
              start.origin(),
              start.resume(),
              start.layout(),
              prepares));
    }
    return new SourcePosition(timeMs, shards);
  }

  private static List<AttemptId> attempts(ShardCut cut, Class<? extends TransactionRecord> kind)
      throws IOException {
    List<AttemptId> attempts = new ArrayList<>();
    for (Bytes stored : cut.records) {
      TransactionRecord record = FrameRecords.decode(stored);
      if (kind.isInstance(record)) {
        attempts.add(record.attempt());
      }
    }
    return attempts;
  }
}
