package io.trivet.storage.cold;

import io.trivet.storage.cold.BlockResidence.Lack;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.page.Page;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import java.util.ArrayList;
import java.util.List;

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
    try {
      BlockResidence.Lacks lacks = residence.lacks(key);
      if (lacks.bytes() < ReadRoom.Part.BYTES_AT_ONCE) {
        room.goOn(); // a command may miss any number of times, and keeps all that it has missed
        return load(key, lacks.blocks());
      }
      room.expect(lacks.bytes());
      room.beginLarge();
      try {
        return load(key, lacks.blocks());
      } finally {
        room.endLarge();
      }
    } finally {
      key.blocks().forEach(Page::unpin);
    }
  }

  private long load(ColdKey key, List<Lack> lacks) throws StoreException {
    long allBytes = 0;
    for (int from = 0, to = 0; from < lacks.size(); from = to) {
      long bytes = 0;
      for (; to < lacks.size() && bytes < ReadRoom.Part.BYTES_AT_ONCE; to++) {
        bytes += lacks.get(to).bytes();
      }
      try (ReadRoom.Part part = new ReadRoom.Part(room)) {
        part.add(bytes);
        List<Lack> some = lacks.subList(from, to);
        residence.install(key, some, store.getAll(rows(key, some)));
      }
      allBytes += bytes;
    }
    return allBytes;
  }

  private static List<byte[]> rows(ColdKey key, List<Lack> lacks) {
    StoreKey name = new StoreKey().rows(key.space(), key.slot(), key.key().array());
    int prefixLength = name.length();
    List<byte[]> rows = new ArrayList<>(lacks.size());
    lacks.forEach(lack -> rows.add(name.row(prefixLength, lack.block().row()).copy()));
    return rows;
  }
}
