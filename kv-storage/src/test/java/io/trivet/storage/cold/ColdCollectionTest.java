package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// A large collection on disk: what its entry tells and changes needs none of its elements.
@ParameterizedClass
@ValueSource(booleans = {false, true})
class ColdCollectionTest {

  private static final Bytes KEY = Bytes.utf8("hash");
  private static final int FIELDS = 1000;
  private static final CheckpointOptions SMALL_BATCHES =
      SimCheckpoint.OPTIONS.withBatchBytes(2_000).withLockBytes(1_000);

  private final boolean hasOlderPeers;

  /// @param hasOlderPeers whether each field is a row; else each page is
  ColdCollectionTest(boolean hasOlderPeers) {
    this.hasOlderPeers = hasOlderPeers;
  }

  @Test
  void whatTheEntryKnowsIsToldWithoutTheElements() throws IOException {
    try (SimCheckpoint node = cold()) {
      change(
          node,
          txn -> {
            assertThat(txn.exists(KEY)).isTrue();
            assertThat(txn.type(KEY)).isEqualTo(ValueType.HASH);
            assertThat(txn.expiresAtMs(KEY)).isEqualTo(KeyspaceTxn.NEVER);
          });
      assertThat(node.recovery.keyspace().heapBytes()).as("elements in memory").isZero();
      TableAudit.check(node.recovery.keyspace());
      node.evictAll();
      TableAudit.check(node.recovery.keyspace());
    }
  }

  @Test
  void aNewExpiryIsStoredAndTheElementsStay() throws IOException {
    try (SimCheckpoint node = cold()) {
      long rows = node.rows(StoreKey.ROW);
      long expiresAtMs = node.clock.wallMs() + 1_000_000;
      change(node, txn -> txn.expireAt(KEY, expiresAtMs));
      node.checkpoint();
      assertThat(node.recovery.keyspace().heapBytes()).as("elements in memory").isZero();
      assertThat(node.rows(StoreKey.ROW)).isEqualTo(rows).isPositive();
      node.change(
          "hash", txn -> assertThat(txn.view(CollectionType.HASH, KEY).size()).isEqualTo(FIELDS));
      node.change("hash", txn -> assertThat(txn.expiresAtMs(KEY)).isEqualTo(expiresAtMs));
      node.change(
          "hash",
          txn -> txn.edit(CollectionType.HASH, KEY).put(Bytes.utf8("f0"), Bytes.utf8("new")));
      node.checkpoint();
      node.evictAll();
      node.change(
          "hash", txn -> assertThat(txn.view(CollectionType.HASH, KEY).size()).isEqualTo(FIELDS));
      TableAudit.check(node.recovery.keyspace());
    }
  }

  @Test
  void aDeletionTakesTheElementsAlong() throws IOException {
    try (SimCheckpoint node = cold()) {
      change(node, txn -> assertThat(txn.remove(KEY)).isTrue());
      node.checkpoint();
      assertThat(node.recovery.keyspace().heapBytes()).as("elements in memory").isZero();
      assertThat(node.rows(StoreKey.ROW)).isZero();
      assertThat(node.rows(StoreKey.ENTRY)).isZero();
      TableAudit.check(node.recovery.keyspace());
    }
  }

  @Test
  void anotherValueTakesItsPlace() throws IOException {
    try (SimCheckpoint node = cold()) {
      change(node, txn -> txn.putString(KEY, Bytes.utf8("string")));
      node.checkpoint();
      node.evictAll();
      assertThat(node.rows(StoreKey.ROW)).isZero();
      assertThat(node.get("hash")).isEqualTo("string");
      TableAudit.check(node.recovery.keyspace());
    }
  }

  /// Somebody else has asked for it before, and its rows are written meanwhile, one batch after the
  /// other: between two of them they are no state.
  @Test
  void aLateReadFindsNoDamageInRowsThatAreBeingWritten() throws IOException {
    try (SimCheckpoint node = cold(SMALL_BATCHES)) {
      ColdKey asked = named(node);
      changeHalf(node);
      AtomicInteger writes = new AtomicInteger();
      node.store.beforeWrite(() -> {
        node.coldReader.loadNow(List.of(asked));
        writes.incrementAndGet();
      });
      node.checkpoint();
      assertThat(writes.get()).isGreaterThan(5);
      assertThat(node.completed).hasSize(2);
    }
  }

  /// The same, but it has found before that the key is not in memory.
  @Test
  void aReadThatIsOvertakenFindsNoDamageEither() throws IOException {
    try (SimCheckpoint node = cold(SMALL_BATCHES)) {
      Map<Bytes, Bytes> before = elementRows(node);
      node.store.beforeWrite(() -> {
        if (!elementRows(node).equals(before)) {
          throw new IOException("the read goes on between two batches");
        }
      });
      Overtaking others =
          new Overtaking(() -> {
            changeHalf(node);
            assertThatThrownBy(node::checkpoint).hasStackTraceContaining("between two batches");
          });
      new StoredEntries(node.store, node.residence, others).load(List.of(named(node)), 0);
      assertThat(elementRows(node)).isNotEqualTo(before);
      node.change(
          "hash", txn -> assertThat(txn.view(CollectionType.HASH, KEY).size()).isEqualTo(FIELDS));
    }
  }

