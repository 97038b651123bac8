package io.trivet.server.failover;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.ShardState;
import io.trivet.raft.SlotRange;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.agent.LocalReplica;
import io.trivet.server.crossshard.host.TransactionHost;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.member.InitialRules;
import io.trivet.storage.member.SlotTrim;
import io.trivet.storage.member.Storage;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a new primary's data match its shard's committed range before it serves (E9).
///
/// Threads: the disk's; [#splitFrom] on any.
final class RangeTrim {
  private static final Logger LOG = LoggerFactory.getLogger(RangeTrim.class);

  private final Storage storage;
  private final int shard;
  private final Clock clock;
  private final @Nullable TransactionHost transactions;

  /// The split that created this shard; null unless this run has seen the parent's record.
  private volatile @Nullable ShardSplit origin;

  RangeTrim(MemberData data, Clock clock) {
    CloneSource clones = data.clones();
    this.storage = data.storage();
    this.shard = clones == null ? 0 : clones.shard();
    this.clock = clock;
    this.transactions = data.transactions();
  }

  /// This shard is the child in a parent's record.
  void splitFrom(int parent, GroupConfig withSplit) {
    origin = splitOf(parent, Objects.requireNonNull(withSplit.shard()));
  }

  /// Drops the slots that the shard does not own, right after the epoch has begun. An empty shard
  /// also gets its placement rules.
  ///
  /// @return as [LocalReplica#beginEpoch] reports it
  long trim(GroupConfig appointed) throws IOException {
    long trimmed = dropSlots(appointed);
    return transactions == null || trimmed == LocalReplica.LACKS_SLOTS
        ? trimmed
        : Math.max(
            trimmed,
            InitialRules.append(storage, transactions.initialRules().get(), clock.wallMs()));
  }

  private long dropSlots(GroupConfig appointed) throws IOException {
    ShardState state = appointed.shard();
    if (state == null) {
      return 0;
    }
    SlotSpan slots = span(state.range());
    SlotSpan kept = storage.keyspace().droppedSlots().kept();
    if (!kept.contains(slots)) {
      LOG.error(
          "this primary does not serve: the shard is configured with slots {}, but a split has"
              + " reduced its data to slots {}. Find the shard that has the other slots with kv"
              + " cluster status, or restore a backup",
          slots,
          kept);
      return LocalReplica.LACKS_SLOTS;
    }
    ShardSplit split = splitOf(shard, state);
    ShardSplit created = origin;
    if (split == null && created != null && created.childSlots().equals(slots)) {
      split = created;
    }
    long sequence = SlotTrim.append(storage, slots, split, clock.wallMs());
    if (sequence > 0) {
      storage.log().endBatch();
      LOG.info("data trimmed to the shard's range slots={} sequence={}", slots, sequence);
    }
    if (sequence > 0 && split == null) {
      LOG.warn(
          "the data was trimmed without the record of its split, so point-in-time recovery from"
              + " earlier backups cannot pass this point. Take a backup slots={}",
          slots);
    }
    return sequence;
  }

  private static @Nullable ShardSplit splitOf(int parent, ShardState state) {
    SplitRecord record = state.split();
    return record == null
        ? null
        : new ShardSplit(
            parent,
            span(state.range()),
            record.child(),
            span(record.range()),
            record.end().sequence());
  }

  private static SlotSpan span(SlotRange range) {
    return new SlotSpan(range.first(), range.last() + 1);
  }
}
