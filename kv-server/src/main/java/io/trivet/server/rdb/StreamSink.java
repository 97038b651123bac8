package io.trivet.server.rdb;

import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;
import java.io.IOException;

/// Receives the contents of one stream, which may contradict each other, in this order:
///
/// ```
/// entry* head (group pending* (consumer owned*)* released* endGroup)* endGroups
/// [producerSettings produced* producerCounters]
/// ```
public interface StreamSink {
  /// An entry that is not deleted.
  void entry(StreamEntry entry) throws IOException;

  /// The counters and the declared number of entries. [RdbType#STREAM] stores only the last id.
  void head(StreamHead head, long length) throws IOException;

  /// Begins a consumer group. `entriesRead` is unknown in [RdbType#STREAM].
  void group(Bytes name, StreamId lastId, long entriesRead) throws IOException;

  /// A pending entry of the current group.
  void pending(PendingEntry entry);

  /// Begins a consumer of the current group.
  void consumer(Bytes name, long seenAtMs, long activeAtMs) throws IOException;

  /// A pending entry that belongs to the current consumer.
  void owned(StreamId id) throws IOException;

  /// A pending entry that XNACK has released, in order of release.
  void released(StreamId id) throws IOException;

  /// Called right after the last byte of a group.
  default void endGroup() {}

  /// Called right after the last byte of the list of groups.
  default void endGroups() {}

  /// The settings for idempotent producers, and the number of producers.
  void producerSettings(long durationSeconds, long maxSize, long producers) throws IOException;

  /// An idempotent ID that the stream remembers.
  void produced(ProducedEntry entry) throws IOException;

  /// How many idempotent IDs were recorded, and how many requests repeated one.
  void producerCounters(long added, long duplicates) throws IOException;
}
