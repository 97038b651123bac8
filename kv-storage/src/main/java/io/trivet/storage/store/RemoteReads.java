package io.trivet.storage.store;

/// What a read does with a row whose value is in the object store.
public enum RemoteReads {
  /// Fetches the value.
  FETCH,
  /// Fetches it for a client: the row counts as used, and returns to the disk if it is used again.
  CACHE,
  /// Throws a [RemoteRowException]. A local row counts as used.
  REFUSE,
  /// Returns the stub, which may be written under another key. That of an entry begins with its
  /// [EntryRow#START_BYTES].
  STUB
}
