package io.trivet.storage.draft;

import static io.trivet.storage.reservation.LockMode.EXCLUSIVE;
import static io.trivet.storage.reservation.LockMode.SHARED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.event.ChangeListener;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.event.KeyEventClass;
import io.trivet.storage.event.KeyEventListener;
import io.trivet.storage.event.KeyReader;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.AccessClock;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.DraftPart;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.KeyspaceModel;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.ListEditor;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.WrongTypeException;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Steps change nothing, and a draft is applied whatever has become of time, memory and the
/// process. `DraftedCommandsTest` compares the commands.
final class DraftTest {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final EncodingLimits PAGED =
      new EncodingLimits(0, 0, 1, 0, 0, 0, 0, 0, 3000, 100, 4096).with(0, new PageLimits(64, 4));
  private static final String GOLDEN =
      "01" // version
          + "00"
          + "00000001"
          + "00000000"
          + "00000000" // flags, space 0 is database 0
          + "00000008"
          + "0100016142000162"
          + "00000001"
          + "%08x" // the access
          + "00000001"
          + "00000003736574"
          + "00000000"
          + "0000000161"
          + "00000000";

  private SimCheckpoint node = new SimCheckpoint();
  private Draft draft = new Draft(1 << 20);
  private Reservation holder = keyspace().reservations().tryReserve(new Claims());
  private final List<String> heard = new ArrayList<>();
  private int misses;
  private long maxBatchBytes = DraftBatches.UNLIMITED;
  private boolean isLasting;

  DraftTest() throws IOException {}

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aStepSeesEarlierStepsAndNobodyElseDoes() throws IOException {
    node.set("a", "old");
    long end = node.log().appendedSequence();
    step(claim(A), txn -> txn.putString(A, Bytes.utf8("new")));
    step(claim(B), txn -> txn.putString(B, B));
    step(claim(A), txn -> txn.putRange(A, 3, Bytes.utf8("er")));
    step(claim(A), txn -> assertThat(txn.string(A)).hasToString("newer"));
    assertThat(held(0, A).value()).hasToString("old");
    assertThat(held(0, B)).isNull();
    assertThat(node.log().appendedSequence()).isEqualTo(end);

    long sequence = finish();
    node.change("a", txn -> assertThat(txn.version(A)).isEqualTo(sequence));
    node.change("b", txn -> assertThat(txn.version(B)).isEqualTo(sequence));
    assertThat(node.get("a")).isEqualTo("newer");
  }

  @Test
  void aDraftIsAppliedToColdPagesAfterARestartAndSurvivesTheNext() throws IOException {
    keyspace().limits(PAGED);
    List<Bytes> list =
        new ArrayList<>(IntStream.range(0, 300).mapToObj(i -> Bytes.utf8("e" + i)).toList());
    node.change("a", txn -> list.forEach(txn.edit(CollectionType.LIST, A)::pushLast));
    node.checkpoint();
    node.evictAll();
    step(claim(A), txn -> txn.edit(CollectionType.LIST, A).set(100, B));
    step(claim(A), txn -> txn.edit(CollectionType.LIST, A).remove(0, Bytes.utf8("e200")));
    node.evictAll();
    step(claim(A), txn -> txn.edit(CollectionType.LIST, A).trim(20, 280));
    assertThat(held(0, A).value()).isEqualTo(list);

    node.checkpoint();
    restart();
    draft = Draft.decode(draft.encode());
    holder = keyspace().reservations().tryReserve(claim(A));
    misses = 0;
    finish();
    assertThat(misses).isGreaterThan(2);
    list.set(100, B);
    list.remove(200);
    assertThat(held(0, A).value()).isEqualTo(list.subList(20, 280));
    node.commit();
    restart();
    assertThat(held(0, A).value()).isEqualTo(list.subList(20, 280));
  }

  @Test
  void aLastingTransactionReadsThePagesOfADraftItself() throws IOException {
    keyspace().limits(PAGED);
    keyspace().room((_, _) -> true);
    List<Bytes> members = IntStream.range(0, 300).mapToObj(i -> Bytes.utf8("m" + i)).toList();
    node.change("a", txn -> members.forEach(txn.edit(CollectionType.SET, A)::add));
    node.checkpoint();
    isLasting = true;
    for (List<Bytes> removed : List.of(members.subList(0, 100), members.subList(100, 200))) {
      node.evictAll();
      step(claim(A), txn -> removed.forEach(txn.edit(CollectionType.SET, A)::remove));
    }
    node.checkpoint();
    node.evictAll();
    long reads = keyspace().pageReads();
    finish();
    assertThat(misses).isZero();
    assertThat(keyspace().pageReads()).isGreaterThan(reads);
    assertThat(held(0, A).value()).isEqualTo(Set.copyOf(members.subList(200, 300)));
  }

