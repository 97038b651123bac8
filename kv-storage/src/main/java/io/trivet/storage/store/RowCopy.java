package io.trivet.storage.store;

import io.trivet.storage.page.CorruptPageException;
import io.trivet.storage.page.PageSet;
import io.trivet.storage.value.RowLocation;
import io.trivet.storage.value.RowsDecoder;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces the rows of one collection with those of another, in parts.
///
/// A corrupt block must not fail the checkpoint, because the last copy would meet it again after
/// each start. A cursor cannot pass one, so the remaining rows are then read by name. A page that
/// is unreadable has no row at the target, which its readers report as corruption (I35).
///
/// Threads: one.
public final class RowCopy {
  private static final Logger LOG = LoggerFactory.getLogger(RowCopy.class);
  private static final int NAMES_AT_ONCE = 4096;

  private final byte[] source;
  private final byte[] target;

  /// Null in recovery, which takes them from the source's header row or index.
  private final @Nullable Stream<byte[]> names;

  /// The name of the last row that the cursor has copied.
  private byte @Nullable [] last;

  /// What is left to be read by name; null unless the cursor has failed.
  private @Nullable Iterator<byte[]> unread;

  /// @param names all that the rows at `from` can have, in order
  public RowCopy(RowLocation from, RowLocation to, Stream<byte[]> names) {
    this(prefix(from), prefix(to), names);
  }

  private RowCopy(byte[] source, byte[] target, @Nullable Stream<byte[]> names) {
    this.source = source;
    this.target = target;
    this.names = names;
  }

  private static byte[] prefix(RowLocation location) {
    return new StoreKey().rows(location.space(), location.slot(), location.key().array()).copy();
  }

  /// Reads what [#write] has written.
  static RowCopy read(ByteBuffer in, CheckpointStore store) throws CorruptStoreException {
    return new RowCopy(readPrefix(in, store), readPrefix(in, store), null);
  }

  private static byte[] readPrefix(ByteBuffer in, CheckpointStore store)
      throws CorruptStoreException {
    int length = in.remaining() < Integer.BYTES ? 0 : in.getInt();
    if (length <= 0 || length > in.remaining()) {
      throw new CorruptStoreException(store.describe(), "an invalid copy in a spilled batch", null);
    }
    byte[] prefix = new byte[length];
    in.get(prefix);
    return prefix;
  }

  /// The number of bytes that [#write] writes.
  int encodedBytes() {
    return 2 * Integer.BYTES + source.length + target.length;
  }

  /// Appends it to the record of a [SpilledBatch].
  void write(ByteBuffer out) {
    out.putInt(source.length).put(source).putInt(target.length).put(target);
  }

  /// Adds the changes for about so many bytes of the next rows; returns whether rows may be left.
  public boolean next(CheckpointStore store, StoreBatch part, long bytes) throws StoreException {
    if (unread != null) {
      return readByName(store, unread, part, bytes);
    }
    if (last == null) {
      part.deleteRange(target, StoreKey.behind(target));
    }
    try {
      return scan(store, part, bytes);
    } catch (CorruptStoreException e) {
      LOG.warn("a renamed or copied collection loses its corrupt pages reason={}", e.getMessage());
      unread = names(store).dropWhile(name -> Arrays.compareUnsigned(name, last) <= 0).iterator();
      return true;
    }
  }

  private Stream<byte[]> names(CheckpointStore store) throws StoreException {
    if (names != null) {
      return names;
    }
    try {
      return PageSet.<StoreException>open(name -> readable(store, name)).rowNames();
    } catch (CorruptPageException _) {
      return streamNames(store);
    }
  }

  /// A stream has no header row, but the summaries after its blocks name them. A value with a
  /// corrupt header or index cannot be opened at the source either, so its copy stays incomplete.
  private Stream<byte[]> streamNames(CheckpointStore store) throws StoreException {
    Stream.Builder<byte[]> found = Stream.builder();
    byte[] from = sourceRow(RowsDecoder.afterStreamBlocks().array());
    try (StoreCursor rows = store.cursor(from, StoreKey.behind(source))) {
      while (rows.next()) {
        byte[] name = nameOf(rows.key());
        found.add(name);
        byte[] block = RowsDecoder.summarizedBlock(name);
        if (block != null) {
          found.add(block);
        }
      }
    } catch (CorruptStoreException _) {
      // The store has reported it.
    }
    return found.build().sorted(Arrays::compareUnsigned);
  }

  private boolean scan(CheckpointStore store, StoreBatch part, long bytes) throws StoreException {
    byte[] end = StoreKey.behind(sourceRow(new byte[0]));
    byte[] from = sourceRow(last == null ? new byte[0] : Arrays.copyOf(last, last.length + 1));
    try (StoreCursor rows = store.with(RemoteReads.STUB).cursor(from, end)) {
      while (rows.next()) {
        byte[] name = nameOf(rows.key());
        put(part, name, rows.value());
        last = name;
        if (part.size() >= bytes) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean readByName(
      CheckpointStore store, Iterator<byte[]> rest, StoreBatch part, long bytes)
      throws StoreException {
    for (int i = 0; i < NAMES_AT_ONCE && rest.hasNext(); i++) {
      byte[] name = rest.next();
      byte[] value = readable(store, name);
      if (value != null) {
        put(part, name, value);
        if (part.size() >= bytes) {
          break;
        }
      }
    }
    return rest.hasNext();
  }

  private byte @Nullable [] readable(CheckpointStore store, byte[] name) throws StoreException {
    try {
      return store.with(RemoteReads.STUB).get(sourceRow(name));
    } catch (CorruptStoreException _) {
      return null; // the store has reported it
    }
  }

  private byte[] nameOf(byte[] sourceRow) {
    return Arrays.copyOfRange(sourceRow, source.length, sourceRow.length);
  }

  private byte[] sourceRow(byte[] name) {
    return row(source, name);
  }

  private void put(StoreBatch part, byte[] name, byte[] value) {
    part.put(row(target, name), value);
  }

  private static byte[] row(byte[] prefix, byte[] name) {
    byte[] row = Arrays.copyOf(prefix, prefix.length + name.length);
    System.arraycopy(name, 0, row, prefix.length, name.length);
    return row;
  }
}
