package io.trivet.storage.reservation;

import io.trivet.storage.value.Bytes;
import org.jspecify.annotations.Nullable;

/// A key of a numbered database, whether or not it exists.
public record DatabaseKey(int database, Bytes key) implements Comparable<DatabaseKey> {
  /// Written out, because the generated methods are slow until they are fully compiled.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof DatabaseKey that && database == that.database && key.equals(that.key);
  }

  @Override
  public int hashCode() {
    return 31 * database + key.hashCode();
  }

  /// Keeps hash maps fast if a client chooses colliding keys.
  @Override
  public int compareTo(DatabaseKey other) {
    return database == other.database
        ? key.compareTo(other.key)
        : Integer.compare(database, other.database);
  }
}
