package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.Slot;
import io.trivet.storage.memory.Native;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The store's list of expiries grows with the keys that expire, not with what became of them.
class ExpiryListTest {

  private static final long DAY_MS = 86_400_000;
  private static final int KEYS = 20;
  private static final Bytes VALUE = Bytes.utf8("v");

  /// One way in which the expiry of a key is changed between two checkpoints.
  private interface Refresh {
    void run(KeyspaceTxn txn, Bytes key, long expiresAtMs);
  }

  private static final List<Refresh> WAYS =
      List.of(
          KeyspaceTxn::expireAt,
          (txn, key, expiresAtMs) -> txn.putString(key, VALUE, expiresAtMs),
          (txn, key, expiresAtMs) -> {
            txn.putString(key, VALUE);
            txn.expireAt(key, expiresAtMs);
          },
          (txn, key, expiresAtMs) -> {
            txn.remove(key);
            txn.putString(key, VALUE, expiresAtMs);
          },
          (txn, key, expiresAtMs) -> txn.expireAt(key, expiresAtMs - 2 * DAY_MS));

  @Test
  void aKeyIsListedOnceHoweverOftenItsExpiryMoves() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      refresh(node, (txn, key, expiresAtMs) -> txn.putString(key, VALUE, expiresAtMs));
      for (int round = 0; round < 30; round++) {
        node.clock.advanceMs(1000);
        refresh(node, WAYS.get(round % WAYS.size()));
        assertThat(node.rows(StoreKey.EXPIRY)).as("rows in round %d", round).isEqualTo(KEYS);
        if (round % 3 == 0) {
          node.evictAll();
        }
      }
      refresh(node, (txn, key, expiresAtMs) -> txn.expireAt(key, KeyspaceTxn.NEVER));
      assertThat(node.rows(StoreKey.EXPIRY)).as("rows of keys that stay").isZero();
    }
  }

  @Test
  void aDeletedKeyIsNotListed() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      refresh(node, (txn, key, expiresAtMs) -> txn.putString(key, VALUE, expiresAtMs));
      refresh(node, (txn, key, expiresAtMs) -> txn.remove(key));
      assertThat(node.rows(StoreKey.EXPIRY)).isZero();
    }
  }

  /// Earlier versions left a row for each expiry that a key once had.
  @Test
  void surplusRowsGoByAndBy() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      refresh(node, (txn, key, expiresAtMs) -> txn.putString(key, VALUE, expiresAtMs));
      StoreBatch surplus = new StoreBatch();
      for (int i = 0; i < KEYS; i++) {
        for (int former = 1; former <= 300; former++) {
          surplus.put(row(key(i), node.clock.wallMs() + DAY_MS + 60_000L * former), new byte[0]);
        }
      }
      node.store.write(surplus);
      assertThat(node.rows(StoreKey.EXPIRY)).isEqualTo(301 * KEYS);
      for (int checkpoints = 0; checkpoints < 3; checkpoints++) {
        node.set("other", "" + checkpoints);
        node.checkpoint();
      }
      assertThat(node.rows(StoreKey.EXPIRY)).isEqualTo(KEYS);
    }
  }

  /// The last copy has no repair: without checkpoints its WAL would grow until writes are refused.
  @Test
  void aCorruptEntryOfAListedKeyDoesNotStopCheckpoints() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      refresh(node, (txn, key, expiresAtMs) -> txn.putString(key, VALUE, expiresAtMs));
      node.store.rot(ModelStore.Rot.AT_READ);
      for (int checkpoints = 0; checkpoints < 3; checkpoints++) {
        long before = node.checkpointer.redoSequence();
        node.set("other", "" + checkpoints);
        node.checkpoint();
        assertThat(node.checkpointer.redoSequence()).isGreaterThan(before);
      }
      assertThat(node.rows(StoreKey.EXPIRY)).as("unreadable is not stale").isEqualTo(KEYS);
    }
  }

  private static void refresh(SimCheckpoint node, Refresh way) throws IOException {
    for (int i = 0; i < KEYS; i++) {
      Bytes key = key(i);
      long expiresAtMs = node.clock.wallMs() + 30 * DAY_MS;
      node.change(key.toString(), txn -> way.run(txn, key, expiresAtMs));
    }
    node.checkpoint();
  }

  private static byte[] row(Bytes key, long expiresAtMs) {
    long address = Native.allocate(key.length());
    try {
      Native.copyIn(key.array(), 0, key.length(), address);
      return new StoreKey()
          .expiry(expiresAtMs, 0, Slot.of(key.array()), address, key.length())
          .copy();
    } finally {
      Native.free(address, key.length());
    }
  }

  private static Bytes key(int number) {
    return Bytes.utf8("{session}" + number);
  }
}
