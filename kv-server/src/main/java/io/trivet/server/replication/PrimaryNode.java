package io.trivet.server.replication;

import io.trivet.raft.NodeId;
import io.trivet.raft.group.Lineage;
import io.trivet.server.receipt.ReceiptLog;
import io.trivet.storage.cold.HotKeys;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What the link needs of a node that is primary, for one tenure.
///
/// Threads: any; nothing blocks unless it says so.
public interface PrimaryNode {

  /// Of the tenure.
  int epoch();

  /// Whether it runs with `persistence none`.
  default boolean isVolatile() {
    return false;
  }

  /// Of the log, up to where it is written: [LogFeed]s read no further.
  Lineage lineage();

  /// Where the oldest frame begins that can be read.
  long firstSequence();

  /// The end of what reached the operating system; does not fall.
  long writtenSequence();

  /// All up to here is committed; does not fall.
  long committedSequence();

  /// Whether the node's data path makes progress.
  boolean isHealthy();

  /// A reader of the log behind `sequence`, the end of a frame or 0.
  LogFeed feed(long sequence);

  /// A new reader of its receipts, which the caller closes; null if it records none.
  default ReceiptLog.@Nullable Reader receipts() {
    return null;
  }

  /// The page of its recently used keys at a cursor. May wait for a slot.
  default HotKeys hotKeys(long cursor, long nowMs) {
    return new HotKeys(HotKeys.END, List.of());
  }

  /// An image for a standby. May block for long.
  ///
  /// @param partial the one of which the standby has a part, if it can still be had; zeros: none
  ImageFeed image(NodeId standby, UUID partial) throws IOException;

  /// Counts keys that a standby's clients have read as used. Does not block.
  default void touch(HotKeys used, long nowMs) {}
}
