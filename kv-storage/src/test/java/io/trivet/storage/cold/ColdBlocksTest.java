package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.replay.EffectApplier;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.txn.StreamView;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamModel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Streams of which some blocks are only in the store.
final class ColdBlocksTest {
  private static final Bytes KEY = Bytes.utf8("{s}a");
  private static final Bytes OTHER = Bytes.utf8("{s}b");

  /// Batches and parts so small that a checkpoint is mostly in the middle of a stream.
  private static final CheckpointOptions SMALL = new CheckpointOptions(40, 6000, 3000, 500);

  /// Three such entries are more than is read ahead, or with an index.
  private static final int LARGE_BYTES = 45_000;

  private SimCheckpoint node = new SimCheckpoint(SMALL);
  private SplittableRandom random = new SplittableRandom(1);
  private Map<Bytes, StreamModel> model = new HashMap<>();
  private int misses;
  private boolean isRunning = true;

  ColdBlocksTest() throws IOException {}

  @AfterEach
  void close() {
    if (isRunning) {
      node.close();
    }
  }

  private void restart(int keptBatches) throws IOException {
    isRunning = false;
    node = node.restart(keptBatches);
    isRunning = true;
  }

  @Test
  void noEntryIsLostOrHiddenWhereverEvictionsCheckpointsAndRestartsCome() throws IOException {
    for (int seed = 0; seed < 6; seed++) {
      node.close();
      node = new SimCheckpoint(SMALL);
      random = new SplittableRandom(seed);
      model = new HashMap<>();
      try {
        for (int i = 0; i < 400; i++) {
          step();
        }
        compareAll();
      } catch (AssertionError | RuntimeException | IOException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
    assertThat(misses).isGreaterThan(60);
  }

  private void step() throws IOException {
    int choice = random.nextInt(100);
    if (choice < 40) {
      transaction();
    } else if (choice < 55) {
      readRange();
    } else if (choice < 70) {
      node.commit();
      node.checkpointer.hurry();
      for (int i = random.nextInt(12); i >= 0; i--) {
        node.checkpointer.step();
      }
    } else if (choice < 97) {
      node.residence.evictSome(random, node.clock.wallMs());
    } else if (choice < 99) {
      node.commit();
      restart(random.nextInt(node.store.pending() + 1));
    } else {
      compareAll();
    }
  }

  private void transaction() throws IOException {
    long seed = random.nextLong();
    boolean isTakenBack = random.nextInt(4) == 0;
    Map<Bytes, StreamModel> before = model;
    node.recovery.keyspace().room((_, _) -> true);
    attempt(txn -> {
      SplittableRandom again = new SplittableRandom(seed);
      model = new HashMap<>(before);
      for (int i = again.nextInt(6); i >= 0; i--) {
        change(txn, again, isTakenBack);
      }
      if (isTakenBack) {
        txn.takeBack();
        model = before;
      }
    });
  }

  private void change(OwnedTxn txn, SplittableRandom choices, boolean isBold) {
    Bytes key = choices.nextInt(4) == 0 ? OTHER : KEY;
    Bytes target = key.equals(KEY) ? OTHER : KEY;
    StreamModel stream = model.getOrDefault(key, StreamModel.empty());
    int choice = model.containsKey(key) ? choices.nextInt(isBold ? 12 : 200) : -1;
    switch (choice) {
      case 0 -> {
        txn.remove(key);
        model.remove(key);
      }
      case 1 -> {
        txn.move(key, 0, target);
        model.put(target, model.remove(key));
      }
      case 2 -> {
        txn.copy(key, 0, target);
        model.put(target, stream);
      }
      default -> {
        StreamChange change =
            choice == 3
                ? new StreamChange.Trim(stream.someId(choices))
                : stream.randomChange(choices, () -> value(choices));
        txn.edit(CollectionType.STREAM, key).apply(change);
        model.put(key, stream.after(change));
      }
    }
  }

  private static Bytes value(SplittableRandom choices) {
    byte[] value = new byte[choices.nextInt(6) == 0 ? LARGE_BYTES : 8];
    value[0] = (byte) choices.nextInt();
    return Bytes.of(value);
  }

  private void readRange() throws IOException {
    StreamModel stream = model.get(KEY);
    if (stream == null) {
      return;
    }
    StreamId first = stream.someId(random);
    StreamId last = random.nextBoolean() ? StreamId.MAX : stream.someId(random);
    int count = 1 + random.nextInt(6);
    boolean isReverse = random.nextBoolean();
    NavigableMap<StreamId, List<Bytes>> all = stream.entries();
    List<StreamEntry> expected =
        (isReverse ? all.descendingMap() : all)
            .entrySet().stream()
                .filter(entry -> entry.getKey().isWithin(first, last))
                .limit(count)
                .map(entry -> new StreamEntry(entry.getKey(), entry.getValue()))
                .toList();
    attempt(txn -> {
      assertThat(view(txn).value().entries().length()).isEqualTo(all.size());
      assertThat(view(txn).range(first, last, count, isReverse, _ -> {})).isEqualTo(expected);
    });
  }

  private void compareAll() throws IOException {
    attempt(txn -> {
      long heapBytes = 0;
      for (Bytes key : List.of(KEY, OTHER)) {
        ColdPages.requireWhole(txn, key);
        StreamView stream = StreamView.of(txn, key);
        assertThat(stream == null ? null : StreamModel.of(stream.value()))
            .isEqualTo(model.get(key));
        heapBytes += stream == null ? 0 : stream.value().heapBytes();
      }
      assertThat(txn.keyspace().heapBytes()).as("counted heap").isEqualTo(heapBytes);
    });
  }

  @Test
  void aLongStreamIsAppendedTrimmedAndReadWithoutMostOfItsBlocks() throws IOException {
    fill(100);
    restart(0);
    attempt(txn -> {
      StreamEditor stream = txn.edit(CollectionType.STREAM, KEY);
      assertThat(stream.view().get(id(70))).isEqualTo(entry(70));
      stream.append(entry(101));
      stream.apply(new StreamChange.Trim(id(50)));
      assertThat(stream.value().entries().length()).isEqualTo(51);
      assertThat(stream.value().heapBytes()).isLessThan(4L * LARGE_BYTES);
    });
  }

  @Test
  void aReplayHasTheBlockToWhichARemovalTakesAnAppend() throws IOException {
    fill(10);
    attempt(txn -> {
      StreamEditor stream = txn.edit(CollectionType.STREAM, KEY);
      stream.apply(new StreamChange.Remove(id(10)));
      stream.apply(new StreamChange.Append(entry(11), false, 11));
    });
    node.commit();
    restart(0);
    attempt(txn ->
        assertThat(view(txn).range(id(9), StreamId.MAX, 5, false, _ -> {}))
            .containsExactly(entry(9), entry(11)));
  }

  @Test
  void aReplayOfRemovalsReadsNoBlocksButTheirsAndTheOneToAppendTo() throws IOException {
    fill(40);
    attempt(txn -> {
      StreamEditor stream = txn.edit(CollectionType.STREAM, KEY);
      for (int number : new int[] {10, 20, 30, 39, 40}) {
        stream.apply(new StreamChange.Remove(id(number)));
      }
      stream.apply(new StreamChange.Append(entry(41), false, 41));
    });
    node.commit();
    restart(0);
    assertThat(miss(id(41))).isEmpty();
    assertThat(List.of(9, 19, 29, 37)).allSatisfy(cold -> assertThat(miss(id(cold))).isNotEmpty());
  }

  @Test
  void aFrameThatFillsAKeyAnewNeedsNothingOfWhatItHeld() throws IOException {
    for (boolean hasIndex : new boolean[] {false, true}) {
      fill(10);
      List<ColdKey> known = List.of(node.residence.coldKey(0, Slot.of(KEY.array()), KEY, hasIndex));
      node.coldReader.loadNow(known);
      List<EffectRecord> effects =
          List.of(
              new EffectRecord.Delete(0, KEY),
              new EffectRecord.OfStream(0, KEY, new StreamChange.Append(entry(5), true, 1)),
              new EffectRecord.OfStream(0, KEY, new StreamChange.Remove(id(5))));
      try (OwnedTxn replay = OwnedTxn.unlogged(node.recovery.keyspace())) {
        new EffectApplier(replay).apply(node.committed() + 1, effects);
      }
      attempt(txn -> assertThat(view(txn).value().entries().length()).isZero());
      node.remove(KEY.toString());
    }
  }

  @Test
  void aFrameThatTheStoreShowsAlreadyNeedsNoCollection() throws IOException {
    fill(10);
    node.coldReader.loadNow(List.of(node.residence.coldKey(0, Slot.of(KEY.array()), KEY, false)));
    EffectRecord last =
        new EffectRecord.OfStream(0, KEY, new StreamChange.Append(entry(10), true, 10));
    try (OwnedTxn replay = OwnedTxn.unlogged(node.recovery.keyspace())) {
      new EffectApplier(replay).apply(node.committed(), List.of(last));
    }
    attempt(txn -> assertThat(view(txn).value().entries().length()).isEqualTo(10));
  }

  @Test
  void whatALastingTransactionRemovesTakesRoomUntilItEnds() throws IOException {
    fill(10);
    Consumer<OwnedTxn> removal =
        txn -> {
          ColdPages.requireWhole(txn, KEY);
          long whole = txn.keyspace().heapBytes();
          txn.edit(CollectionType.STREAM, KEY).apply(new StreamChange.Trim(id(5)));
          txn.remove(KEY);
          assertThat(txn.keyspace().heapBytes()).isEqualTo(whole);
        };
    node.attempt(KEY, OTHER, removal, true);
    assertThat(node.recovery.keyspace().heapBytes()).isZero();
  }

  @Test
  void whatWasMissedOfAStreamThatIsGoneIsNothingToItsSuccessor() throws IOException {
    for (boolean isFlushed : new boolean[] {false, true}) {
      fill(10);
      List<ColdKey> missed = miss(id(5));
      if (isFlushed) {
        node.flush(0);
      } else {
        node.remove(KEY.toString());
      }
      StreamEntry successor = new StreamEntry(id(5), List.of(KEY, OTHER));
      attempt(txn -> txn.edit(CollectionType.STREAM, KEY).append(successor));
      node.checkpoint();
      node.coldReader.loadNow(missed);
      attempt(txn -> assertThat(view(txn).get(id(5))).isEqualTo(successor));
      node.remove(KEY.toString());
    }
  }

  @Test
  void blocksThatACommandWaitsForStayAndTheOthersGo() throws IOException {
    fill(10);
    List<ColdKey> missed = miss(id(5));
    missed.forEach(node.residence::keep);
    node.coldReader.loadNow(missed);
    node.evictAll();
    assertThat(miss(id(5))).isEmpty();
    assertThat(miss(id(1))).isNotEmpty();
  }

  @Test
  void aFewBlocksMoreAreRefusedWhereNoRoomIsLeft() throws IOException {
    fill(10);
    List<ColdKey> missed = miss(id(5));
    ReadRoom full =
        new ReadRoom() {
          @Override
          public void beginLarge() {}

          @Override
          public void endLarge() {}

          @Override
          public void goOn() throws StoreException {
            throw new StoreException("no room", new MemoryFullException(0));
          }

          @Override
          public void take(long bytes, boolean isCollection) throws StoreException {
            goOn();
          }

          @Override
          public void giveBack(long bytes, boolean isCollection) {}
        };
    try (ColdReader reader =
        new ColdReader(node.recovery.keyspace(), node.store, full, node.clock, 1, _ -> {})) {
      assertThatThrownBy(() -> reader.loadNow(missed))
          .hasCauseInstanceOf(MemoryFullException.class);
    }
    assertThat(miss(id(5))).isNotEmpty();
  }

  @Test
  void aBlockThatIsDamagedIsReportedAndNotMissing() throws IOException {
    fill(10);
    List<ColdKey> missed = miss(id(5));
    Map.copyOf(node.store.rows())
        .forEach((row, value) -> {
          if (value.length > LARGE_BYTES) {
            byte[] damaged = value.clone();
            damaged[LARGE_BYTES]++;
            node.store.damage(row.array(), damaged);
          }
        });
    assertThatThrownBy(() -> node.coldReader.loadNow(missed))
        .isInstanceOf(CorruptStoreException.class);
    assertThat(miss(id(5))).isNotEmpty();
  }

  /// Stores a stream of so many blocks, of which only the first ones come back with its index.
  private void fill(int length) throws IOException {
    for (int i = 1; i <= length; i++) {
      StreamEntry entry = entry(i);
      attempt(txn -> txn.edit(CollectionType.STREAM, KEY).append(entry));
      node.commit();
    }
    node.checkpoint();
    node.evictAll();
  }

  private List<ColdKey> miss(StreamId id) throws IOException {
    List<ColdKey> missed = new ArrayList<>();
    node.change(
        KEY.toString(),
        txn -> {
          try {
            assertThat(view(txn).contains(id)).isTrue();
          } catch (ColdMissException e) {
            missed.addAll(e.keys());
          }
        });
    return missed;
  }

  private void attempt(Consumer<OwnedTxn> work) throws IOException {
    misses += node.attempt(KEY, OTHER, work, random.nextInt(4) == 0);
  }

  private static StreamView view(OwnedTxn txn) {
    return Objects.requireNonNull(StreamView.of(txn, KEY));
  }

  private static StreamId id(int number) {
    return new StreamId(number, 0);
  }

  private static StreamEntry entry(int number) {
    return new StreamEntry(
        id(number), List.of(Bytes.utf8("f" + number), Bytes.of(new byte[LARGE_BYTES])));
  }
}
