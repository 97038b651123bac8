package io.trivet.storage.cold;

import io.trivet.storage.cold.BlockResidence.Lack;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.PageAddress;
import io.trivet.storage.keyspace.PinnedRows;
import io.trivet.storage.page.Page;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.value.IndexedBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Blocks of streams and pages of other collections as the store has them.
///
/// Threads: any.
final class StoredBlocks {

  private final CheckpointStore store;
  private final BlockResidence residence;
  private final ReadRoom room;

  StoredBlocks(CheckpointStore store, BlockResidence residence, ReadRoom room) {
    this.store = store;
    this.residence = residence;
    this.room = room;
  }

  /// Brings the blocks that a key names into memory, as far as its value still has them; returns
  /// how many bytes were read.
  ///
  /// @throws io.trivet.storage.value.CorruptValueException if a row is not that of its block
  long load(ColdKey key) throws StoreException {
    room.beginKey();
    key.blocks().forEach(Page::pin);
    BlockResidence.Lacks lacks = residence.lacks(key);
    try (PageAddress _ = lacks.address()) {
      if (lacks.bytes() < ReadRoom.Part.BYTES_AT_ONCE) {
        room.goOn(); // a command may miss any number of times, and keeps all that it has missed
        return load(key, lacks, false);
      }
      boolean isAdmitted =
          room.admitsPages(lacks.bytes(), key.blocks().getFirst() instanceof IndexedBlock);
      room.beginLarge();
      try {
        return load(key, lacks, isAdmitted);
      } finally {
        room.endLarge();
      }
    } finally {
      key.blocks().forEach(Page::unpin);
    }
  }

  private long load(ColdKey key, BlockResidence.Lacks all, boolean isAdmitted)
      throws StoreException {
    List<Lack> lacks = all.blocks();
    long allBytes = 0;
    for (int from = 0, to = 0; from < lacks.size(); from = to) {
      long bytes = 0;
      for (; to < lacks.size() && bytes < ReadRoom.Part.BYTES_AT_ONCE; to++) {
        bytes += lacks.get(to).bytes();
      }
      try (ReadRoom.Part part = new ReadRoom.Part(room)) {
        if (isAdmitted) {
          room.goOn();
        } else {
          part.add(bytes);
        }
        List<Lack> some = lacks.subList(from, to);
        residence.install(
            key, all.location(), some, read(Objects.requireNonNull(all.address()), some));
      }
      allBytes += bytes;
    }
    return allBytes;
  }

  private List<byte @Nullable []> read(PageAddress address, List<Lack> lacks)
      throws StoreException {
    List<byte[]> rows = lacks.stream().map(lack -> address.row(lack.block().row())).toList();
    PinnedRows pinned = address.pinned();
    if (pinned == null) {
      return store.getAll(rows);
    }
    List<byte @Nullable []> values = new ArrayList<>(rows.size());
    for (byte[] row : rows) {
      values.add(pinned.read(store, row));
    }
    return values;
  }
}
