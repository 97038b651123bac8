package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Walks and counts while another transaction changes keys.
class ScanBesideChangesTest {

  private static final Bytes KEY = Bytes.utf8("k");
  private static final int SLOT = Slot.of(KEY.array());

  private final SimCheckpoint node;
  private final OwnedTxn reader;
  private long changedSequence;

  ScanBesideChangesTest() throws IOException {
    node = new SimCheckpoint();
    node.change("k", txn -> txn.putString(KEY, KEY));
    reader = new OwnedTxn(node.recovery.keyspace(), node.log().appender());
  }

  @AfterEach
  void close() {
    reader.close();
    node.close();
  }

  @Test
  void aKeyThatATransactionDeletesAndMakesAgainIsAlwaysThere() throws Exception {
    assertThat(duringDeletion(true, ScanBesideChangesTest::keys)).isEqualTo(List.of(KEY));
    assertThat(duringDeletion(true, scan -> scan.size(SLOT))).isEqualTo(1L);
    assertThat(duringDeletion(true, KeyspaceScan::size)).isEqualTo(1L);
  }

  @Test
  void aWalkDependsOnADeletionThatCameAfterItBegan() throws Exception {
    assertThat(duringDeletion(false, ScanBesideChangesTest::keys)).isEqualTo(List.of());
    assertThat(reader.observedSequence()).isEqualTo(changedSequence);
  }

  private static List<Bytes> keys(KeyspaceScan scan) {
    List<Bytes> keys = new ArrayList<>();
    scan.scan(0, Long.MAX_VALUE, (key, _, _) -> keys.add(key));
    return keys;
  }

  /// The transaction that has deleted the key goes on when the read has ended, or waits for a slot.
  private Object duringDeletion(boolean isMadeAgain, Function<KeyspaceScan, Object> read)
      throws Exception {
    FutureTask<Object> result =
        new FutureTask<>(() -> {
          reader.begin(0, 0);
          try {
            return read.apply(reader.scan());
          } finally {
            reader.unlock();
          }
        });
    Thread thread = new Thread(result);
    changedSequence =
        node.change(
            "k",
            txn -> {
              txn.remove(KEY);
              thread.start();
              while (!result.isDone() && thread.getState() != Thread.State.TIMED_WAITING) {
                Thread.onSpinWait();
              }
              if (isMadeAgain) {
                txn.putString(KEY, KEY);
              }
            });
    return result.get();
  }
}