  @Test
  void oneMissNamesAllColdKeysOfADraft() throws IOException {
    node.set("a", "1");
    node.set("b", "2");
    step(claim(A), txn -> txn.remove(A));
    step(claim(B), txn -> txn.remove(B));
    node.checkpoint();
    node.evictAll();
    finish();
    assertThat(misses).isEqualTo(1);
    assertThat(keyspace().size(0)).isZero();
  }

  @Test
  void aRestartCostsAMissPerLevelOfATreeAndNotPerPage() throws IOException {
    keyspace().limits(PAGED);
    List<Bytes> members = IntStream.range(0, 600).mapToObj(i -> Bytes.utf8("m" + i)).toList();
    for (Bytes key : List.of(A, B)) {
      node.change(key.toString(), txn -> members.forEach(txn.edit(CollectionType.SET, key)::add));
      step(
          claim(key),
          txn -> members.subList(0, 200).forEach(txn.edit(CollectionType.SET, key)::remove));
    }
    node.checkpoint();
    restart();
    holder = keyspace().reservations().tryReserve(claim(A).addAll(claim(B)));
    misses = 0;
    finish();
    assertThat(misses).isBetween(2, 12);
    assertThat(held(0, B).value()).isEqualTo(Set.copyOf(members.subList(200, 600)));
  }

