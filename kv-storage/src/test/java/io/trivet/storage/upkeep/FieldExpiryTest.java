package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.event.ChangeListener;
import io.trivet.storage.event.KeyReader;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.FieldVisitor;
import io.trivet.storage.value.HashValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Fields go when their time has come, wherever their hash is. Of a hash with 4 fields, which is
/// packed, or with 1200, the even fields expire soon and the odd ones later.
class FieldExpiryTest {

  private static final Bytes KEY = Bytes.utf8("h");
  private static final long SOON_MS = 2_000;

  @ParameterizedTest
  @ValueSource(ints = {4, 1200})
  void fieldsExpireInMemoryAndTheLastTakesTheKeyAlong(int fields) throws IOException {
    try (SimCheckpoint node = filled(fields)) {
      expire(node);
      assertThat(sizeBeforeAnyTime(node)).isEqualTo(fields);
      node.clock.advanceMs(SOON_MS);
      expire(node);
      assertThat(sizeBeforeAnyTime(node)).isEqualTo(fields / 2);
      node.clock.advanceMs(SOON_MS);
      expire(node);
      assertThat(keyspace(node).size(0)).isZero();
      TableAudit.check(keyspace(node));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 1200})
  void fieldsExpireThatOnlyTheStoreHas(int fields) throws IOException {
    try (SimCheckpoint node = filled(fields)) {
      node.change("h", txn -> txn.expireAt(KEY, txn.nowMs() + 100 * SOON_MS));
      cool(node);
      node.clock.advanceMs(SOON_MS);
      expire(node);
      assertThat(sizeBeforeAnyTime(node)).isEqualTo(fields / 2);
      cool(node);
      node.coldReader.loadNow(List.of(node.residence.coldKey(0, Slot.of(KEY.array()), KEY, false)));
      run(node, node.clock.wallMs(), txn -> txn.expireAt(KEY, KeyspaceTxn.NEVER));
      cool(node);
      node.clock.advanceMs(SOON_MS);
      expire(node);
      assertThat(keyspace(node).size(0)).isZero();
      node.checkpoint();
      assertThat(node.rows(StoreKey.EXPIRY) + node.rows(StoreKey.ROW)).isZero();
      TableAudit.check(keyspace(node));
    }
  }

