package io.trivet.storage.store;

import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Walks the store's list of expiries in bounded steps, from the earliest up to a time, round and
/// round.
///
/// A row may be stale: its entry is gone or expires at another time. Threads: one.
public final class ExpiryWalk {

  private static final byte[] START = StoreKey.expiriesFrom(0);

  private final CheckpointStore store;
  private final ToLongFunction<Bytes> hashOrder;
  private byte[] next = START;

  /// @param hashOrder gives the position of a key among the rows of its slot
  public ExpiryWalk(CheckpointStore store, ToLongFunction<Bytes> hashOrder) {
    this.store = store.with(RemoteReads.STUB);
    this.hashOrder = hashOrder;
  }

  /// A row on the list.
  ///
  /// @param isStale the store's entry does not expire at that time, nor its first field
  /// @param isOfField it is a field that expires and not the key too, which takes the whole hash to
  ///   remove
  public record Due(Bytes row, StoreKey.Expiry expiry, boolean isStale, boolean isOfField) {}

  /// True if the next step begins a new round.
  public boolean isAtStart() {
    return Arrays.equals(next, START);
  }

  /// The next rows up to a time, at most `limit`; none if a round ends just here.
  public List<Due> step(long untilMs, int limit) throws StoreException {
    List<byte[]> rows = new ArrayList<>();
    List<StoreKey.Expiry> expiries = new ArrayList<>();
    try (StoreCursor cursor = store.cursor(next, StoreKey.expiriesFrom(untilMs + 1))) {
      while (rows.size() < limit && cursor.next()) {
        StoreKey.Expiry expiry = StoreKey.readExpiry(cursor.key());
        if (expiry == null) {
          throw new CorruptStoreException(store.describe(), "an invalid expiry row", null);
        }
        rows.add(cursor.key());
        expiries.add(expiry);
      }
    }
    next = rows.size() < limit ? START : after(rows.getLast());
    return judge(rows, expiries, untilMs);
  }

  private List<Due> judge(List<byte[]> rows, List<StoreKey.Expiry> expiries, long untilMs)
      throws StoreException {
    List<byte[]> entryRows = new ArrayList<>(rows.size());
    for (StoreKey.Expiry expiry : expiries) {
      long order = hashOrder.applyAsLong(expiry.key());
      entryRows.add(
          new StoreKey().entry(expiry.space(), expiry.slot(), order, expiry.key().array()).copy());
    }
    List<byte @Nullable []> values = entryRows.isEmpty() ? List.of() : store.getAll(entryRows);
    List<Due> due = new ArrayList<>(rows.size());
    for (int i = 0; i < rows.size(); i++) {
      byte[] value = values.get(i);
      EntryRow entry = value == null ? null : EntryRow.read(value);
      if (value != null && entry == null) {
        throw new CorruptStoreException(store.describe(), "an invalid entry row", null);
      }
      boolean isStale = entry == null || entry.dueMs() != expiries.get(i).expiresAtMs();
      boolean isOfField =
          entry != null
              && entry.kind().hasFieldTimes()
              && (entry.expiresAtMs() == 0 || entry.expiresAtMs() > untilMs);
      due.add(new Due(Bytes.of(rows.get(i)), expiries.get(i), isStale, isOfField));
    }
    return due;
  }

  private static byte[] after(byte[] row) {
    byte[] key = new byte[row.length + 1];
    System.arraycopy(row, 0, key, 0, row.length);
    return key;
  }
}
