package io.trivet.storage.checkpoint;

import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.value.RowLocation;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Queue;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The rows that a batch copies from one key to another, to be read in parts.
///
/// The parts go into a spilled batch, so all are read before any row changes: keys may swap their
/// collections.
///
/// A corrupt block must not fail the checkpoint, because the last copy would meet it again after
/// each start. A cursor cannot pass one, so the remaining rows are then read by name. A page that
/// is unreadable has no row at the target, which its readers report as corruption (I35).
///
/// Threads: the checkpoint's.
final class RowCopies {
  private static final Logger LOG = LoggerFactory.getLogger(RowCopies.class);
  private static final int NAMES_AT_ONCE = 4096;

  private final Queue<Copy> copies = new ArrayDeque<>();

  /// The rows at `from` replace those at `to`.
  ///
  /// @param names all that those rows can have, in order
  void add(RowLocation from, RowLocation to, Stream<byte[]> names) {
    copies.add(new Copy(from, to, names));
  }

  boolean isEmpty() {
    return copies.isEmpty();
  }

  /// The changes for about so many bytes of the next rows.
  StoreBatch nextPart(CheckpointStore store, long bytes) throws StoreException {
    StoreBatch part = new StoreBatch();
    if (!copies.element().next(store, part, bytes)) {
      copies.remove();
    }
    return part;
  }

  /// Forgets what is left.
  void clear() {
    copies.clear();
  }

  private static final class Copy {
    private final StoreKey source;
    private final StoreKey target;
    private final int sourceLength;
    private final int targetLength;
    private final Stream<byte[]> names;

    /// The name of the last row that the cursor has copied.
    private byte @Nullable [] last;

    /// What is left to be read by name; null unless the cursor has failed.
    private @Nullable Iterator<byte[]> unread;

    Copy(RowLocation from, RowLocation to, Stream<byte[]> names) {
      this.source = new StoreKey().rows(from.space(), from.slot(), from.key().array());
      this.target = new StoreKey().rows(to.space(), to.slot(), to.key().array());
      this.sourceLength = source.length();
      this.targetLength = target.length();
      this.names = names;
    }

    /// Returns whether rows may be left.
    boolean next(CheckpointStore store, StoreBatch part, long bytes) throws StoreException {
      if (unread != null) {
        return readByName(store, unread, part, bytes);
      }
      if (last == null) {
        part.deleteRange(target.copy(), StoreKey.behind(target.copy()));
      }
      try {
        return scan(store, part, bytes);
      } catch (CorruptStoreException e) {
        LOG.warn(
            "a renamed or copied collection loses its corrupt pages reason={}", e.getMessage());
        unread = names.dropWhile(name -> Arrays.compareUnsigned(name, last) <= 0).iterator();
        return true;
      }
    }

    private boolean scan(CheckpointStore store, StoreBatch part, long bytes) throws StoreException {
      byte[] end = StoreKey.behind(sourceRow(new byte[0]));
      byte[] from = sourceRow(last == null ? new byte[0] : Arrays.copyOf(last, last.length + 1));
      try (StoreCursor rows = store.cursor(from, end)) {
        while (rows.next()) {
          byte[] row = rows.key();
          byte[] name = Arrays.copyOfRange(row, sourceLength, row.length);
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
        return store.get(sourceRow(name));
      } catch (CorruptStoreException _) {
        return null; // the store has reported it
      }
    }

    private byte[] sourceRow(byte[] name) {
      return source.row(sourceLength, name).copy();
    }

    private void put(StoreBatch part, byte[] name, byte[] value) {
      part.put(target.row(targetLength, name).copy(), value);
    }
  }
}
