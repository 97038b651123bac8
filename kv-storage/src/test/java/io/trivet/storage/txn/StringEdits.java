package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Small edits of two long-lived strings, which checkpoints write in place: ranges, appends and
/// expiries. Some are rolled back, and now and then a string is replaced or deleted.
public final class StringEdits {

  private static final List<Bytes> KEYS = List.of(Bytes.utf8("{key}:bits"), Bytes.utf8("bits"));
  private static final int MOST_EDIT_BYTES = 20;

  private final RandomGenerator random;
  private final int mostBytes;
  private final boolean staysCold;

  /// @param mostBytes the length of a string
  StringEdits(RandomGenerator random, int mostBytes) {
    this(random, mostBytes, false);
  }

  /// @param staysCold whether it mostly does what needs no whole string (ADR 0118)
  public StringEdits(RandomGenerator random, int mostBytes, boolean staysCold) {
    this.staysCold = staysCold;
    this.random = random;
    this.mostBytes = mostBytes;
  }

  /// Whether the workload's next frame is one of these.
  boolean isNext() {
    return random.nextInt(5) == 0;
  }

  /// Makes one frame; returns its sequence, 0 if nothing was changed.
  public long step(OwnedTxn txn, KeyspaceModel model, Workload.Loader loader, long nowMs)
      throws IOException {
    Bytes key = KEYS.get(random.nextInt(KEYS.size()));
    boolean isPreloaded = !staysCold && random.nextInt(3) == 0;
    long seed = random.nextLong();
    while (true) {
      txn.begin(0, nowMs);
      txn.lock(Slot.of(key.array()));
      List<ColdKey> missed;
      try {
        if (isPreloaded) {
          txn.requireResident(key);
        } else {
          txn.requireKnown(key);
        }
        new StringEdits(new SplittableRandom(seed), mostBytes, staysCold)
            .editOrRollBack(txn, model, key, nowMs);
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
      try {
        checkRange(txn, model, key);
        edit(txn, model, key, nowMs);
      } catch (ColdMissException e) {
        txn.takeBack();
        model.become(before);
        throw e;
      }
    }
    if (random.nextInt(8) == 0) {
      txn.breakOff(new FrameTooLargeException(1, 1));
      model.become(before);
    }
  }

  private void checkRange(OwnedTxn txn, KeyspaceModel model, Bytes key) {
    KeyspaceModel.Held held = model.get(0, key);
    if (held != null && held.value() instanceof Bytes value && random.nextBoolean()) {
      int from = random.nextInt(value.length());
      int to = Math.min(value.length(), from + 1 + random.nextInt(MOST_EDIT_BYTES));
      assertThat(txn.stringLength(key)).isEqualTo(value.length());
      assertThat(txn.stringRange(key, from, to)).isEqualTo(value.slice(from, to));
    }
  }

  private void edit(OwnedTxn txn, KeyspaceModel model, Bytes key, long nowMs) {
    KeyspaceModel.Held held = model.get(0, key);
    byte[] added = new byte[1 + random.nextInt(MOST_EDIT_BYTES)];
    random.nextBytes(added);
    int choice = random.nextInt(staysCold ? 36 : 100);
    if (held == null || (staysCold && ((Bytes) held.value()).length() < mostBytes / 2)) {
      write(txn, model, key, mostBytes / 2, added);
    } else if (choice < 1) {
      txn.remove(key);
      model.remove(0, key);
    } else if (choice < 2) {
      txn.putString(key, Bytes.of(added));
      model.put(0, key, Bytes.of(added), 0);
    } else if (choice < 35) {
      long expiresAtMs = random.nextBoolean() ? 0 : nowMs + 1_000_000 + random.nextInt(1000);
      txn.expireAt(key, expiresAtMs);
      model.put(0, key, held.value(), expiresAtMs);
    } else {
      int length = ((Bytes) held.value()).length();
      int offset = choice < 50 ? length : random.nextInt(mostBytes);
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
