package io.trivet.storage.key;

import io.trivet.storage.value.Bytes;
import java.util.List;

/// The keys that a link covers: those of some databases that start with one of some prefixes.
///
/// @param databases empty for all
/// @param prefixes empty for all keys
public record KeyScope(List<Integer> databases, List<Bytes> prefixes) {
  /// All keys, and the function libraries.
  public static final KeyScope ALL = new KeyScope(List.of(), List.of());

  public KeyScope {
    databases = databases.stream().distinct().sorted().toList();
    prefixes =
        prefixes.contains(Bytes.EMPTY) ? List.of() : prefixes.stream().distinct().sorted().toList();
  }

  /// Whether it filters nothing.
  public boolean isAll() {
    return databases.isEmpty() && prefixes.isEmpty();
  }

  /// Whether it may contain keys of a database. A negative number stands for the function
  /// libraries.
  public boolean touches(int database) {
    return database < 0 ? isAll() : databases.isEmpty() || databases.contains(database);
  }

  /// Whether it contains every key of a database.
  public boolean containsAllOf(int database) {
    return prefixes.isEmpty() && touches(database);
  }

  /// Whether it contains this key.
  public boolean contains(int database, Bytes key) {
    return touches(database) && matches(key);
  }

  /// Whether it contains every key of another scope.
  public boolean contains(KeyScope other) {
    return (databases.isEmpty()
            || (!other.databases.isEmpty() && databases.containsAll(other.databases)))
        && (prefixes.isEmpty()
            || (!other.prefixes.isEmpty() && other.prefixes.stream().allMatch(this::matches)));
  }

  /// Whether some key is in both scopes.
  public boolean overlaps(KeyScope other) {
    return (databases.isEmpty() || databases.stream().anyMatch(other::touches))
        && (prefixes.isEmpty()
            || prefixes.stream().anyMatch(other::matches)
            || other.prefixes.stream().anyMatch(this::matches));
  }

  private boolean matches(Bytes key) {
    for (Bytes prefix : prefixes) {
      if (key.length() >= prefix.length()
          && prefix.contentEquals(key.array(), 0, prefix.length())) {
        return true;
      }
    }
    return prefixes.isEmpty();
  }
}
