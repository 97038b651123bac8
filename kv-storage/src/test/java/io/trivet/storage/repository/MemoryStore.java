package io.trivet.storage.repository;

import io.trivet.storage.object.ObjectStore;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Objects in memory.
public final class MemoryStore implements ObjectStore {
  private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();

  private boolean isFull;

  /// From now on it takes no more bytes.
  void fill() {
    isFull = true;
  }

  @Override
  public void put(String key, byte[] bytes) {
    if (isFull && bytes.length > 0) {
      throw new IllegalStateException("no space left for " + key);
    }
    objects.put(key, bytes.clone());
  }

  @Override
  public byte @Nullable [] get(String key) {
    byte[] bytes = objects.get(key);
    return bytes == null ? null : bytes.clone();
  }

  @Override
  public SortedMap<String, Long> sizes(String folder) {
    SortedMap<String, Long> sizes = new TreeMap<>();
    objects
        .subMap(folder + "/", folder + "0")
        .forEach(
            (key, bytes) -> sizes.put(key.substring(folder.length() + 1), (long) bytes.length));
    return sizes;
  }

  @Override
  public void delete(String key) {
    objects.remove(key);
  }

  @Override
  public String place() {
    return "memory";
  }
}
