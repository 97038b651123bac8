package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.replay.FrameApplier;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A transaction on the metadata of many keys leaves their values on disk.
final class ColdRowTest {
  private static final int VALUE_BYTES = 6_000;
  private static final List<Bytes> KEYS =
      IntStream.range(0, 2_000).mapToObj(i -> Bytes.utf8("{a}" + i)).toList();
  private static final Bytes VALUE = Bytes.utf8("v".repeat(VALUE_BYTES));
  private static final Bytes STRING = KEYS.get(1_998);
  private static final Bytes HASH = KEYS.get(1_999);

  private SimCheckpoint node;

  ColdRowTest() throws IOException {
    node = withColdRows();
  }

  private static SimCheckpoint withColdRows() throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    node.recovery.keyspace().allowsFormat4(true);
    for (int i = 0; i < KEYS.size(); i += 2) {
      Bytes string = KEYS.get(i);
      Bytes hash = KEYS.get(i + 1);
      run(
          node,
          txn -> {
            txn.putString(string, VALUE);
            txn.edit(CollectionType.HASH, hash).put(hash, VALUE);
          });
    }
    node.checkpoint();
    node.evictAll();
    run(node, txn -> ColdPages.gather(KEYS.size(), i -> txn.requireMetadata(KEYS.get(i))));
    return node;
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void keysAreDeletedWithoutTheirValues() throws IOException {
    assertThat(node.recovery.keyspace().nativeBytes()).isLessThan(KEYS.size() * VALUE_BYTES / 4);
    assertThat(run(txn -> KEYS.forEach(key -> assertThat(txn.remove(key)).isTrue()))).isZero();
    node.commit();
    node = node.restart(0);
    assertThat(node.recovery.keyspace().size(0)).isZero();
  }

  @Test
  void valuesSurviveARollbackAndAChangeOfTheirExpiry() throws IOException {
    long expiresAtMs = node.clock.wallMs() + 100_000;
    run(txn -> {
      txn.remove(STRING);
      txn.putString(HASH, HASH);
      txn.takeBack();
    });
    assertThat(run(txn -> assertThat(txn.stringLength(STRING)).isEqualTo(VALUE_BYTES))).isZero();
    assertThat(run(txn -> List.of(STRING, HASH).forEach(key -> txn.expireAt(key, expiresAtMs))))
        .isEqualTo(2);
    node.checkpoint();
    node.evictAll();
    run(txn -> {
      assertThat(txn.string(STRING)).isEqualTo(VALUE);
      assertThat(txn.view(CollectionType.HASH, HASH).get(HASH)).isEqualTo(VALUE);
      assertThat(txn.expiresAtMs(HASH)).isEqualTo(expiresAtMs);
    });
  }

  @Test
  void aStandbyReadsNoValueThatItsFrameHasReplaced() throws IOException {
    long expiresAtMs = node.clock.wallMs() + 100_000;
    try (SimCheckpoint standby = withColdRows();
        FrameApplier applier = new FrameApplier(standby.recovery.keyspace());
        LogReader reader = node.log().reader(node.log().appendedSequence(), 1 << 16)) {
      run(txn -> {
        txn.putString(STRING, STRING);
        txn.remove(HASH);
        txn.expireAt(STRING, expiresAtMs);
        txn.edit(CollectionType.HASH, HASH).put(STRING, STRING);
      });
      node.commit();
      int bytes = reader.read(Long.MAX_VALUE) - FrameDescriptor.HEADER_BYTES;

      applier.apply(node.committed(), 0, reader.address() + FrameDescriptor.HEADER_BYTES, bytes);

      standby.attempt(
          HASH,
          HASH,
          txn -> {
            assertThat(txn.string(STRING)).isEqualTo(STRING);
            assertThat(txn.expiresAtMs(STRING)).isEqualTo(expiresAtMs);
            assertThat(txn.view(CollectionType.HASH, HASH).size()).isOne();
          },
          false);
    }
  }

  /// Returns the number of misses.
  private int run(Consumer<OwnedTxn> work) throws IOException {
    return run(node, work);
  }

  private static int run(SimCheckpoint node, Consumer<OwnedTxn> work) throws IOException {
    return node.attempt(HASH, HASH, work, false);
  }
}