  /// On a busy node some entry of nearly every hash leaves memory while a large one is read.
  @Test
  void aLongReadIsNotInVainBecauseEntriesLeftMemory() throws IOException {
    try (SimCheckpoint node = cold()) {
      ModelStore.Hook departure =
          () -> {
            change(node, txn -> txn.exists(KEY));
            node.evictAll();
          };
      ColdKey asked = named(node);
      departure.run();
      new StoredEntries(node.store, node.residence, new Overtaking(departure))
          .load(List.of(asked), 0);
      assertThat(node.residence.lacks(named(node))).isFalse();
      TableAudit.check(node.recovery.keyspace());
    }
  }

  @Test
  void rowsThatAreDroppedDuringAReadAreNoCorruption() throws IOException {
    try (SimCheckpoint node = cold()) {
      ReadRoom dropping =
          new ReadRoom() {
            @Override
            public void beginKey() throws StoreException {
              node.store.dropRange(new byte[] {StoreKey.ENTRY}, new byte[] {StoreKey.ENTRY + 1});
              node.store.dropRange(new byte[] {StoreKey.ROW}, new byte[] {StoreKey.ROW + 1});
            }

            @Override
            public void beginLarge() {}

            @Override
            public void endLarge() {}

            @Override
            public void take(long bytes, boolean isCollection) {}

            @Override
            public void giveBack(long bytes, boolean isCollection) {}
          };
      StoredEntries entries = new StoredEntries(node.store, node.residence, dropping);
      assertThat(entries.loadEntry(named(node), 0)).isLessThan(FIELDS);
      assertThat(node.recovery.keyspace().heapBytes()).isZero();
    }
  }

  @Test
  void aKeyThatIsKeptDoesNotKeepItsSlot() throws IOException {
    try (SimCheckpoint node = cold()) {
      node.coldReader.loadNow(List.of(named(node)));
      node.residence.keep(Bytes.utf8("{hash}other"));
      node.residence.keep(KEY);
      node.evictAll();
      assertThat(node.recovery.keyspace().heapBytes()).isPositive();
      node.residence.release(KEY);
      node.evictAll();
      assertThat(node.recovery.keyspace().heapBytes()).isZero();
    }
  }

  /// What was missed once in a transaction is not absent for the rest of it.
  @Test
  void aMissedKeyIsMissedAgain() throws IOException {
    try (SimCheckpoint node = cold();
        OwnedTxn txn = OwnedTxn.unlogged(node.recovery.keyspace())) {
      txn.begin(0, node.clock.wallMs());
      txn.lock(Slot.of(KEY.array()));
      for (int i = 0; i < 2; i++) {
        assertThat(missed(() -> txn.exists(KEY))).extracting(ColdKey::key).containsExactly(KEY);
      }
      txn.commit();
      txn.unlock();
    }
  }

  private static List<ColdKey> missed(Runnable read) {
    try {
      read.run();
      return List.of();
    } catch (ColdMissException e) {
      return e.keys();
    }
  }

  /// Changes the key as a command does: loads what is missed, and begins anew.
  private static void change(SimCheckpoint node, Consumer<OwnedTxn> work) throws IOException {
    try (OwnedTxn txn = new OwnedTxn(node.recovery.keyspace(), node.log().appender())) {
      while (true) {
        txn.begin(0, node.clock.wallMs());
        txn.lock(Slot.of(KEY.array()));
        List<ColdKey> missed;
        try {
          work.accept(txn);
          return;
        } catch (ColdMissException e) {
          missed = e.keys();
        } finally {
          txn.commit();
          txn.unlock();
        }
        node.coldReader.loadNow(missed);
      }
    }
  }

  /// Lets others work just before a key is read.
  private record Overtaking(ModelStore.Hook others) implements ReadRoom {
    @Override
    public void beginKey() throws StoreException {
      try {
        others.run();
      } catch (IOException e) {
        throw new StoreException("of the others", e);
      }
    }

    @Override
    public void beginLarge() {}

    @Override
    public void endLarge() {}

    @Override
    public void take(long bytes, boolean isCollection) {}

    @Override
    public void giveBack(long bytes, boolean isCollection) {}
  }

  private static Map<Bytes, Bytes> elementRows(SimCheckpoint node) {
    return node.store.rows().entrySet().stream()
        .filter(row -> row.getKey().at(0) == StoreKey.ROW)
        .collect(Collectors.toMap(Map.Entry::getKey, row -> Bytes.of(row.getValue())));
  }

  private static ColdKey named(SimCheckpoint node) {
    return node.residence.coldKey(0, Slot.of(KEY.array()), KEY, true);
  }

  /// Puts new fields in the place of the first half.
  private static void changeHalf(SimCheckpoint node) throws IOException {
    node.change(
        "hash",
        txn -> {
          for (int i = 0; i < FIELDS / 2; i++) {
            txn.edit(CollectionType.HASH, KEY).remove(Bytes.utf8("f" + i));
            txn.edit(CollectionType.HASH, KEY).put(Bytes.utf8("g" + i), Bytes.utf8("value"));
          }
        });
  }

  private SimCheckpoint cold() throws IOException {
    return cold(SimCheckpoint.OPTIONS);
  }

  private SimCheckpoint cold(CheckpointOptions options) throws IOException {
    SimCheckpoint node = new SimCheckpoint(options);
    node.recovery.keyspace().hasOlderPeers(hasOlderPeers);
    node.change(
        "hash",
        txn -> {
          for (int i = 0; i < FIELDS; i++) {
            txn.edit(CollectionType.HASH, KEY).put(Bytes.utf8("f" + i), Bytes.utf8("value"));
          }
        });
    node.checkpoint();
    node.evictAll();
    assertThat(node.recovery.keyspace().heapBytes()).isZero();
    return node;
  }
}
