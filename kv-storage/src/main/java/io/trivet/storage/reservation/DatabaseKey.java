package io.trivet.storage.reservation;

import io.trivet.storage.value.Bytes;

/// A key of a numbered database, whether or not it exists.
public record DatabaseKey(int database, Bytes key) implements Comparable<DatabaseKey> {
  /// Keeps hash maps fast if a client chooses colliding keys.
  @Override
  public int compareTo(DatabaseKey other) {
    return database == other.database
        ? key.compareTo(other.key)
        : Integer.compare(database, other.database);
  }
}