  @Test
  void fieldsOnColdPagesExpire() throws IOException {
    int fields = 8_000;
    try (SimCheckpoint node = filled(fields)) {
      cool(node);
      node.clock.advanceMs(SOON_MS);
      expire(node);
      assertThat(keyspace(node).expiredFields()).isEqualTo(fields / 2);

      node.clock.advanceMs(SOON_MS);
      cool(node);
      expire(node);

      assertThat(keyspace(node).size(0)).isZero();
      TableAudit.check(keyspace(node));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commandsHideABacklogInsteadOfRemovingIt(boolean isLasting) throws IOException {
    SimCheckpoint node = filled(8_000);
    cool(node);
    node.clock.advanceMs(SOON_MS);
    node.attempt(
        KEY,
        KEY,
        txn -> {
          assertThat(txn.view(CollectionType.HASH, KEY).get(field(0))).isNull();
          HashEditor hash = txn.edit(CollectionType.HASH, KEY);
          assertThat(hash.value().size()).isEqualTo(4_000);
          assertThat(hash.put(field(0), KEY)).as("is new").isTrue();
          assertThat(hash.remove(field(2))).isFalse();
          hash.putKeepingExpiry(field(4), KEY);
          hash.expireAt(field(6), HashValue.NEVER);
          assertThat(hash.value().size()).isEqualTo(4_002);
        },
        isLasting);
    assertThat(keyspace(node).expiredFields()).isZero();
    assertThat(keyspace(node).pageReads()).isLessThan(20);

    node.commit();
    try (SimCheckpoint next = node.restart(0)) {
      keyspace(next).allowsFormat4(true);
      next.clock.advanceMs(SOON_MS);
      next.attempt(
          KEY,
          KEY,
          txn -> {
            List<Bytes> shown = new ArrayList<>();
            FieldVisitor note =
                (array, from, to, _, _, _) -> shown.add(Bytes.copyOf(array, from, to));
            txn.view(CollectionType.HASH, KEY).sample(txn.random(), 5, note);
            txn.view(CollectionType.HASH, KEY).random(txn.random(), note);
            assertThat(shown).hasSize(3).containsOnly(field(0), field(4));
          },
          isLasting);
      keyspace(next).room((_, _) -> true);
      expire(next);
      assertThat(sizeBeforeAnyTime(next)).isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theLastVisibleFieldTakesTheHashWithIt(boolean isRolledBack) throws IOException {
    SimCheckpoint node = filled(2_000);
    run(node, node.clock.wallMs(), txn -> txn.edit(CollectionType.HASH, KEY).put(KEY, KEY));
    cool(node);
    node.clock.advanceMs(2 * SOON_MS);
    node.attempt(
        KEY,
        KEY,
        txn -> {
          txn.edit(CollectionType.HASH, KEY).remove(KEY);
          assertThat(txn.exists(KEY)).isFalse();
          txn.edit(CollectionType.HASH, KEY).put(field(0), KEY);
          if (isRolledBack) {
            txn.takeBack();
          }
        },
        false);
    int size = isRolledBack ? 2_001 : 1;
    assertThat(sizeBeforeAnyTime(node)).isEqualTo(size);

    node.commit();
    try (SimCheckpoint next = node.restart(0)) {
      next.clock.setWallMs(1);
      next.attempt(KEY, KEY, txn -> txn.requireResident(KEY), false);
      assertThat(sizeBeforeAnyTime(next)).isEqualTo(size);
    }
  }

  @Test
  void aHashOfOnlyExpiredFieldsIsDeletedWithoutReadingThem() throws IOException {
    try (SimCheckpoint node = filled(8_000)) {
      cool(node);
      node.clock.advanceMs(2 * SOON_MS);
      node.attempt(KEY, KEY, txn -> assertThat(txn.view(CollectionType.HASH, KEY)).isNull(), false);

      assertThat(keyspace(node).size(0)).isZero();
      assertThat(keyspace(node).expiredFields()).isEqualTo(8_000);
      assertThat(keyspace(node).pageReads()).isLessThan(5);
    }
  }

  @Test
  void hiddenFieldsChangeTheVersionThatWatchSees() throws IOException {
    try (SimCheckpoint node = filled(8_000)) {
      List<Long> versions = new ArrayList<>();
      run(node, node.clock.wallMs(), txn -> versions.add(txn.version(KEY)));
      run(node, node.clock.wallMs() + SOON_MS, txn -> versions.add(txn.version(KEY)));

      assertThat(versions).doesNotHaveDuplicates();
    }
  }

  @Test
  void aHashWhoseOwnTimeHasPassedGoesWithoutRoomForItsFields() throws IOException {
    try (SimCheckpoint node = filled(1200)) {
      node.change("h", txn -> txn.expireAt(KEY, txn.nowMs() + SOON_MS + 1));
      cool(node);
      node.clock.advanceMs(SOON_MS + 1);
      keyspace(node).room((_, _) -> false);
      expire(node);
      assertThat(keyspace(node).size(0)).isZero();
      node.checkpoint();
      assertThat(node.rows(StoreKey.EXPIRY) + node.rows(StoreKey.ROW)).isZero();
    }
  }

  @Test
  void aHashStaysInTheStoreUntilMemoryHasRoomForIt() throws IOException {
    try (SimCheckpoint node = filled(1200)) {
      cool(node);
      node.clock.advanceMs(2 * SOON_MS);
      keyspace(node).room((_, _) -> false);
      expire(node);
      assertThat(keyspace(node).size(0)).isEqualTo(1);
      keyspace(node).room((_, _) -> true);
      expire(node);
      assertThat(keyspace(node).size(0)).isZero();
    }
  }

  /// I30, for a successor that has replayed the WAL, or has only a checkpoint.
  @ParameterizedTest
  @ValueSource(strings = {"WAL", "checkpoint", "peer version 3"})
  void aBacklogThatWasReportedAsExpiredStaysSoByAnEarlierClock(String source) throws IOException {
    SimCheckpoint node = filled(4_000);
    keyspace(node).allowsFormat4(!source.equals("peer version 3"));
    cool(node);
    long beforeMs = node.clock.wallMs();
    node.clock.advanceMs(SOON_MS);
    node.attempt(
        KEY,
        KEY,
        txn -> assertThat(txn.view(CollectionType.HASH, KEY).size()).isEqualTo(2_000),
        true);
    node.commit();
    if (source.equals("checkpoint")) {
      node.checkpoint();
      assertThat(CheckpointManifest.read(node.store).rowVersion()).isEqualTo(4);
    }
    try (SimCheckpoint next = node.restart(0)) {
      keyspace(next).allowsFormat4(true);
      keyspace(next).room((_, _) -> true);
      run(
          next,
          beforeMs,
          txn -> {
            HashEditor hash = txn.edit(CollectionType.HASH, KEY);
            assertThat(hash.value().get(field(0))).isNull();
            assertThat(hash.put(field(2), KEY)).as("is new").isTrue();
            hash.expireAt(field(2), beforeMs + 1);
            assertThat(hash.value().size()).isEqualTo(2_001);
          });
      next.clock.setWallMs(beforeMs + SOON_MS + 1);
      expire(next);
      assertThat(sizeBeforeAnyTime(next)).isEqualTo(2_000);
      run(
          next,
          beforeMs,
          txn ->
              assertThat(txn.view(CollectionType.HASH, KEY).firstExpiryMs())
                  .isEqualTo(beforeMs + 2 * SOON_MS));
      TableAudit.check(keyspace(next));
    }
  }

  /// As in a recovery, which assumes older peers until its store has pages.
  @Test
  void aCheckpointKeepsAWatermarkBeforeThePeerVersionIsKnown() throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    keyspace(node).allowsFormat4(true);
    keyspace(node).room((_, _) -> true);
    long beforeMs = node.clock.wallMs();
    node.change(
        "h",
        txn -> {
          HashEditor hash = txn.edit(CollectionType.HASH, KEY);
          hash.put(KEY, KEY);
          for (int i = 0; i < 2_000; i++) {
            hash.put(field(i), KEY);
            hash.expireAt(field(i), beforeMs + SOON_MS);
          }
        });
    Consumer<OwnedTxn> seesOneField =
        txn -> assertThat(txn.view(CollectionType.HASH, KEY).size()).isOne();
    run(node, beforeMs + SOON_MS, seesOneField);
    keyspace(node).hasOlderPeers(true);
    node.commit();
    node.checkpoint();

    try (SimCheckpoint next = node.restart(0)) {
      next.attempt(KEY, KEY, seesOneField::accept, true);
    }
  }

  /// A long script reads the hash itself, after its first look at the key.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLastingTransactionSeesNoDueFieldOfAHashThatItReadsLate(boolean isReadOnly)
      throws IOException {
    try (SimCheckpoint node = filled(1200);
        OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      cool(node);
      node.clock.advanceMs(SOON_MS);
      txn.begin(0, node.clock.wallMs());
      if (isReadOnly) {
        txn.readOnly();
      }
      txn.lasting();
      txn.keepUndo();
      txn.lock(Slot.of(KEY.array()));
      try {
        assertThat(txn.exists(KEY)).isTrue();
        HashValue hash = txn.view(CollectionType.HASH, KEY);
        assertThat(hash.get(field(0))).isNull();
        assertThat(hash.size()).isEqualTo(600);
      } finally {
        txn.commit();
        txn.unlock();
      }
      assertThat(sizeBeforeAnyTime(node)).isEqualTo(isReadOnly ? 1200 : 600);
      TableAudit.check(keyspace(node));
    }
  }

  /// Else a client that tracks with NOLOOP would keep them for ever.
  @Test
  void fieldsThatExpireAreNoChangeOfTheReaderWhoMeetsThem() throws IOException {
    try (SimCheckpoint node = filled(4)) {
      List<KeyReader> authors = new ArrayList<>();
      keyspace(node)
          .changeListener(
              new ChangeListener() {
                @Override
                public void changed(List<Bytes> keys, KeyReader author, long sequence) {
                  authors.add(author);
                }

                @Override
                public void flushed(long sequence) {}
              });
      node.clock.advanceMs(SOON_MS);
      run(
          node,
          node.clock.wallMs(),
          txn -> {
            txn.readFor(_ -> {}, true);
            txn.requireKnown(KEY);
          });
      assertThat(authors).singleElement().isNull();
    }
  }

  /// As on a standby (I30).
  @ParameterizedTest
  @ValueSource(ints = {4, 1200})
  void whoMayNotWriteSeesNoDueFieldAndRemovesNone(int fields) throws IOException {
    try (SimCheckpoint node = filled(fields)) {
      long end = node.log().appendedSequence();
      node.clock.advanceMs(SOON_MS);
      run(
          node,
          node.clock.wallMs(),
          txn -> {
            txn.readOnly();
            HashValue hash = txn.view(CollectionType.HASH, KEY);
            assertThat(hash.size()).isEqualTo(fields / 2);
            assertThat(hash.get(field(0))).isNull();
            assertThat(hash.has(field(1))).isTrue();
            List<Integer> shown = new ArrayList<>();
            FieldVisitor note =
                (array, from, to, _, _, _) ->
                    shown.add(Integer.valueOf(Bytes.copyOf(array, from, to).toString()));
            hash.forEach(note);
            hash.scan(0, fields, note);
            hash.sample(txn.random(), fields / 2, note);
            for (int i = 0; i < fields / 2; i++) {
              hash.random(txn.random(), note);
            }
            assertThat(shown).hasSize(2 * fields).allMatch(number -> number % 2 == 1);
          });
      node.clock.advanceMs(SOON_MS);
      run(
          node,
          node.clock.wallMs(),
          txn -> {
            txn.readOnly();
            assertThat(txn.exists(KEY)).isFalse();
          });
      assertThat(node.log().appendedSequence()).isEqualTo(end);
      assertThat(sizeBeforeAnyTime(node)).isEqualTo(fields);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 1200})
  void anUndoBringsFieldsBackWithTheirTimes(int fields) throws IOException {
    try (SimCheckpoint node = filled(fields)) {
      node.clock.advanceMs(2 * SOON_MS);
      run(
          node,
          node.clock.wallMs(),
          txn -> {
            txn.keepUndo();
            assertThat(txn.exists(KEY)).isFalse();
            txn.breakOff(new FrameTooLargeException(1, 1));
          });
      run(
          node,
          1,
          txn -> {
            HashValue hash = txn.view(CollectionType.HASH, KEY);
            for (int i = 0; i < fields; i++) {
              assertThat(hash.expiresAtMs(field(i)))
                  .isEqualTo(node.clock.wallMs() - (1 - i % 2) * SOON_MS);
            }
          });
      TableAudit.check(keyspace(node));
      expire(node);
      assertThat(keyspace(node).size(0)).isZero();
    }
  }

  /// The rows are stored before the first field gets a time, which changes their form.
  private static SimCheckpoint filled(int fields) throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    keyspace(node).allowsFormat4(true);
    keyspace(node).room((_, _) -> true);
    node.change(
        "h",
        txn -> {
          HashEditor hash = txn.edit(CollectionType.HASH, KEY);
          for (int i = 0; i < fields; i++) {
            hash.put(field(i), KEY);
          }
        });
    node.checkpoint();
    node.change(
        "h",
        txn -> {
          HashEditor hash = txn.edit(CollectionType.HASH, KEY);
          for (int i = 0; i < fields; i++) {
            hash.expireAt(field(i), txn.nowMs() + (1 + i % 2) * SOON_MS);
          }
        });
    return node;
  }

  private static void cool(SimCheckpoint node) throws IOException {
    node.checkpoint();
    node.evictAll();
    assertThat(node.rows(StoreKey.EXPIRY)).isEqualTo(1);
  }

  private static void expire(SimCheckpoint node) throws IOException {
    try (OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      ExpiryCycle cycle =
          new ExpiryCycle(keyspace(node), txn, node.log(), node.store, node.coldReader);
      cycle.stepInMemory(node.clock.wallMs());
      cycle.stepInStore(node.clock.wallMs());
    }
  }

  /// The fields that the hash in memory really has, due or not.
  private static int sizeBeforeAnyTime(SimCheckpoint node) {
    int[] size = new int[1];
    run(node, 1, txn -> size[0] = txn.view(CollectionType.HASH, KEY).size());
    return size[0];
  }

  /// A transaction that has not met the key before `work` does.
  private static void run(SimCheckpoint node, long nowMs, Consumer<OwnedTxn> work) {
    try (OwnedTxn txn = new OwnedTxn(keyspace(node), node.log().appender())) {
      txn.begin(0, nowMs);
      txn.lasting();
      txn.lock(Slot.of(KEY.array()));
      try {
        work.accept(txn);
      } finally {
        txn.commit();
        txn.unlock();
      }
    }
  }

  private static Bytes field(int number) {
    return Bytes.utf8(Integer.toString(number));
  }

  private static Keyspace keyspace(SimCheckpoint node) {
    return node.recovery.keyspace();
  }
}
