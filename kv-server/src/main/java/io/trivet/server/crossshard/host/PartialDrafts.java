package io.trivet.server.crossshard.host;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.server.crossshard.protocol.TransactionRecord.Progress;
import io.trivet.storage.draft.CommittedDraft;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the drafts that one shard has partly applied. A reader of its data must finish them first
/// (T14).
public final class PartialDrafts {
  private PartialDrafts() {}

  /// The drafts that have a progress record.
  ///
  /// @param records all stored transaction records of the shard
  /// @throws IOException if one is unreadable
  public static List<CommittedDraft> in(List<Bytes> records) throws IOException {
    List<Prepare> prepares = new ArrayList<>();
    Map<AttemptId, Long> positions = new HashMap<>();
    try {
      for (Bytes stored : records) {
        switch (RecordCodec.decode(stored)) {
          case Prepare prepare -> prepares.add(prepare);
          case Progress progress -> positions.put(progress.attempt(), progress.position());
          case Decision _ -> {}
        }
      }
    } catch (MalformedTransactionException e) {
      throw new IOException("a transaction record is unreadable: " + e.getMessage(), e);
    }
    return prepares.stream()
        .map(each -> new CommittedDraft(each.draft(), positions.getOrDefault(each.attempt(), 0L)))
        .filter(draft -> draft.position() > 0)
        .toList();
  }
}