  @Test
  void aFullMemoryDoesNotRefuseADraft() throws IOException {
    keyspace().room((_, _) -> true);
    step(claim(A), txn -> txn.putRange(A, 200_000, B));
    step(claim(B), txn -> txn.edit(CollectionType.SET, B).add(A));
    keyspace().room((_, _) -> false);
    keyspace().spareHeapBytes(0);
    finish();
    assertThat(keyspace().size(0)).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, DraftBatches.UNLIMITED})
  void aKeyThatBecomesDueBeforeTheFinishIsChangedAsItWasSeen(long batchBytes) throws IOException {
    maxBatchBytes = batchBytes;
    node.change("a", txn -> txn.putString(A, A, txn.nowMs() + 10));
    step(claim(A), txn -> txn.putRange(A, 1, B));
    step(claim(A), txn -> txn.expireAt(A, KeyspaceTxn.NEVER));
    node.clock.advanceMs(20);
    finish();
    assertThat(node.get("a")).isEqualTo("ab");
  }

  @ParameterizedTest
  @ValueSource(longs = {0, DraftBatches.UNLIMITED})
  void aListThatIsEmptiedAndFilledByOneEditorKeepsItsExpiry(long batchBytes) throws IOException {
    maxBatchBytes = batchBytes;
    long expiresAtMs = node.clock.wallMs() + 10;
    node.change(
        "a",
        txn -> {
          txn.edit(CollectionType.LIST, A).pushLast(A);
          txn.expireAt(A, expiresAtMs);
        });
    step(
        claim(A).addAll(claim(B)),
        txn -> {
          ListEditor list = txn.edit(CollectionType.LIST, A);
          list.pop(true);
          txn.putString(B, B);
          list.pushLast(B);
        });
    finish();
    assertThat(held(0, A)).isEqualTo(new KeyspaceModel.Held(List.of(B), expiresAtMs));
  }

  @Test
  void fieldsThatAnEarlierStepDidNotLoadExpireInALaterOne() throws IOException {
    keyspace().limits(PAGED);
    node.change(
        "a",
        txn -> {
          HashEditor hash = txn.edit(CollectionType.HASH, A);
          hash.put(A, A);
          hash.put(B, B);
          hash.expireAt(B, txn.nowMs() + 10);
        });
    node.checkpoint();
    node.evictAll();
    node.clock.advanceMs(20);
    step(claim(A), txn -> txn.expireAt(A, txn.nowMs() + 1000));
    step(claim(A), txn -> assertThat(txn.view(CollectionType.HASH, A).size()).isEqualTo(1));
    finish();
    assertThat(((Map<?, ?>) held(0, A).value()).size()).isEqualTo(1);
  }

  @Test
  void aDueKeyIsDeletedOnlyByItsSoleReader() throws IOException {
    node.change("a", txn -> txn.putString(A, A, txn.nowMs() + 10));
    node.clock.advanceMs(20);
    Claims shared = Claims.of(new DatabaseKey(0, A), SHARED);
    Reservation other = keyspace().reservations().tryReserve(shared);
    Consumer<OwnedTxn> atTheGrant =
        txn -> {
          txn.actFor(holder);
          txn.expectOnlyReads();
          txn.lock(Slot.of(A.array()));
          txn.requireKnown(A);
        };
    assertThatThrownBy(() -> step(shared, txn -> txn.exists(A)))
        .isInstanceOf(ReservedException.class);
    assertThatThrownBy(() -> run(atTheGrant)).isInstanceOf(ReservedException.class);
    assertThat(keyspace().size(0)).isEqualTo(1);

    other.release();
    step(shared, txn -> assertThat(txn.exists(A)).isFalse());
    assertThat(holder.holds(claim(A))).isTrue();
    assertThat(keyspace().size(0)).isEqualTo(1);
    draft.rollBackTo(0);
    assertThat(run(atTheGrant)).isPositive();
    assertThat(keyspace().size(0)).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {0, DraftBatches.UNLIMITED})
  void flushesSwapsAndLibrariesFollowTheDatabasesAndNotTheirSpaces(long batchBytes)
      throws IOException {
    maxBatchBytes = batchBytes;
    node.set("a", "flushed");
    node.change(1, "b", txn -> txn.putString(B, B));
    Claims shard = Claims.ofShard(EXCLUSIVE);
    step(
        shard,
        txn -> {
          txn.databases().flush(0);
          txn.putString(A, A);
        });
    step(shard, txn -> txn.databases().swap(0, 1));
    step(claim(B), txn -> txn.putRange(B, 1, B));
    step(Claims.of(DraftPart.LIBRARIES, EXCLUSIVE), txn -> txn.libraries().put(A, B));
    assertThat(held(0, A).value()).hasToString("flushed");
    Bytes encoded = draft.encode();

    holder.release();
    node.flush(0);
    node.flush(1);
    node.set("a", "flushed");
    node.change(1, "b", txn -> txn.putString(B, B));
    holder = keyspace().reservations().tryReserve(shard);
    draft = Draft.decode(encoded);
    finish();
    node.commit();
    restart();
    assertThat(held(0, A)).isNull();
    assertThat(held(0, B).value()).hasToString("bb");
    assertThat(held(1, A).value()).hasToString("a");
    node.changeLibraries(libraries -> assertThat(libraries.all()).isEqualTo(Map.of(A, B)));
  }

  @Test
  void listenersHearOfADraftOnlyWhenItIsApplied() throws IOException {
    listen(KeyEventClass.STRING);
    step(claim(A), DraftTest::setA);
    step(claim(A), DraftTest::setA);
    assertThat(heard).isEmpty();
    finish();
    assertThat(heard).containsExactly("changed [a]", "SET", "SET");

    heard.clear();
    step(Claims.ofShard(EXCLUSIVE), txn -> txn.databases().flush(1));
    assertThat(heard).isEmpty();
    assertThat(draft.hasEffects()).isFalse();
    finish();
    assertThat(heard).containsExactly("flushed");
  }

  @Test
  void aStepThatFailsOrIsDiscardedLeavesNothing() throws IOException {
    draft = new Draft(100);
    step(claim(A), txn -> txn.putString(A, A));
    int savepoint = draft.savepoint();
    Bytes before = draft.encode();
    assertThatThrownBy(() -> step(claim(B), txn -> txn.putString(B, Bytes.of(new byte[100]))))
        .isInstanceOf(FrameTooLargeException.class);
    assertThatThrownBy(() ->
            step(
                claim(B),
                txn -> {
                  txn.putString(B, B);
                  txn.edit(CollectionType.LIST, B);
                }))
        .isInstanceOf(WrongTypeException.class);
    assertThatThrownBy(() -> step(claim(B), txn -> txn.exists(A)))
        .hasMessageContaining("outside its scope");
    assertThatThrownBy(() -> step(claim(B), txn -> txn.scan()))
        .hasMessageContaining("outside its scope");
    step(claim(A), txn -> txn.remove(A));
    draft.rollBackTo(savepoint);
    assertThat(draft.encode()).isEqualTo(before);
    assertThat(draft.bytes()).isEqualTo(before.length() - 1);
    finish();
    assertThat(node.get("a")).isEqualTo("a");
    assertThat(node.get("b")).isNull();
  }

  @Test
  void itsBytesStayAsTheyAre() throws IOException {
    listen(KeyEventClass.STRING);
    step(
        claim(A),
        txn -> {
          setA(txn);
          txn.idleMs(A, 5_000);
        });
    assertThat(HexFormat.of().formatHex(draft.encode().array()))
        .isEqualTo(GOLDEN.formatted(AccessClock.ofIdle(5_000, node.clock.wallMs())));
  }

  @Test
  void damagedBytesAreRefusedOrAreAnotherDraft() {
    byte[] whole = HexFormat.of().parseHex(GOLDEN.formatted(0));
    SplittableRandom random = new SplittableRandom(1);
    int refused = 0;
    for (int i = 0; i < 2_000; i++) {
      byte[] damaged = whole.clone();
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      Bytes bytes =
          Bytes.copyOf(damaged, 0, i % 4 == 0 ? random.nextInt(damaged.length) : damaged.length);
      try {
        assertThat(Draft.decode(bytes).encode()).isEqualTo(bytes);
      } catch (CorruptEffectException _) {
        refused++;
      }
    }
    assertThat(refused).isBetween(1_000, 1_999);
  }

  private static void setA(KeyspaceTxn txn) {
    txn.putString(A, B);
    txn.raise(KeyEvent.SET, A);
  }

  private static Claims claim(Bytes key) {
    return Claims.of(new DatabaseKey(0, key), EXCLUSIVE);
  }

  private void step(Claims scope, Consumer<KeyspaceTxn> work) throws IOException {
    assertThat(holder.tryExtend(scope)).isTrue();
    long sequence =
        run(txn ->
            draft.step(
                txn,
                holder,
                scope,
                () -> {
                  work.accept(txn);
                  return null;
                }));
    assertThat(sequence).isZero();
  }

  private long finish() throws IOException {
    DraftBatches batches = draft.batches(holder);
    long sequence;
    do {
      sequence = run(txn -> batches.applyNext(txn, maxBatchBytes));
      batches.advance();
    } while (batches.isPartlyApplied());
    holder.release();
    holder = keyspace().reservations().tryReserve(new Claims());
    draft = new Draft(1 << 20);
    return sequence;
  }

  private long run(Consumer<OwnedTxn> work) throws IOException {
    OwnedTxn txn = node.txn();
    while (true) {
      List<ColdKey> missed;
      txn.begin(0, node.clock.wallMs());
      if (isLasting) {
        txn.lasting();
      }
      try {
        work.accept(txn);
        return txn.commit();
      } catch (RuntimeException e) {
        txn.breakOff(e);
        assertThat(txn.commit()).isZero();
        assertThat(node.log().failure()).isNull();
        if (!(e instanceof ColdMissException miss)) {
          throw e;
        }
        missed = miss.keys();
      } finally {
        txn.unlock();
      }
      misses++;
      node.coldReader.loadNow(missed);
    }
  }

  private KeyspaceModel.Held held(int database, Bytes key) throws IOException {
    try (OwnedTxn reader = OwnedTxn.unlogged(keyspace())) {
      return new KeyspaceCheck(reader, node.coldReader::loadNow)
          .read(database, key, node.clock.wallMs());
    }
  }

  private void restart() throws IOException {
    node = node.restart(0);
    keyspace().limits(PAGED);
  }

  private Keyspace keyspace() {
    return node.recovery.keyspace();
  }

  private void listen(KeyEventClass eventClass) {
    Listener listener = new Listener();
    keyspace().raiseEvents(EnumSet.of(eventClass), listener);
    keyspace().changeListener(listener);
  }

  private final class Listener implements KeyEventListener, ChangeListener {
    @Override
    public void raised(List<Raised> events, long sequence) {
      events.forEach(raised -> heard.add(raised.event().name()));
    }

    @Override
    public void lost() {
      heard.add("lost");
    }

    @Override
    public void changed(List<Bytes> keys, KeyReader author, long sequence) {
      heard.add("changed " + keys);
    }

    @Override
    public void flushed(long sequence) {
      heard.add("flushed");
    }
  }
}
