package io.trivet.server.dump;

import io.trivet.storage.value.Bytes;

/// A value that was read from a payload, and is at no key yet.
@FunctionalInterface
public interface Restored {
  /// The key holds the value from now on, whatever it held. Once only.
  ///
  /// @throws io.trivet.storage.keyspace.NoRoomException before anything is changed
  void put(Bytes key, long expiresAtMs);
}
