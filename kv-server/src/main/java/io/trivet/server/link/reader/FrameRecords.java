package io.trivet.server.link.reader;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.TransactionRecord;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The role of a frame in a transaction across shards.
///
/// Such a frame first applies a draft, or a batch of one, then changes records, and then serves
/// blocked clients (`FrameContent`).
///
/// @param applied the effects before the first record
/// @param served the effects from there on
/// @param stored the records by their keys
/// @param deleted the keys of the deleted records
record FrameRecords(
    List<EffectRecord> applied,
    List<EffectRecord> served,
    Map<Bytes, TransactionRecord> stored,
    List<Bytes> deleted) {

  /// Null if the frame changes no transaction record.
  static @Nullable FrameRecords of(List<EffectRecord> effects) throws IOException {
    int first = 0;
    while (first < effects.size() && effects.get(first).space() != TransactionRecords.SPACE) {
      first++;
    }
    if (first == effects.size()) {
      return null;
    }
    FrameRecords frame =
        new FrameRecords(
            effects.subList(0, first),
            effects.subList(first, effects.size()),
            new LinkedHashMap<>(),
            new ArrayList<>());
    for (EffectRecord effect : frame.served) {
      if (effect.space() == TransactionRecords.SPACE
          && effect instanceof EffectRecord.PutString put) {
        frame.stored.put(put.key(), decode(put.value()));
      } else if (effect.space() == TransactionRecords.SPACE) {
        frame.deleted.add(effect.key());
      }
    }
    return frame;
  }

  static TransactionRecord decode(Bytes stored) throws IOException {
    try {
      return RecordCodec.decode(stored);
    } catch (MalformedTransactionException e) {
      throw new BrokenLinkException(
          "cannot read a transaction record: "
              + e.getMessage()
              + ". Upgrade the runner to the source's release");
    }
  }

  /// The key of a writer's prepare record.
  static Bytes keyOf(AttemptId attempt) {
    return TransactionRecords.keyOf(RecordCodec.key(attempt));
  }

  /// The stored record of a kind, or null.
  <R extends TransactionRecord> @Nullable R find(Class<R> kind) {
    return stored.values().stream().filter(kind::isInstance).map(kind::cast).findAny().orElse(null);
  }

  /// The sequence of a shard that the frame depends on; -1 if it names none.
  long dependencyOn(int shard) {
    return served.stream()
        .mapToLong(effect ->
            effect instanceof EffectRecord.DependsOn on && on.shard() == shard ? on.sequence() : -1)
        .max()
        .orElse(-1);
  }

  /// Whether a prepare record that it deletes was aborted.
  boolean isAbort() {
    return applied.isEmpty() && served.stream().noneMatch(EffectRecord.DependsOn.class::isInstance);
  }
}
