package io.trivet.storage.repository;

import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import java.io.IOException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Encrypts the objects of another store, and the names that contain a checksum. Locks stay plain:
/// they hold only a time, and must be empty on a full disk.
///
/// Threads: any.
record EncryptedStore(ObjectStore store, RepositoryKey secret, EncryptedRanges ranges)
    implements ObjectStore {
  EncryptedStore(ObjectStore store, RepositoryKey secret) {
    this(store, secret, new EncryptedRanges(store, secret));
  }

  @Override
  public void make() throws IOException {
    store.make();
  }

  @Override
  public String place() {
    return store.place();
  }

  @Override
  public void put(String key, byte[] bytes) throws IOException {
    store.put(storedKey(key), RepositoryLock.isLock(key) ? bytes : secret.encrypt(key, bytes));
  }

  @Override
  public byte @Nullable [] get(String key) throws IOException {
    byte[] stored = store.get(storedKey(key));
    return stored == null || RepositoryLock.isLock(key) ? stored : decrypt(key, stored);
  }

  /// Not for locks.
  @Override
  public byte @Nullable [] get(String key, int offset, int length) throws IOException {
    String name = storedKey(key);
    byte[] part = ranges.read(name, offset, length);
    if (part != null) {
      return part;
    }
    byte[] stored = store.get(name);
    if (stored == null) {
      return null;
    }
    byte[] plain = decrypt(key, stored);
    ranges.remember(name, stored);
    return ObjectStore.slice(plain, offset, length);
  }

  private byte[] decrypt(String key, byte[] stored) throws RepositoryException {
    byte[] plain = secret.decrypt(key, stored);
    if (plain == null) {
      throw new RepositoryException(
          "%s/%s is corrupt, or was written %s",
          place(),
          storedKey(key),
          RepositoryKey.isEncrypted(stored) ? "with another key" : "without encryption");
    }
    return plain;
  }

  @Override
  public SortedMap<String, Long> sizes(String folder) throws IOException {
    int overhead = RepositoryLock.isLock(folder + "/") ? 0 : RepositoryKey.OVERHEAD_BYTES;
    SortedMap<String, Long> sizes = new TreeMap<>();
    for (Map.Entry<String, Long> object : store.sizes(folder).entrySet()) {
      String name = hidesNames(folder) ? secret.decryptName(object.getKey()) : object.getKey();
      if (name != null) {
        sizes.put(name, Math.max(0, object.getValue() - overhead));
      }
    }
    return sizes;
  }

  @Override
  public void delete(String key) throws IOException {
    store.delete(storedKey(key));
  }

  private String storedKey(String key) {
    int slash = key.lastIndexOf('/');
    return slash > 0 && hidesNames(key.substring(0, slash))
        ? key.substring(0, slash + 1) + secret.encryptName(key.substring(slash + 1))
        : key;
  }

  private static boolean hidesNames(String folder) {
    return folder.equals(Repository.CHUNKS) || folder.startsWith(LogArchive.LOG);
  }
}
