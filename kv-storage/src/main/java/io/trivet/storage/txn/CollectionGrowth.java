package io.trivet.storage.txn;

import io.trivet.storage.keyspace.CollectionLimit;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.ValueType;

/// Refuses the commands of one transaction that would grow a full collection (ADR 0047).
///
/// Commands that remove elements are never refused. Moves have a reserve above the
/// [CollectionLimit], and so has the rest of a transaction that has removed or moved elements:
/// workers take and return jobs that way. Each refusal precedes the command's first change.
///
/// Threads: the transaction's.
public final class CollectionGrowth {

  /// Sizes are `int`s, and one request adds fewer elements than are left above this.
  private static final int MOST_ELEMENTS = 2_000_000_000;

  /// What an array and its place in a table take more than a cell.
  private static final int OLDER_ELEMENT_BYTES = 24;

  private final KeyspaceTxn txn;
  private long addedBytes;
  private boolean isDraining;

  CollectionGrowth(KeyspaceTxn txn) {
    this.txn = txn;
  }

  /// A command begins.
  ///
  /// @param bytes that it may add to each collection that it edits; 0 if it adds nothing
  public void beginCommand(long bytes) {
    addedBytes = bytes;
  }

  /// A command that adds nothing is about to move elements into the collection at this key.
  ///
  /// @throws NoRoomException if that collection has used up its reserve
  public void moveInto(Bytes key) {
    CollectionLimit limit = txn.keyspace().collectionLimit();
    require(txn.lookup().whole(key), limit, limit.moveBytes());
  }

  /// The collection of a live key is about to be edited.
  ///
  /// @throws NoRoomException if the command adds to it and it is full
  void edit(Entry entry) {
    if (addedBytes == 0) {
      isDraining = true;
    } else {
      CollectionLimit limit = txn.keyspace().collectionLimit();
      require(entry, limit, isDraining ? limit.moveBytes() : limit.addBytes());
    }
  }

  /// The transaction has ended.
  void forget() {
    addedBytes = 0;
    isDraining = false;
  }

  private void require(Entry entry, CollectionLimit limit, long mostBytes) {
    ValueType type = entry.isExpanded() ? entry.kind().type() : null;
    if (type == null) {
      return;
    }
    CollectionValue value = entry.value(type);
    boolean mustFit = value.paged() != null && txn.keyspace().hasOlderPeers();
    long bytes = mustFit ? olderHeapBytes(value) : limit.countedBytes(value);
    if (bytes + addedBytes > mostBytes || value.size() >= MOST_ELEMENTS) {
      throw NoRoomException.ofFullCollection(addedBytes);
    }
  }

  /// About what a standby below peer version 3 needs of its heap, where it has all the elements.
  private static long olderHeapBytes(CollectionValue value) {
    return switch (value.type()) {
      case LIST -> value.contentBytes();
      case ZSET -> value.contentBytes() / 2 + 2L * OLDER_ELEMENT_BYTES * value.size();
      default -> value.contentBytes() + (long) OLDER_ELEMENT_BYTES * value.size();
    };
  }
}
