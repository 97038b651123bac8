package io.trivet.storage.checkpoint;

import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.table.Loan;
import io.trivet.storage.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/// The chunks of a batch's large strings, which are read from the keyspace's own memory.
///
/// ```
///  whole      's' version 7 offset 0 | 16384 | ...    then    'e' version 7, length
///  in place   's' version 7 offset 16384              with    'e' version 9, length, chunks of 7
/// ```
///
/// A whole string is written under the entry's version, before the batch. Only the entry's row says
/// which version counts, so after a crash between two chunks the entry is what it was before.
/// [LargeStringWalk] drops the chunks that no entry names any more.
///
/// Changed chunks overwrite rows that count, so they join the batch of their entry's row (I11).
///
/// Threads: the checkpoint's.
final class LargeStrings {

  private final List<Loan> loans = new ArrayList<>();
  private final Queue<Lent> whole = new ArrayDeque<>();

  /// In the order of the batch, which may show a key twice.
  private final Queue<Lent> changed = new ArrayDeque<>();

  private final StoreBatch pieces = new StoreBatch();
  private final StoreKey key = new StoreKey();
  private int offset;
  private long bytes;

  /// @param prefix of the keys of its chunks
  private record Lent(Bytes prefix, Loan loan) {}

  /// @param isWhole whether the chunks are new rows
  void add(byte[] prefix, Loan loan, boolean isWhole) {
    loans.add(loan);
    long unread = loan.unreadBytes();
    if (unread > 0) {
      (isWhole ? whole : changed).add(new Lent(Bytes.of(prefix), loan));
      bytes += unread;
    }
  }

  /// Bytes of all chunks.
  long bytes() {
    return bytes;
  }

  /// Whether [#nextOfWhole] has chunks left.
  boolean hasWhole() {
    return !whole.isEmpty();
  }

  /// The next chunks of whole strings, about `batchBytes` of them; valid until the next call.
  StoreBatch nextOfWhole(int batchBytes) {
    pieces.clear();
    while (hasWhole() && (pieces.isEmpty() || pieces.size() < batchBytes)) {
      if (offset == 0) {
        // a lost end of the log may have had another string at this version
        byte[] prefix = whole.element().prefix.array();
        pieces.deleteRange(prefix, StoreKey.behind(prefix));
      }
      putNext(whole, pieces);
    }
    return pieces;
  }

  /// Adds changed chunks to the batch until it has `mostBytes`; returns whether all are added. The
  /// whole strings come first.
  boolean addChanged(StoreBatch rows, long mostBytes) {
    while (!changed.isEmpty() && (rows.isEmpty() || rows.size() < mostBytes)) {
      putNext(changed, rows);
    }
    return changed.isEmpty();
  }

  private void putNext(Queue<Lent> strings, StoreBatch target) {
    Lent string = strings.element();
    int from = string.loan.nextOffset(offset);
    int length = string.loan.lengthAt(from);
    key.piece(string.prefix.array(), from);
    int at = target.put(key.array(), key.length(), length);
    string.loan.read(from, target.array(), at);
    offset = from + length;
    if (string.loan.nextOffset(offset) == Loan.END) {
      strings.remove();
      offset = 0;
    }
  }

  /// What is to be given back, once the rows of the batch are written, or will not be.
  List<Loan> takeLoans() {
    List<Loan> taken = List.copyOf(loans);
    loans.clear();
    whole.clear();
    changed.clear();
    offset = 0;
    bytes = 0;
    return taken;
  }
}
