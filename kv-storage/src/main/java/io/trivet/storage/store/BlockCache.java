package io.trivet.storage.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;

/// The memory for what stores have read, with their indexes, filters and memtables in it. The
/// stores of a node share one, so that a primary has what the standby beside it does not need.
///
/// It takes memory only while a store is open, and so needs no closing.
///
/// Threads: any.
public final class BlockCache {
  private static final long LEAST_BYTES = 1 << 20;
  private static final double HIGH_PRIORITY_SHARE = 0.5;

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private final Set<Object> users = new HashSet<>();

  @GuardedBy("this")
  private @Nullable Cache cache;

  /// @param bytes for all stores together, 1 MiB at least
  public BlockCache(long bytes) {
    this.bytes = checked(bytes);
  }

  /// Changes its size unless a store is open, because RocksJava cannot resize a cache.
  ///
  /// @return the size from now on
  public synchronized long resizeIfUnused(long wantedBytes) {
    if (users.isEmpty()) {
      bytes = checked(wantedBytes);
    }
    return bytes;
  }

  private static long checked(long bytes) {
    if (bytes < LEAST_BYTES) {
      throw new IllegalArgumentException("a block cache of " + bytes + " bytes");
    }
    return bytes;
  }

  /// The native cache, valid until the user leaves.
  synchronized Cache join(Object user) {
    users.add(user);
    if (cache == null) {
      cache = new LRUCache(bytes, -1, false, HIGH_PRIORITY_SHARE);
    }
    return cache;
  }

  /// The last one who leaves frees it.
  synchronized void leave(Object user) {
    users.remove(user);
    if (users.isEmpty() && cache != null) {
      cache.close();
      cache = null;
    }
  }

  /// An equal part of what is in use, so that the figures of all stores add up.
  synchronized long usedBytesOfEach() {
    return cache == null ? 0 : cache.getUsage() / users.size();
  }
}
