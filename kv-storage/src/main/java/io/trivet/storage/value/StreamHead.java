package io.trivet.storage.value;

/// What a stream remembers of entries that may be gone.
///
/// @param lastId new entries come behind it
/// @param maxDeletedId the greatest that was deleted by its id; trimming does not count
/// @param entriesAdded in all its life
public record StreamHead(StreamId lastId, StreamId maxDeletedId, long entriesAdded) {
  /// That of a new stream.
  public static final StreamHead NEW = new StreamHead(StreamId.MIN, StreamId.MIN, 0);
}
