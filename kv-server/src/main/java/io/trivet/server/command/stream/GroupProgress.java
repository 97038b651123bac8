package io.trivet.server.command.stream;

import io.trivet.server.reply.Reply;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamValue;

/// How many entries a group has read, and how many it has before it. Entries have no numbers: both
/// are known only while no entry was deleted from among those that would have to be counted.
final class GroupProgress {

  private final StreamHead head;
  private final int length;
  private final StreamId firstId;

  /// That of groups of a stream as it is now.
  GroupProgress(StreamValue stream) {
    this.head = stream.head();
    this.length = stream.entries().length();
    this.firstId = stream.entries().firstId();
  }

  /// What a group that has read so many up to `lastId` has read with the next entry; either number
  /// may be [ConsumerGroup#UNKNOWN].
  long readWith(StreamId id, StreamId lastId, long entriesRead) {
    if (entriesRead != ConsumerGroup.UNKNOWN && !firstId.isAfter(lastId) && !hasGapFrom(lastId)) {
      return entriesRead + 1;
    }
    return head.entriesAdded() == 0 ? entriesRead : addedUpTo(id);
  }

  /// The entries that the group has read; absent if that is not known.
  static Reply entriesRead(ConsumerGroup group) {
    return group.entriesRead() == ConsumerGroup.UNKNOWN
        ? Reply.absent()
        : Reply.integer(group.entriesRead());
  }

  /// The entries that are still to be delivered to the group; absent if that is not known.
  Reply lag(ConsumerGroup group) {
    if (head.entriesAdded() == 0 || length == 0) {
      return Reply.integer(0);
    }
    if (firstId.isAfter(group.lastDeliveredId()) && !hasGap()) {
      return Reply.integer(length);
    }
    boolean isCounted =
        group.entriesRead() != ConsumerGroup.UNKNOWN && !hasGapFrom(group.lastDeliveredId());
    long read = isCounted ? group.entriesRead() : addedUpTo(group.lastDeliveredId());
    return read == ConsumerGroup.UNKNOWN
        ? Reply.absent()
        : Reply.integer(head.entriesAdded() - read);
  }

  private boolean hasGapFrom(StreamId id) {
    return hasGap() && !id.isAfter(head.maxDeletedId());
  }

  private boolean hasGap() {
    return !firstId.isAfter(head.maxDeletedId());
  }

  private long addedUpTo(StreamId id) {
    return head.addedUpTo(id, firstId, length);
  }
}
