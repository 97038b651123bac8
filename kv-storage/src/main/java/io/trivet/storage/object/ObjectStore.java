package io.trivet.storage.object;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Named byte strings in a place that outlives the node. A key is a path with `/` in it.
///
/// An object is there as a whole or not at all, and whoever lists or gets after a put sees it.
///
/// Threads: any.
public interface ObjectStore {

  /// Makes the place itself, if it is one that can be made and is not there.
  default void make() throws IOException {}

  /// Stores an object, in the place of one of that key; durable on return.
  void put(String key, byte[] bytes) throws IOException;

  /// An object; null if there is none.
  byte @Nullable [] get(String key) throws IOException;

  /// Up to `length` bytes of an object from `offset` on; null if there is no such object.
  default byte @Nullable [] get(String key, int offset, int length) throws IOException {
    byte[] whole = get(key);
    return whole == null ? null : slice(whole, offset, length);
  }

  /// What a ranged get returns of these bytes.
  static byte[] slice(byte[] whole, int offset, int length) {
    return Arrays.copyOfRange(
        whole, Math.min(offset, whole.length), Math.min(offset + length, whole.length));
  }

  /// The bytes of each object in a folder, by its name; none if there is no such folder. What lies
  /// deeper is left out: it may be of another place.
  SortedMap<String, Long> sizes(String folder) throws IOException;

  /// Their names, in ascending order.
  default List<String> list(String folder) throws IOException {
    return List.copyOf(sizes(folder).keySet());
  }

  /// Those that begin with a prefix.
  default List<String> list(String folder, String prefix) throws IOException {
    return list(folder).stream().filter(name -> name.startsWith(prefix)).toList();
  }

  /// Takes an object away, if it is there.
  void delete(String key) throws IOException;

  /// The place, as the user named it.
  String place();
}
