package io.trivet.storage.txn;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.cold.BlockResidence;
import io.trivet.storage.digest.Verification;
import io.trivet.storage.digest.VerificationStep;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// RENAME, MOVE and COPY of a collection by reference (ADR 0077).
final class CollectionTransferTest {

  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final Bytes SPARE = Bytes.utf8("{a}spare");
  private static final int ELEMENTS = 100;

  private final KeyspaceModel model = new KeyspaceModel(2);
  private SimCheckpoint node = start();

  CollectionTransferTest() throws IOException {}

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCollectionThatFitsNoMemoryIsTransferredWithoutReadingIt(boolean isMove) throws IOException {
    keyspace().room((bytes, _) -> bytes <= 0);
    long logBytes = node.log().appendedSequence();

    attempt(txn -> transfer(txn, isMove));

    assertThat(keyspace().pageReads()).isZero();
    assertThat(node.log().appendedSequence() - logBytes).isLessThan(100);
    model.put(0, B, elements("a"), 0);
    if (isMove) {
      model.remove(0, A);
    }
    node.commit();
    restart(0);
    assertThat(keyspace().pageReads()).as("pages that the replay has read").isZero();
    compare();
    node.checkpoint();
    restart(0);
    compare();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLaterCommandOfTheTransactionGetsItsColdPages(boolean isMove) throws IOException {
    attempt(txn -> {
      transfer(txn, isMove);
      txn.edit(CollectionType.LIST, B).set(ELEMENTS / 2, B);
    });

    List<Bytes> changed = new ArrayList<>(elements("a"));
    changed.set(ELEMENTS / 2, B);
    model.put(0, B, changed, 0);
    if (isMove) {
      model.remove(0, A);
    }
    node.commit();
    restart(0);
    compare();
  }

  @Test
  void aSwapSurvivesACrashAfterAnyWriteOfItsCheckpoint() throws IOException {
    swap();
    int[] writes = {0};
    node.store.beforeWrite(() -> writes[0]++);
    node.checkpoint();
    assertThat(writes[0]).isGreaterThan(8);
    for (int write = 0; write < writes[0]; write++) {
      node.close();
      node = start();
      swap();
      int[] left = {write};
      node.store.beforeWrite(() -> {
        if (left[0]-- == 0) {
          throw new IOException("the process ends");
        }
      });
      assertThatThrownBy(node::checkpoint).isInstanceOf(IOException.class);
      node.checkpointer.giveUp();
      restart(node.store.pending());
      compare();
    }
  }

  @Test
  void pagesAndDigestsAreReadWhileTheCheckpointMovesTheRows() throws IOException {
    swap();
    int[] writes = {0};
    node.store.beforeWrite(() -> {
      writes[0]++;
      digest();
      compare();
      node.evictAll();
    });

    node.checkpoint();

    assertThat(writes[0]).isGreaterThan(8);
  }

  @Test
  void aReadThatBeganBeforeTheRowsMovedIsDiscarded() throws IOException {
    swap();
    OwnedTxn txn = node.txn();
    txn.begin(0, 0);
    txn.lock(Slot.of(A.array()));
    ColdKey missed =
        catchThrowableOfType(
                ColdMissException.class, () -> txn.view(CollectionType.LIST, A).get(ELEMENTS / 2))
            .keys()
            .getFirst();
    txn.commit();
    txn.unlock();
    BlockResidence blocks = node.residence.blocks();
    BlockResidence.Lacks lacks = blocks.lacks(missed);

    node.checkpoint();
    List<byte[]> rows =
        lacks.blocks().stream().map(lack -> lacks.address().row(lack.block().row())).toList();
    blocks.install(missed, lacks.location(), lacks.blocks(), node.store.getAll(rows));

    assertThat(blocks.lacks(missed).blocks()).isNotEmpty().isEqualTo(lacks.blocks());
    compare();
  }

  /// The rows of the stream that the checkpoint has taken so far belong to no stored entry.
  @Test
  void aTransferOntoAStreamInTheMiddleOfItsCheckpointSurvivesACrash() throws IOException {
    for (int writesAfter = 0; ; writesAfter++) {
      node.close();
      node = start();
      attempt(txn -> txn.remove(B));
      append(1, 40);
      node.checkpoint();
      append(41, 400);
      node.commit();
      int[] left = {writesAfter + 2};
      int transferAt = writesAfter;
      node.store.beforeWrite(() -> {
        if (--left[0] == transferAt) {
          assertThat(node.rows(StoreKey.SPILLED)).as("parts of the stream").isOne();
          attempt(txn -> transfer(txn, true));
          node.commit();
        } else if (left[0] < 0) {
          throw new IOException("the process ends");
        }
      });
      Throwable crash = catchThrowable(node::checkpoint);
      assertThat(crash == null || crash instanceof IOException).as("%s", crash).isTrue();
      node.store.beforeWrite(() -> {});
      node.checkpointer.giveUp();
      model.put(0, B, elements("a"), 0);
      model.remove(0, A);
      restart(node.store.pending());
      compare();
      if (crash == null) {
        assertThat(writesAfter).isGreaterThan(4);
        return;
      }
    }
  }

  private void append(int first, int last) throws IOException {
    attempt(txn -> {
      for (int i = first; i <= last; i++) {
        StreamEntry entry = new StreamEntry(new StreamId(i, 0), List.of(A, B));
        txn.edit(CollectionType.STREAM, B).apply(new StreamChange.Append(entry, i % 4 == 1, i));
      }
    });
  }

  @Test
  void aCorruptPageStaysTheOnlyUnreadableOneAfterItsCollectionHasMoved() throws IOException {
    Bytes element = elements("a").get(ELEMENTS / 2);
    node.store
        .rows()
        .forEach((row, value) -> {
          if (new String(value, ISO_8859_1).contains(element.toString())) {
            node.store.corrupt(row);
          }
        });
    attempt(txn -> transfer(txn, true));

    node.checkpoint();

    restart(0);
    List<Integer> unreadable = new ArrayList<>();
    for (int i = 0; i < ELEMENTS; i++) {
      int index = i;
      try {
        attempt(txn ->
            assertThat(txn.view(CollectionType.LIST, B).get(index))
                .isEqualTo(Bytes.utf8("a:element" + index)));
      } catch (CorruptStoreException _) {
        unreadable.add(i);
      }
    }
    assertThat(unreadable).contains(ELEMENTS / 2).hasSizeLessThan(4);
  }

  @Test
  void aCollectionOutlivesTheFlushOfTheDatabaseThatItWasMovedFrom() throws IOException {
    attempt(txn -> txn.move(A, 1, A));
    attempt(txn -> txn.putString(A, A));
    node.flush(0);
    model.flush(0);
    model.put(1, A, elements("a"), 0);

    node.checkpoint();

    restart(0);
    compare();
  }

  @Test
  void aTransferThatIsRolledBackLeavesNothingForTheCheckpoint() throws IOException {
    attempt(txn -> {
      transfer(txn, true);
      txn.takeBack();
    });

    assertThat(keyspace().transfers().hasPending()).isFalse();
    compare();
  }

  @Test
  void theCopiesOfOneTransactionNeedRoomTogether() throws IOException {
    attempt(txn -> txn.requireResident(List.of(A, B)));
    long usedBytes = keyspace().heapBytes();
    keyspace().spareHeapBytes(0);
    keyspace().room((bytes, _) -> keyspace().heapBytes() + bytes <= usedBytes + 20_000);

    attempt(txn -> {
      assertThatThrownBy(() -> IntStream.range(0, 40).forEach(_ -> txn.copy(A, 0, B)))
          .isInstanceOf(NoRoomException.class);
      txn.takeBack();
    });

    assertThat(keyspace().heapBytes()).isEqualTo(usedBytes);
  }

  @Test
  void aChainOfRenamesNeedsDiskSpaceForOneCopy() throws IOException {
    long[] bytes = new long[1];
    attempt(txn -> bytes[0] = txn.view(CollectionType.LIST, A).contentBytes());
    node.checkpointer.spareDiskBytes(3 * bytes[0]);

    attempt(txn -> txn.move(A, 0, B));
    attempt(txn -> txn.move(B, 0, SPARE));

    assertThatThrownBy(() -> attempt(txn -> txn.copy(SPARE, 0, A)))
        .isInstanceOfSatisfying(NoRoomException.class, e -> assertThat(e.isDiskShort()).isTrue());
  }

  @Test
  void aTransferWithoutDiskSpaceIsRefusedBeforeAnyChange() throws IOException {
    node.checkpointer.spareDiskBytes(ELEMENTS);

    assertThatThrownBy(() -> attempt(txn -> transfer(txn, true)))
        .isInstanceOfSatisfying(NoRoomException.class, e -> assertThat(e.isDiskShort()).isTrue());

    compare();
  }

  @Test
  void aDraftGetsTheWholeCollection() throws IOException {
    List<EffectRecord> effects = new ArrayList<>();
    Claims scope = Claims.of(new DatabaseKey(0, A), LockMode.EXCLUSIVE);

    attempt(txn ->
        new DraftEditor(txn)
            .step(
                scope,
                List.of(),
                () -> {
                  transfer(txn, true);
                  return true;
                },
                part -> part.forEachEffect(effects::add)));

    assertThat(effects).hasAtLeastOneElementOfType(EffectRecord.PutCollection.class);
    compare();
  }

  @Test
  void anOlderPeerGetsTheWholeCollection() throws IOException {
    keyspace().hasOlderPeers(true);
    long logBytes = node.log().appendedSequence();

    attempt(txn -> transfer(txn, true));

    assertThat(node.log().appendedSequence() - logBytes).isGreaterThan(ELEMENTS * 5);
    assertThat(keyspace().transfers().hasPending()).isFalse();
  }

  private static void transfer(OwnedTxn txn, boolean isMove) {
    if (isMove) {
      txn.move(A, 0, B);
    } else {
      txn.copy(A, 0, B);
    }
  }

  private void swap() throws IOException {
    attempt(txn -> {
      txn.move(A, 0, SPARE);
      txn.move(B, 0, A);
      txn.move(SPARE, 0, B);
    });
    model.put(0, A, elements("b"), 0);
    model.put(0, B, elements("a"), 0);
  }

  /// Two lists of many pages that are only in the store.
  private SimCheckpoint start() throws IOException {
    node = new SimCheckpoint(new CheckpointOptions(40, 6000, 3000, 500));
    keyspace().limits(Workload.SMALL);
    for (Bytes key : List.of(A, B)) {
      List<Bytes> elements = elements(key.toString());
      attempt(txn -> elements.forEach(txn.edit(CollectionType.LIST, key)::pushLast));
      model.put(0, key, elements, 0);
    }
    node.checkpoint();
    node.evictAll();
    return node;
  }

  private static List<Bytes> elements(String prefix) {
    return IntStream.range(0, ELEMENTS).mapToObj(i -> Bytes.utf8(prefix + ":element" + i)).toList();
  }

  /// It checks the checksum of every page.
  private void digest() {
    int slot = Slot.of(A.array());
    try (VerificationStep step =
        new VerificationStep(keyspace(), node.txn(), node.log(), node.store, node.clock)) {
      Verification verification = new Verification(slot, slot);
      step.begin(verification);
      step.step(0, () -> true);
      assertThat(verification.failure()).isNull();
      assertThat(verification.keys()).isOne();
    }
  }

  private void attempt(Consumer<OwnedTxn> work) throws IOException {
    node.attempt(A, B, work, false);
  }

  private void restart(int keptBatches) throws IOException {
    node = node.restart(keptBatches);
    keyspace().limits(Workload.SMALL);
  }

  private void compare() throws IOException {
    keyspace().room((_, _) -> true);
    new KeyspaceCheck(node.txn(), node.coldReader::loadNow).equal(model, node.clock.wallMs());
  }

  private Keyspace keyspace() {
    return node.recovery.keyspace();
  }
}
