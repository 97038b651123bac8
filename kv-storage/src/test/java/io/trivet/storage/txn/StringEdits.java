package io.trivet.storage.txn;

import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/// Small edits of two long-lived strings, which checkpoints write in place: ranges, appends and
/// expiries. Some are rolled back, and now and then a string is replaced or deleted.
final class StringEdits {

  private static final List<Bytes> KEYS = List.of(Bytes.utf8("{key}:bits"), Bytes.utf8("bits"));
  private static final int MOST_EDIT_BYTES = 20;

  private final RandomGenerator random;
  private final int mostBytes;

  /// @param mostBytes the length of a string
  StringEdits(RandomGenerator random, int mostBytes) {
    this.random = random;
    this.mostBytes = mostBytes;
  }

  /// Whether the workload's next frame is one of these.
  boolean isNext() {
    return random.nextInt(5) == 0;
  }

  /// Makes one frame; returns its sequence, 0 if nothing was changed.
  long step(OwnedTxn txn, KeyspaceModel model, Workload.Loader loader, long nowMs)
      throws IOException {
    Bytes key = KEYS.get(random.nextInt(KEYS.size()));
    while (true) {
      txn.begin(0, nowMs);
      txn.lock(Slot.of(key.array()));
      List<ColdKey> missed;
      try {
        txn.requireResident(key);
        editOrRollBack(txn, model, key, nowMs);
        return txn.commit();
      } catch (ColdMissException e) {
        txn.commit();
        missed = e.keys();
      } finally {
        txn.unlock();
      }
      loader.load(missed);
    }
  }

  private void editOrRollBack(OwnedTxn txn, KeyspaceModel model, Bytes key, long nowMs) {
    KeyspaceModel before = model.copy();
    txn.keepUndo();
    for (int edits = random.nextBoolean() ? 1 : 1 + random.nextInt(8); edits > 0; edits--) {
      edit(txn, model, key, nowMs);
    }
    if (random.nextInt(8) == 0) {
      txn.breakOff(new FrameTooLargeException(1, 1));
      model.become(before);
    }
  }

  private void edit(OwnedTxn txn, KeyspaceModel model, Bytes key, long nowMs) {
    KeyspaceModel.Held held = model.get(0, key);
    byte[] added = new byte[1 + random.nextInt(MOST_EDIT_BYTES)];
    random.nextBytes(added);
    int choice = random.nextInt(100);
    if (held == null) {
      write(txn, model, key, mostBytes / 2, added);
    } else if (choice < 1) {
      txn.remove(key);
      model.remove(0, key);
    } else if (choice < 2) {
      txn.putString(key, Bytes.of(added));
      model.put(0, key, Bytes.of(added), 0);
    } else if (choice < 20) {
      long expiresAtMs = random.nextBoolean() ? 0 : nowMs + 1_000_000 + random.nextInt(1000);
      txn.expireAt(key, expiresAtMs);
      model.put(0, key, held.value(), expiresAtMs);
    } else {
      int length = ((Bytes) held.value()).length();
      int offset = choice < 35 ? length : random.nextInt(mostBytes);
      write(txn, model, key, Math.min(offset, mostBytes - added.length), added);
    }
  }

  private static void write(
      OwnedTxn txn, KeyspaceModel model, Bytes key, int offset, byte[] added) {
    KeyspaceModel.Held held = model.get(0, key);
    byte[] old = held == null ? new byte[0] : ((Bytes) held.value()).array();
    byte[] joined = Arrays.copyOf(old, Math.max(old.length, offset + added.length));
    System.arraycopy(added, 0, joined, offset, added.length);
    txn.putRange(key, offset, Bytes.of(added));
    model.put(0, key, Bytes.of(joined), held == null ? 0 : held.expiresAtMs());
  }
}
