package io.trivet.server.execute;

import io.trivet.storage.memory.PinnedData;

/// Memory for what commands bring.
///
/// Threads: any.
public interface MemoryRoom {

  /// Memory without a limit.
  MemoryRoom UNLIMITED =
      new MemoryRoom() {
        @Override
        public boolean isFor(long bytes, boolean isCollection) {
          return true;
        }

        @Override
        public void await(
            long bytes, boolean isCollection, PinnedData pinned, ColdLoader.Completion completion) {
          completion.done(null);
        }
      };

  /// Whether a command may bring so many bytes now. Not for each command: it looks at memory.
  ///
  /// @param isCollection whether they may become a part of a collection
  boolean isFor(long bytes, boolean isCollection);

  /// Whether eviction may delete every key, as under the `allkeys-*` policies.
  default boolean evictsAnyKey() {
    return false;
  }

  /// See [io.trivet.storage.upkeep.Evictor#overdraw].
  default void overdraw(long bytes) {}

  /// Waits until there is room; `completion` hears of it, or that there will be none, on any
  /// thread.
  ///
  /// @param pinned see [ColdReads#pinned]
  void await(long bytes, boolean isCollection, PinnedData pinned, ColdLoader.Completion completion);

  /// See [io.trivet.storage.upkeep.Evictor#awaitBeforeLoad].
  default void awaitBeforeLoad(Runnable end) {
    await(0, false, _ -> end.run());
  }

  /// [#await(long, boolean, PinnedData, ColdLoader.Completion)] for a request that pins no data.
  default void await(long bytes, boolean isCollection, ColdLoader.Completion completion) {
    await(bytes, isCollection, PinnedData.NONE, completion);
  }
}
