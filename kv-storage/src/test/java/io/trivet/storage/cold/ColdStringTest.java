package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.txn.ChunkReader;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A large string stays on disk for commands that need only its metadata or a few of its bytes.
class ColdStringTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final int CHUNK = 16 << 10;
  private static final int LENGTH = 40 * CHUNK + 100;
  private static final Bytes VALUE = randomValue();

  @Test
  void metadataIsReadAndChangedWithoutTheContent() throws IOException {
    try (SimCheckpoint node = withColdString()) {
      long expiresAtMs = node.clock.wallMs() + 100_000;
      run(node, txn -> assertThat(txn.stringLength(KEY)).isEqualTo(LENGTH));
      run(node, txn -> assertThat(txn.memoryBytes(KEY)).isGreaterThan(LENGTH));
      run(node, txn -> txn.expireAt(KEY, expiresAtMs));
      node.checkpoint();
      assertThat(usedBytes(node)).isLessThan(CHUNK);

      node.evictAll();
      assertHolds(node, expiresAtMs);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRangeLoadsItsChunksUntilTheWholeStringIsCheaper(boolean isLasting) throws IOException {
    try (SimCheckpoint node = withColdString()) {
      for (int from : new int[] {0, 7 * CHUNK - 5, LENGTH - 10}) {
        node.attempt(KEY, KEY, txn -> assertRange(txn, from), isLasting);
      }
      assertThat(usedBytes(node)).isLessThan(4 * CHUNK);

      node.attempt(
          KEY,
          KEY,
          txn -> IntStream.range(10, 25).forEach(chunk -> assertRange(txn, chunk * CHUNK)),
          isLasting);
      assertThat(usedBytes(node)).isGreaterThan(LENGTH);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void loadingKeepsAnExpiryThatTheStoreDoesNotHaveYet(boolean isLasting) throws IOException {
    try (SimCheckpoint node = withColdString()) {
      long expiresAtMs = node.clock.wallMs() + 100_000;
      run(node, txn -> txn.expireAt(KEY, expiresAtMs + 1));
      node.checkpoint();
      run(node, txn -> txn.expireAt(KEY, expiresAtMs));
      node.attempt(
          KEY,
          KEY,
          txn -> {
            assertRange(txn, CHUNK);
            txn.putRange(KEY, 0, VALUE.slice(0, 1));
          },
          isLasting);
      node.checkpoint();
      node.evictAll();

      assertHolds(node, expiresAtMs);
      assertThat(node.rows(StoreKey.EXPIRY)).isOne();
    }
  }

  @Test
  void aChunkReaderLoadsTheContentOnlyToReadIt() throws IOException {
    try (SimCheckpoint node = withColdString()) {
      run(node, txn -> assertThat(new ChunkReader(txn, KEY).bytes()).isEqualTo(LENGTH));
      assertThat(usedBytes(node)).isLessThan(CHUNK);

      run(
          node,
          txn -> {
            ChunkReader reader = new ChunkReader(txn, KEY);
            assertThat(reader.read(0, reader.cellCount(), LENGTH).string()).isEqualTo(VALUE);
          });
    }
  }

  @Test
  void aDeletionAndAnOverwriteAreRolledBackWithoutTheContent() throws IOException {
    try (SimCheckpoint node = withColdString()) {
      run(
          node,
          txn -> {
            txn.remove(KEY);
            txn.putString(KEY, KEY);
            assertThat(txn.string(KEY)).isEqualTo(KEY);
            txn.takeBack();
          });

      assertThat(usedBytes(node)).isLessThan(CHUNK);
      assertHolds(node, KeyspaceTxn.NEVER);
    }
  }

  @Test
  void neitherADeletionNorItsReplayReadsAChunk() throws IOException {
    SimCheckpoint first = withColdString();
    dropChunks(first);
    run(first, txn -> txn.remove(KEY));
    first.commit();
    try (SimCheckpoint next = first.restart(0)) {
      assertThat(next.get("key")).isNull();
    }
  }

  @Test
  void aMissingChunkIsReportedAsCorruption() throws IOException {
    try (SimCheckpoint node = withColdString()) {
      dropChunks(node);
      assertThatThrownBy(() -> run(node, txn -> txn.stringByte(KEY, CHUNK)))
          .isInstanceOf(CorruptStoreException.class);
    }
  }

  @Test
  void olderPeersGetNoRowThatNamesOlderChunks() throws IOException {
    try (SimCheckpoint node = withColdString()) {
      node.recovery.keyspace().hasOlderPeers(true);
      run(node, txn -> txn.expireAt(KEY, node.clock.wallMs() + 100_000));
      node.checkpoint();

      assertThat(node.checkpointer.manifest().isExtended()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recoveryChangesAnExpiryWithoutTheContent(boolean hasOlderPeers) throws IOException {
    SimCheckpoint first = withColdString();
    long expiresAtMs = first.clock.wallMs() + 100_000;
    run(first, txn -> txn.expireAt(KEY, expiresAtMs));
    first.commit();

    SimCheckpoint second = first.restart(0);
    assertThat(usedBytes(second)).isLessThan(CHUNK);
    second.recovery.keyspace().hasOlderPeers(hasOlderPeers);
    second.checkpoint();
    assertThat(second.checkpointer.manifest().isExtended()).isEqualTo(!hasOlderPeers);

    try (SimCheckpoint third = second.restart(0)) {
      assertHolds(third, expiresAtMs);
    }
  }

  @Test
  void aReplayReadsNoValueThatItsFrameHasReplaced() throws IOException {
    SimCheckpoint first = withColdString();
    dropChunks(first);
    run(
        first,
        txn -> {
          txn.remove(KEY);
          txn.putRange(KEY, 0, KEY);
        });
    first.commit();

    try (SimCheckpoint next = first.restart(0)) {
      assertThat(next.get("key")).isEqualTo("key");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stringsThatAnOlderStandbyWouldLoadTogetherMustFitInMemory(boolean allowsFormat4)
      throws IOException {
    try (SimCheckpoint node = withColdString()) {
      Bytes other = Bytes.utf8("{key}2");
      run(node, txn -> txn.putString(other, VALUE));
      node.checkpoint();
      node.evictAll();
      node.recovery.keyspace().allowsFormat4(allowsFormat4);

      run(
          node,
          txn -> {
            txn.requireMetadata(KEY);
            txn.requireMetadata(other);
          });

      assertThat(usedBytes(node) / LENGTH).isEqualTo(allowsFormat4 ? 0 : 1);
    }
  }

  private static Bytes randomValue() {
    byte[] value = new byte[LENGTH];
    new SplittableRandom(1).nextBytes(value);
    return Bytes.of(value);
  }

  private static SimCheckpoint withColdString() throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    run(node, txn -> txn.putString(KEY, VALUE));
    node.checkpoint();
    node.evictAll();
    return node;
  }

  private static void dropChunks(SimCheckpoint node) throws IOException {
    StoreBatch batch = new StoreBatch();
    batch.deleteRange(new byte[] {StoreKey.PIECE}, new byte[] {StoreKey.PIECE + 1});
    node.store.write(batch);
    node.store.flush();
  }

  private static void run(SimCheckpoint node, Consumer<OwnedTxn> work) throws IOException {
    node.attempt(KEY, KEY, work, false);
  }

  private static long usedBytes(SimCheckpoint node) {
    return node.recovery.keyspace().nativeBytes();
  }

  private static void assertRange(OwnedTxn txn, int from) {
    assertThat(txn.stringRange(KEY, from, from + 10)).isEqualTo(VALUE.slice(from, from + 10));
    assertThat(txn.stringByte(KEY, from)).isEqualTo(VALUE.array()[from]);
  }

  private static void assertHolds(SimCheckpoint node, long expiresAtMs) throws IOException {
    run(node, txn -> assertThat(txn.string(KEY)).isEqualTo(VALUE));
    run(node, txn -> assertThat(txn.expiresAtMs(KEY)).isEqualTo(expiresAtMs));
  }
}
