package io.trivet.storage.value;

import java.util.List;

/// One change of a stream, with everything decided: the same on every copy. One that names a group
/// or consumer which is not there changes nothing, since a replay may meet less than the whole.
public sealed interface StreamChange {

  /// False if it changes only consumer groups or producers, which WATCH ignores, as in Redis.
  default boolean changesEntries() {
    return this instanceof Append
        || this instanceof Remove
        || this instanceof Trim
        || this instanceof PutHead;
  }

  /// The entry is the last one.
  ///
  /// @param beginsBlock decided once, so that copies with other limits have the same blocks
  /// @param entriesAdded of the stream, with this one
  record Append(StreamEntry entry, boolean beginsBlock, long entriesAdded)
      implements StreamChange {}

  /// The entry is gone.
  record Remove(StreamId id) implements StreamChange {}

  /// The entries up to this one, and with it, are gone.
  record Trim(StreamId last) implements StreamChange {}

  /// The stream exists, with this head.
  record PutHead(StreamHead head) implements StreamChange {}

  /// The group exists, and has come so far.
  record PutGroup(Bytes group, StreamId lastDeliveredId, long entriesRead)
      implements StreamChange {}

  /// The group is gone, with its consumers.
  record RemoveGroup(Bytes group) implements StreamChange {}

  /// The consumer exists, with these times.
  record PutConsumer(Bytes group, Bytes consumer, long seenAtMs, long activeAtMs)
      implements StreamChange {}

  /// The consumer is gone, with its pending entries.
  record RemoveConsumer(Bytes group, Bytes consumer) implements StreamChange {}

  /// The entries are pending for this consumer, whoever had them.
  record PutPending(Bytes group, Bytes consumer, List<PendingEntry> entries)
      implements StreamChange {}

  /// The entries are pending no more.
  record RemovePending(Bytes group, List<StreamId> ids) implements StreamChange {}

  // What follows needs peer version 3.

  /// The entries are pending without a consumer, whoever had them.
  record Release(Bytes group, List<ReleasedEntry> entries) implements StreamChange {}

  /// Idempotent producers have these settings and counters.
  record PutIdempotency(Idempotency idempotency) implements StreamChange {}

  /// The idempotent ID is remembered, with this entry.
  record PutProduced(ProducedEntry entry) implements StreamChange {}

  /// The idempotent ID is forgotten.
  record RemoveProduced(Bytes producer, Bytes idempotentId) implements StreamChange {}

  /// The idempotent IDs of all entries up to and including this one are forgotten.
  record TrimProduced(StreamId last) implements StreamChange {}
}
