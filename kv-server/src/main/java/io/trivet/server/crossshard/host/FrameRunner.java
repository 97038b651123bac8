package io.trivet.server.crossshard.host;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.txn.OwnedTxn;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the transactions that write the commit protocol's frames.
///
/// Threads: the shard's. No method blocks.
public interface FrameRunner {

  /// Whether a backup or a planned failover needs the end of the WAL to stay where it is.
  boolean isHeld();

  /// Runs work in a transaction, serves the clients that are blocked on the keys that it has
  /// changed, and commits. If the work throws, it has had no effect.
  ///
  /// @param work locks the slots that it needs
  /// @return the sequence of the frame, or 0 if the work has changed nothing
  long commit(Consumer<OwnedTxn> work);

  /// Has eviction make room in memory.
  ///
  /// @param isPinning whether the frame keeps keys in memory meanwhile; then it is refused first
  /// @param done gets null if there is room; on any thread
  void awaitRoom(NoRoomException need, boolean isPinning, Consumer<@Nullable IOException> done);

  /// Loads keys from disk.
  ///
  /// @param done gets null on success; on any thread
  void load(List<ColdKey> keys, Consumer<@Nullable IOException> done);
}
