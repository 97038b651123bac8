package io.trivet.server.crossshard.host;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.server.crossshard.protocol.TransactionRecord.Decision;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.storage.draft.CommittedDraft;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// The outcome of the prepared transactions in a backup point, for readers that use it without
/// starting a cluster. A transaction is committed if its home has the decision (T6), or if a shard
/// has begun to apply it (T14).
///
/// @param committed the drafts that each shard has yet to apply; a shard with none is absent
/// @param missingHomes the homes that were not given; their transactions count as aborted
public record ResolvedDrafts(
    Map<Integer, List<CommittedDraft>> committed, SortedSet<Integer> missingHomes) {

  /// Resolves all prepare records.
  ///
  /// @param records the stored transaction records of each shard
  /// @throws IOException if one is unreadable
  public static ResolvedDrafts resolve(Map<Integer, List<Bytes>> records) throws IOException {
    Set<AttemptId> decided = new HashSet<>();
    Map<Map.Entry<Integer, AttemptId>, Long> positions = new HashMap<>();
    List<Map.Entry<Integer, Prepare>> prepares = new ArrayList<>();
    for (Map.Entry<Integer, List<Bytes>> shard : records.entrySet()) {
      for (Bytes stored : shard.getValue()) {
        switch (decode(shard.getKey(), stored)) {
          case Prepare prepare -> prepares.add(Map.entry(shard.getKey(), prepare));
          case Decision decision -> decided.add(decision.attempt());
          case TransactionRecord.Progress progress ->
              positions.put(Map.entry(shard.getKey(), progress.attempt()), progress.position());
        }
      }
    }
    ResolvedDrafts drafts = new ResolvedDrafts(new HashMap<>(), new TreeSet<>());
    for (Map.Entry<Integer, Prepare> each : prepares) {
      Prepare prepare = each.getValue();
      long position = positions.getOrDefault(Map.entry(each.getKey(), prepare.attempt()), 0L);
      if (position > 0 || decided.contains(prepare.attempt())) {
        drafts
            .committed
            .computeIfAbsent(each.getKey(), _ -> new ArrayList<>())
            .add(new CommittedDraft(prepare.draft(), position));
      } else if (!records.containsKey(prepare.attempt().home())) {
        drafts.missingHomes.add(prepare.attempt().home());
      }
    }
    return drafts;
  }

  private static TransactionRecord decode(int shard, Bytes stored) throws IOException {
    try {
      return RecordCodec.decode(stored);
    } catch (MalformedTransactionException e) {
      throw new IOException(
          "shard %d has an unreadable transaction record: %s. Use the release that wrote it"
              .formatted(shard, e.getMessage()),
          e);
    }
  }
}
