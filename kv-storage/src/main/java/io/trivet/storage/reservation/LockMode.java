package io.trivet.storage.reservation;

/// How a key or a shard is claimed.
public enum LockMode {
  /// For reading: nobody else may change it.
  SHARED,
  /// For writing: nobody else may read or change it.
  EXCLUSIVE;

  /// Whether this mode allows all that `other` allows.
  boolean includes(LockMode other) {
    return this == EXCLUSIVE || other == SHARED;
  }
}
