package io.trivet.storage.object;

import java.io.IOException;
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

  /// The bytes of each object in a folder, by its name; none if there is no such folder. What lies
  /// deeper is left out: it may be of another place.
  SortedMap<String, Long> sizes(String folder) throws IOException;

  /// Their names, in ascending order.
  default List<String> list(String folder) throws IOException {
    return List.copyOf(sizes(folder).keySet());
  }

  /// Takes an object away, if it is there.
  void delete(String key) throws IOException;

  /// The place, as the user named it.
  String place();
}
