package io.trivet.server.execute;

import io.trivet.server.command.ChunkLimits;
import io.trivet.server.view.ServerAccess;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.memory.RequestBudget;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Brings keys into memory without blocking the caller.
@FunctionalInterface
public interface ColdLoader {

  /// Hears that keys are loaded. Threads: any; must not block.
  @FunctionalInterface
  interface Completion {
    /// The keys are looked for.
    ///
    /// @param failure null if memory now knows them; else nothing is known about them
    void done(@Nullable IOException failure);
  }

  /// The limit of a load for a request that needs all its values together. It may exceed a small
  /// `maxmemory`, but must leave the heap room to grow.
  static long maxBytes(ServerAccess server) {
    return Math.max(ChunkLimits.memoryBytes(server), RequestBudget.NODE_BYTES);
  }

  /// Loads the keys, or the knowledge that they are absent; `completion` hears of it in any case.
  default void load(List<ColdKey> keys, Completion completion) {
    load(keys, Long.MAX_VALUE, completion);
  }

  /// The same, but it fails for lack of memory once the values exceed `maxBytes`.
  void load(List<ColdKey> keys, long maxBytes, Completion completion);
}
