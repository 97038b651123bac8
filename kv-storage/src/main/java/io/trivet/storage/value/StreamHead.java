package io.trivet.storage.value;

/// What a stream remembers of entries that may be gone.
///
/// @param lastId new entries come behind it
/// @param maxDeletedId the greatest that was deleted by its id; trimming does not count
/// @param entriesAdded in all its life
public record StreamHead(StreamId lastId, StreamId maxDeletedId, long entriesAdded) {
  /// That of a new stream.
  public static final StreamHead NEW = new StreamHead(StreamId.MIN, StreamId.MIN, 0);

  /// How many entries were added up to an id and with it, if that follows from the ends of a stream
  /// that has `length` entries from `firstId` on; else [ConsumerGroup#UNKNOWN].
  public long addedUpTo(StreamId id, StreamId firstId, int length) {
    if (entriesAdded == 0) {
      return 0;
    }
    if (id.isAfter(lastId)) {
      return ConsumerGroup.UNKNOWN;
    }
    if (length == 0 || id.equals(lastId)) {
      return entriesAdded;
    }
    if (!firstId.isAfter(maxDeletedId) || id.isAfter(firstId)) {
      return ConsumerGroup.UNKNOWN;
    }
    return entriesAdded - length + (id.equals(firstId) ? 1 : 0);
  }
}
