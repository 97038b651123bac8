package io.trivet.storage.txn;

import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What the databases and the libraries of a keyspace should hold, in plain Java collections.
///
/// Contents are replaced and never changed, so a copy of the maps is a snapshot.
public final class KeyspaceModel {

  /// The content of a key, or of a field.
  ///
  /// @param value Bytes, a `List<Bytes>`, a `Map<Bytes, Held>`, a `Set<Bytes>` or a `Map<Bytes,
  ///   Double>`
  public record Held(Object value, long expiresAtMs) {}

  private final List<Map<Bytes, Held>> databases = new ArrayList<>();
  private final Map<Bytes, Bytes> libraries = new TreeMap<>();

  public KeyspaceModel(int count) {
    for (int database = 0; database < count; database++) {
      databases.add(new TreeMap<>());
    }
  }

  int count() {
    return databases.size();
  }

  public KeyspaceModel copy() {
    KeyspaceModel copy = new KeyspaceModel(0);
    databases.forEach(database -> copy.databases.add(new TreeMap<>(database)));
    copy.libraries.putAll(libraries);
    return copy;
  }

  /// Holds what another one holds from now on.
  void become(KeyspaceModel other) {
    databases.clear();
    databases.addAll(other.copy().databases);
    libraries.clear();
    libraries.putAll(other.libraries);
  }

  /// The code of each function library by its name, to be read and changed.
  public Map<Bytes, Bytes> libraries() {
    return libraries;
  }

  public Map<Bytes, Held> database(int number) {
    return databases.get(number);
  }

  public @Nullable Held get(int database, Bytes key) {
    return databases.get(database).get(key);
  }

  public void put(int database, Bytes key, Object value, long expiresAtMs) {
    databases.get(database).put(key, new Held(value, expiresAtMs));
  }

  void remove(int database, Bytes key) {
    databases.get(database).remove(key);
  }

  /// Takes out what has expired by then.
  public void expire(long nowMs) {
    databases.forEach(
        keys -> keys.values().removeIf(h -> h.expiresAtMs() != 0 && h.expiresAtMs() <= nowMs));
  }

  void flush(int database) {
    databases.set(database, new TreeMap<>());
  }

  void swap(int one, int other) {
    Map<Bytes, Held> first = databases.get(one);
    databases.set(one, databases.get(other));
    databases.set(other, first);
  }
}
