package io.trivet.storage.replay;

import io.trivet.storage.Interlude;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.pack.Pack;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.pack.PackReader;
import io.trivet.storage.pack.PackSource;
import io.trivet.storage.pack.Stub;
import io.trivet.storage.pack.TieredRows;
import io.trivet.storage.pack.TieredStore;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreHome;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.table.Space;
import io.trivet.storage.value.StreamRows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// An object store for a [SimStandby]. Rows of any size move there, and it has outages.
final class SimTier {
  private final Map<PackId, byte[]> packs = new HashMap<>();
  private boolean isDown;
  private int mostDeferred;

  /// @param isReliable for a primary, which sees no outage
  StoreHome over(ModelStore store, boolean isReliable) {
    PackSource source =
        (pack, offset, length) -> {
          if (isDown && !isReliable) {
            throw new IOException("simulated outage");
          }
          return ObjectStore.slice(packs.get(pack), offset, length);
        };
    return TieredStore.in(store, new PackReader(source, 1 << 10), !isReliable);
  }

  boolean isDown() {
    return isDown;
  }

  void setDown(boolean down) {
    isDown = down;
  }

  void noteDeferred(int keys) {
    mostDeferred = Math.max(mostDeferred, keys);
  }

  int mostDeferred() {
    return mostDeferred;
  }

  /// Uploads most rows. The returned action writes their stubs, by when some rows may have changed.
  Interlude<StoreException> upload(ModelStore store, TieredRows rows, RandomGenerator random) {
    Pack pack = new Pack();
    store
        .rows()
        .forEach((key, value) -> {
          if (mayMove(key.array(), value)
              && rows.catalog().stubIn(value) == null
              && random.nextInt(5) > 0) {
            pack.add(key.array(), value);
          }
        });
    byte[] content = pack.finish();
    PackId id = PackId.of(packs.size(), 0, content);
    packs.put(id, content);
    return () -> {
      rows.setLocation("simulation");
      List<TieredRows.Replacement> stubs = new ArrayList<>();
      for (Pack.Row row : Pack.rows(content)) {
        byte[] value = ObjectStore.slice(content, row.offset(), row.length());
        stubs.add(
            TieredRows.Replacement.of(
                row.key().array(),
                value,
                rows.catalog().remoteRow(row.key().array(), value, Stub.of(id, content, row))));
      }
      rows.replace(stubs);
    };
  }

  private static boolean mayMove(byte[] key, byte[] value) {
    if ("ers".indexOf(key[0]) < 0
        || value.length <= EntryRow.START_BYTES
        || ByteBuffer.wrap(key).getInt(1) >= Space.STAGING_ID) {
      return false;
    }
    if (key[0] == StoreKey.ENTRY) {
      EntryRow entry = EntryRow.read(value);
      return !entry.kind().hasFieldTimes() && !entry.kind().isExpanded();
    }
    byte[] name =
        Arrays.copyOfRange(key, StoreKey.ENTRY_KEY_AT + ByteBuffer.wrap(key).getInt(7), key.length);
    return key[0] == StoreKey.PIECE
        || StreamRows.isBlock(name)
        || (name.length >= Long.BYTES && name[0] == 0);
  }
}
