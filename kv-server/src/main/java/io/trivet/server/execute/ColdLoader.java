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

  /// The request budget of a machine of about 768 MB.
  long SMALL_BUDGET_BYTES = 144 << 20;

  /// Hears that keys are loaded. Threads: any; must not block.
  @FunctionalInterface
  interface Completion {
    /// The keys are looked for.
    ///
    /// @param failure null if memory now knows them; else nothing is known about them
    void done(@Nullable IOException failure);
  }

  /// The limit of a load for a request that needs all its values together. It may exceed
  /// `maxmemory` up to the machine's budget, except that a small cluster node must leave its heap
  /// room to grow.
  static long maxBytes(ServerAccess server) {
    long bytes = Math.max(ChunkLimits.memoryBytes(server), RequestBudget.NODE_BYTES);
    boolean isTight = server.cluster() != null && RequestBudget.NODE_BYTES < SMALL_BUDGET_BYTES;
    return isTight ? bytes : Math.max(bytes, server.storage().machineLimitBytes());
  }

  /// Loads the keys, or the knowledge that they are absent; `completion` hears of it in any case.
  default void load(List<ColdKey> keys, Completion completion) {
    load(keys, Long.MAX_VALUE, completion);
  }

  /// The same, but it fails for lack of memory once the values exceed `maxBytes`.
  void load(List<ColdKey> keys, long maxBytes, Completion completion);
}
