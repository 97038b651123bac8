package io.trivet.storage.pack;

import io.trivet.storage.object.Chunk;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.value.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The packs that the stubs of a checkpoint may name.
///
/// ```
///  'a'           marker 16 | location, UTF-8
///  'b' | pack    size u32 | SHA-256
/// ```
///
/// Persistent, big-endian: never change. Both need manifest format 4.
///
/// Threads: any; one at a time changes it.
public final class PackCatalog {
  private static final byte[] HEADER = {'a'};
  private static final byte[] PACKS = {'b'};

  private final Map<PackId, PackInfo> packs = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();
  private volatile Bytes marker = Bytes.EMPTY;
  private volatile String location = "";

  /// Reads it.
  public PackCatalog(CheckpointStore store) throws StoreException {
    byte[] header = store.get(HEADER);
    if (header == null) {
      return;
    }
    marker = Bytes.copyOf(header, 0, Stub.MARKER_BYTES);
    location =
        new String(
            header, Stub.MARKER_BYTES, header.length - Stub.MARKER_BYTES, StandardCharsets.UTF_8);
    try (StoreCursor rows = store.cursor(PACKS, StoreKey.behind(PACKS))) {
      while (rows.next()) {
        byte[] value = rows.value();
        added(
            new PackInfo(
                PackId.read(ByteBuffer.wrap(rows.key()).position(1)),
                ByteBuffer.wrap(value).getInt(),
                new Chunk(HexFormat.of().formatHex(value, Integer.BYTES, value.length))));
      }
    }
  }

  /// The `tier-to` under which the packs were last used; empty if there never was one.
  public String location() {
    return location;
  }

  /// A live view.
  public Map<PackId, PackInfo> packs() {
    return Collections.unmodifiableMap(packs);
  }

  public long bytes() {
    return bytes.get();
  }

  /// The stub that ends a stored row, or null.
  public @Nullable Stub stubIn(byte[] row) {
    return marker.isEmpty() ? null : Stub.in(row, marker.array());
  }

  /// The row that replaces a value.
  public byte[] remoteRow(byte[] key, byte[] value, Stub stub) {
    return stub.row(value, key[0] == StoreKey.ENTRY ? EntryRow.START_BYTES : 0, marker.array());
  }

  /// The row that has both.
  public byte[] cachedRow(byte[] value, Stub stub) {
    return stub.row(value, stub.length(), marker.array());
  }

  void setLocation(CheckpointStore store, String next) throws StoreException {
    if (marker.isEmpty()) {
      byte[] drawn = new byte[Stub.MARKER_BYTES];
      new SecureRandom().nextBytes(drawn);
      marker = Bytes.of(drawn);
    }
    byte[] text = next.getBytes(StandardCharsets.UTF_8);
    StoreBatch batch = new StoreBatch();
    batch.put(
        HEADER,
        ByteBuffer.allocate(Stub.MARKER_BYTES + text.length).put(marker.array()).put(text).array());
    store.write(batch);
    location = next;
  }

  void add(CheckpointStore store, PackInfo pack) throws StoreException {
    byte[] sum = HexFormat.of().parseHex(pack.chunk().sha256());
    StoreBatch batch = new StoreBatch();
    batch.put(
        keyOf(pack.id()),
        ByteBuffer.allocate(Integer.BYTES + sum.length).putInt(pack.bytes()).put(sum).array());
    store.write(batch);
    added(pack);
  }

  private void added(PackInfo pack) {
    if (packs.put(pack.id(), pack) == null) {
      bytes.addAndGet(pack.bytes());
    }
  }

  /// Durably, or a crash could bring back a stub of a pack that no list names (O4).
  void remove(CheckpointStore store, List<PackInfo> unused) throws StoreException {
    StoreBatch batch = new StoreBatch();
    unused.forEach(pack -> batch.delete(keyOf(pack.id())));
    store.write(batch);
    store.flush();
    for (PackInfo pack : unused) {
      packs.remove(pack.id());
      bytes.addAndGet(-pack.bytes());
    }
  }

  private static byte[] keyOf(PackId pack) {
    return pack.write(ByteBuffer.allocate(1 + PackId.BYTES).put(PACKS)).array();
  }
}
