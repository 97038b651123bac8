package io.trivet.storage.cold;

import io.trivet.storage.store.StoreException;

/// Memory for collections and large strings while they are read from the store, before a key has
/// them.
///
/// Threads: any.
public interface ReadRoom {

  /// For reads that cannot be refused: those of a replay, and the few pages that a walk holds.
  ReadRoom UNBOUNDED =
      new ReadRoom() {
        @Override
        public void beginLarge() {}

        @Override
        public void endLarge() {}

        @Override
        public void take(long bytes, boolean isCollection) {}

        @Override
        public void giveBack(long bytes, boolean isCollection) {}
      };

  /// Waits until no other large collection is being read: two that are half there could wait for
  /// each other's room for ever.
  void beginLarge();

  /// Ends [#beginLarge], on the same thread.
  void endLarge();

  /// Another key is about to be read.
  ///
  /// @throws StoreException if it is not to be, with a cause that says so
  default void beginKey() throws StoreException {}

  /// Pages of a collection, of so many bytes, are needed together.
  ///
  /// @param isOnHeap true for the blocks of a stream
  /// @return true if they need only [#goOn] between their parts; false if each part must [#take]
  ///   its room
  /// @throws StoreException if they can never be, with a cause that says so
  default boolean admitsPages(long bytes, boolean isOnHeap) throws StoreException {
    return false;
  }

  /// Keys that are needed together have come to much, and more of them follow. May wait until
  /// others have left memory.
  ///
  /// @throws StoreException if there is no room and will be none; its cause says so
  default void goOn() throws StoreException {}

  /// [#goOn] for a load that already pins many values. It is refused before all other waits.
  default void continueBulkLoad() throws StoreException {
    goOn();
  }

  /// Takes so many bytes more. May wait until others have left memory.
  ///
  /// @param isCollection whether they come to the heap
  /// @throws StoreException if there is no room and will be none; its cause says so. The bytes are
  ///   taken all the same
  void take(long bytes, boolean isCollection) throws StoreException;

  /// What was read has its key, or is given up.
  void giveBack(long bytes, boolean isCollection);

  /// One value that is being read.
  final class Part implements AutoCloseable {

    /// What a row costs on the heap beside its bytes, about.
    private static final int ROW_BYTES = 40;

    static final int BYTES_AT_ONCE = 1 << 20;

    private final ReadRoom room;
    private long taken;
    private long takenForString;
    private long pending;
    private boolean isLarge;

    Part(ReadRoom room) {
      this.room = room;
    }

    /// Counts a row that was read.
    void add(long bytes) throws StoreException {
      pending += bytes + ROW_BYTES;
      if (pending >= BYTES_AT_ONCE) {
        long bytesMore = pending;
        pending = 0;
        // Of the many threads that may be reading, only one holds room and wants more.
        if (!isLarge) {
          isLarge = true;
          room.beginLarge();
        }
        taken += bytesMore;
        room.take(bytesMore, true);
      }
    }

    /// Takes the room for a string, all of it before the first byte is read: so no two wait for
    /// each other.
    void addString(long bytes) throws StoreException {
      if (bytes >= BYTES_AT_ONCE) {
        takenForString = bytes;
        room.take(bytes, false);
      } else {
        pending += bytes;
      }
    }

    /// All that was counted.
    long bytes() {
      return taken + takenForString + pending;
    }

    @Override
    public void close() {
      room.giveBack(taken, true);
      room.giveBack(takenForString, false);
      if (isLarge) {
        room.endLarge();
      }
    }
  }
}
