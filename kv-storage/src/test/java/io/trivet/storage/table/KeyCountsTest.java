package io.trivet.storage.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.TtlSample;
import io.trivet.storage.txn.KeyspaceScan;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.ScanLimitException;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Counts and scans that leave most slots alone. A brief scan fails at a slot that a lasting
/// transaction holds, which shows the locks that it takes.
class KeyCountsTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final int SLOT_A = Slot.of(A.array());
  private static final int SLOT_B = Slot.of(B.array());

  private final SimCheckpoint node;
  private final Keyspace keyspace;
  private final OwnedTxn reader;
  private final OwnedTxn writer;

  KeyCountsTest() throws IOException {
    node = new SimCheckpoint();
    keyspace = node.recovery.keyspace();
    reader = new OwnedTxn(keyspace, node.log().appender());
    writer = new OwnedTxn(keyspace, node.log().appender());
  }

  @AfterEach
  void close() {
    reader.close();
    writer.close();
    node.close();
  }

  @Test
  void theSizeTakesOneLockAndCountsOnlyTransactionsThatHaveEnded() throws IOException {
    node.set("a", "1");
    holdAllBut(Set.of(0));
    writer.putString(B, B);
    assertThat(brief().size()).isEqualTo(1);
    long sequence = writer.commit();
    assertThat(brief().size()).isEqualTo(2);
    assertThat(reader.observedSequence()).isEqualTo(sequence);
    writer.unlock();
  }

  @Test
  void aTransactionThatHoldsAllSlotsCountsAndFindsItsOwnKeys() {
    writer.begin(0, 0);
    writer.lockAll();
    writer.keepUndo();
    writer.putString(A, A);
    assertThat(writer.scan().size()).isEqualTo(1);
    assertThat(keys(writer.scan())).containsExactly(A);
    assertThat(writer.scan().randomKey()).isEqualTo(A);
    writer.takeBack();
    writer.commit();
    writer.unlock();
    assertThat(brief().size()).isZero();
    assertThat(keyspace.databases().space(0).counts().nextMarked(0, Slot.COUNT))
        .isEqualTo(Slot.COUNT);
  }

  @Test
  void theSizeNeverShowsHalfATransaction() throws Exception {
    node.set("a", "1");
    FutureTask<Boolean> renames =
        new FutureTask<>(() -> {
          for (int i = 0; i < 1_000; i++) {
            write(txn -> txn.move(A, 0, B));
            write(txn -> txn.move(B, 0, A));
            node.commit();
          }
          return true;
        });
    new Thread(renames).start();
    boolean isAlwaysOne = true;
    while (!renames.isDone()) {
      isAlwaysOne &= brief().size() == 1;
    }
    assertThat(renames.get()).isTrue();
    assertThat(isAlwaysOne).isTrue();
  }

  @Test
  void aMoveChangesTheSizesOfBothDatabases() throws IOException {
    node.set("a", "1");
    write(txn -> txn.move(A, 1, A));
    assertThat(brief().size()).isZero();
    reader.useDatabase(1);
    assertThat(reader.scan().size()).isEqualTo(1);
  }

  @Test
  void slotsThatWereEmptiedOrBelongToAnotherDatabaseAreSkipped() throws IOException {
    for (int i = 0; i < 200; i++) {
      Bytes key = Bytes.utf8("gone" + i);
      node.set("gone" + i, "1");
      node.change(1, "gone" + i, txn -> txn.putString(key, key));
      node.remove("gone" + i);
    }
    holdAllBut(Set.of(0, 1));
    assertThat(brief().randomKey()).isNull();
    assertThat(keys(brief())).isEmpty();
    writer.unlock();

    node.set("a", "1");
    holdAllBut(Set.of(0, 1, SLOT_A, SLOT_A + 1));
    assertThat(brief().randomKey()).isEqualTo(A);
    assertThat(keys(brief())).containsExactly(A);
    writer.unlock();

    holdAllBut(Set.of(0, 1));
    assertThatThrownBy(() -> keys(brief())).isInstanceOf(ScanLimitException.class);
    writer.unlock();
  }

  @Test
  void aSlotIsChosenByItsShareOfTheKeys() throws IOException {
    node.set("b", "1");
    for (int i = 0; i < 9; i++) {
      node.set("{a}" + i, "1");
    }
    SplittableRandom random = new SplittableRandom(1);
    long lone = IntStream.range(0, 1_000).filter(_ -> B.equals(brief().randomKey(random))).count();
    assertThat(lone).isBetween(60L, 140L);
  }

  @Test
  void oneKeyOfALargeSlotIsFoundWithoutVisitingTheOthers() throws IOException {
    for (int i = 0; i < 1_500; i++) {
      node.set("{a}" + i, "1");
    }
    assertThatThrownBy(() -> brief().scanOnly(SLOT_A, 0, Long.MAX_VALUE, (_, _, _) -> {}))
        .isInstanceOf(ScanLimitException.class);
    assertThat(found(true)).isEqualTo(1_500);

    node.checkpoint();
    node.evictAll();
    assertThatThrownBy(() -> brief().randomKey()).isInstanceOf(ScanLimitException.class);
    node.remove("{a}7");
    node.set("{a}1500", "1");
    node.set("{a}1501", "1");
    assertThat(found(false)).isEqualTo(1_501);
  }

  @Test
  void aCostlyEstimateOfTheTimeToLiveIsReusedForASecond() throws IOException {
    long nowMs = node.clock.wallMs();
    for (int i = 0; i < 100; i++) {
      Bytes key = Bytes.utf8("k" + i);
      node.change("k" + i, txn -> txn.putString(key, key, nowMs + 60_000));
    }
    assertThat(TtlSample.averageMs(keyspace, 0, nowMs)).isEqualTo(60_000);
    assertThat(TtlSample.averageMs(keyspace, 0, nowMs + 999)).isEqualTo(60_000);
    assertThat(TtlSample.averageMs(keyspace, 0, nowMs + 1_000)).isEqualTo(59_000);
  }

  @Test
  void aStepOfAScanEndsAfterAThousandExpiredKeys() throws IOException {
    long dueMs = node.clock.wallMs() + 1;
    for (int i = 0; i < 1_500; i++) {
      Bytes key = Bytes.utf8("k" + i);
      node.change("k" + i, txn -> txn.putString(key, key, dueMs));
    }
    node.set("a", "1");
    reader.begin(0, dueMs);
    List<Bytes> shown = new ArrayList<>();
    long cursor = reader.scan().scan(0, 10, (key, _, _) -> shown.add(key));
    assertThat(cursor).isNotZero();
    assertThat(reader.scan().scan(cursor, 10, (key, _, _) -> shown.add(key))).isZero();
    assertThat(shown).containsExactly(A);
  }

  private int found(boolean isBrief) {
    List<Bytes> found = new ArrayList<>();
    for (int i = 0; i < 1_600; i++) {
      KeyspaceScan scan = isBrief ? brief() : reader.scan();
      scan.find(Bytes.utf8("{a}" + i), (key, _, _) -> found.add(key));
    }
    assertThat(found).doesNotHaveDuplicates();
    return found.size();
  }

  private KeyspaceScan brief() {
    reader.begin(0, node.clock.wallMs());
    return reader.scan().brief();
  }

  private static List<Bytes> keys(KeyspaceScan scan) {
    List<Bytes> keys = new ArrayList<>();
    scan.scan(0, Long.MAX_VALUE, (key, _, _) -> keys.add(key));
    return keys;
  }

  private void holdAllBut(Set<Integer> free) {
    writer.begin(0, node.clock.wallMs());
    writer.lasting();
    IntStream.range(0, Slot.COUNT).filter(slot -> !free.contains(slot)).forEach(writer::tryLock);
  }

  private void write(Consumer<OwnedTxn> work) {
    writer.begin(0, node.clock.wallMs());
    writer.lock(new int[] {SLOT_A, SLOT_B}, 2);
    work.accept(writer);
    writer.commit();
    writer.unlock();
  }
}
