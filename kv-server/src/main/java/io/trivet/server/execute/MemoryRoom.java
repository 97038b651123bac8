package io.trivet.server.execute;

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
        public void await(long bytes, boolean isCollection, ColdLoader.Completion completion) {
          completion.done(null);
        }
      };

  /// Whether a command may bring so many bytes now. Not for each command: it looks at memory.
  ///
  /// @param isCollection whether they may become a part of a collection
  boolean isFor(long bytes, boolean isCollection);

  /// Waits until there is room; `completion` hears of it, or that there will be none, on any
  /// thread.
  void await(long bytes, boolean isCollection, ColdLoader.Completion completion);
}
