package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.memory.MemoryBudget;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.memory.ProcessMemory;
import io.trivet.storage.replay.StandbyApplier;
import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// More is needed from the store than memory has room for: by a standby, which can refuse nothing,
/// and by a command.
@Timeout(60)
final class ColdMemoryTest {
  private static final int MIB = 1 << 20;
  private static final long LIMIT_BYTES = 8 * MIB;
  private static final Bytes ELEMENT = Bytes.of(new byte[64 << 10]);
  private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().factory();

  private final SettableClock clock = new SettableClock();
  private final SplittableRandom random = new SplittableRandom(1);
  private final SimStore store = new SimStore(random);
  private final Keyspace primary = new Keyspace(1, 1);

  /// The least that large collections get.
  private final StorageOptions options =
      StorageOptions.defaults()
          .withDatabases(1)
          .withLog(LogOptions.defaults().withRingBytes(MIB).withSegmentBytes(8 * MIB))
          .withMemory(MemoryBudget.of(1L << 40, 0, 0, ProcessMemory.OWN));

  @TempDir Path directory;

  @AfterEach
  void free() {
    primary.free();
  }

  @Test
  void aStandbyAppliesAFrameWhoseKeysDoNotFitTogether() throws IOException {
    List<Bytes> keys = keys(200);
    BeforeLoads loads = new BeforeLoads();
    try (Storage storage =
        SimStorage.recover(
            new SimDisk(random), store, options, loads, random, new StorageListener() {})) {
      StorageSteps steps = SimStorage.start(storage, () -> Long.MAX_VALUE, () -> false).steps();
      StandbyApplier applier = follow(storage);
      feed(storage, txn -> keys.forEach(key -> txn.putString(key, key)));
      applier.step();
      var _ = storage.checkpoint();
      while (steps.checkpoint()) {}
      evictAll(storage);
      feed(storage, txn -> keys.forEach(txn::remove));
      AtomicInteger room = new AtomicInteger(keys.size() / 2);
      storage.keyspace().room((_, _) -> room.getAndDecrement() > 0);
      loads.work =
          () -> {
            evictAll(storage);
            assertThat(storage.keyspace().cooledKeys()).isLessThan(10L * keys.size());
          };
      applier.step();
      assertThat(storage.keyspace().size(0)).isZero();
    }
  }

  /// The clock stands, so all of them are in use.
  @Test
  void aStandbyLetsOneLargeCollectionGoForTheNext() throws IOException {
    try (Storage storage = open()) {
      storage.evictor().maxBytes(LIMIT_BYTES);
      storage.start(() -> Long.MAX_VALUE, () -> false, THREADS);
      StandbyApplier applier = follow(storage);
      for (int elements : new int[] {90, 1}) {
        for (Bytes key : keys(3)) {
          push(storage, key, elements);
          applier.step();
          assertThat(storage.keyspaceBytes()).isLessThan(2 * LIMIT_BYTES);
        }
      }
      assertThat(storage.keyspace().size(0)).isEqualTo(3);
    }
  }

  /// The frames that are taken back had deleted one collection, and so made room for another.
  @Test
  void aCutMakesRoomForWhatItBringsBack() throws IOException {
    List<Bytes> keys = keys(2);
    BeforeLoads loads = new BeforeLoads();
    try (Storage storage =
        Storage.open(directory, options, loads, random, new StorageListener() {})) {
      storage.evictor().maxBytes(LIMIT_BYTES);
      storage.keyspace().hasOlderPeers(true); // so each is read as a whole
      StorageSteps steps = SimStorage.start(storage, () -> Long.MAX_VALUE, () -> false).steps();
      StandbyApplier applier = follow(storage);
      for (Bytes key : keys) {
        push(storage, key, 100);
        applier.step();
      }
      var _ = storage.checkpoint();
      while (steps.checkpoint()) {}
      evictAll(storage);
      push(storage, keys.getFirst(), 1);
      long kept = storage.log().appendedSequence();
      feed(storage, txn -> txn.remove(keys.getFirst()));
      while (applier.step()) {}
      load(storage, keys.subList(1, 2));

      loads.work = () -> assertThat(storage.keyspaceBytes()).isLessThan(LIMIT_BYTES);
      storage.truncateAfter(kept);
      assertThat(storage.keyspace().size(0)).isEqualTo(2);
      assertThat(storage.keyspaceBytes()).isLessThan(LIMIT_BYTES);
    }
  }

  /// Each is too small to wait for room by itself, and there is always another key that can go.
  @Test
  void keysThatAreNeededTogetherAreRefusedBeforeTheyFillTheMachine() throws Exception {
    List<Bytes> keys = keys(32);
    try (ExecutorService reader = Executors.newSingleThreadExecutor(THREADS);
        Storage storage = open()) {
      StorageSteps steps = SimStorage.start(storage, () -> Long.MAX_VALUE, () -> false).steps();
      StandbyApplier applier = follow(storage);
      for (Bytes key : keys) {
        addGroups(storage, key, 8);
        applier.step();
      }
      var _ = storage.checkpoint();
      while (steps.checkpoint()) {}
      evictAll(storage);
      List<Bytes> needed = keys.subList(1, keys.size());
      needed.forEach(new Residence(storage.keyspace())::keep);
      Future<Void> read = reader.submit(() -> load(storage, needed));
      while (!read.isDone() && !Thread.currentThread().isInterrupted()) {
        load(storage, keys.subList(0, 1));
        clock.advanceMs(1000);
        steps.keepHouse();
      }
      assertThatThrownBy(read::get).hasRootCauseInstanceOf(MemoryFullException.class);
      assertThat(storage.keyspace().heapBytes()).isLessThan(LIMIT_BYTES * 3 / 2);
    }
  }

  /// Each load of a standby begins with a look at the clock: others work then.
  private final class BeforeLoads implements Clock {
    private Runnable work = () -> {};

    @Override
    public long wallMs() {
      work.run();
      return clock.wallMs();
    }

    @Override
    public long monotonicNs() {
      return clock.monotonicNs();
    }
  }

  private Storage open() throws IOException {
    return Storage.open(directory, options, clock, random, new StorageListener() {});
  }

  private static StandbyApplier follow(Storage storage) throws IOException {
    storage.log().openEpoch(1);
    return storage.applier();
  }

  private static List<Bytes> keys(int count) {
    return IntStream.range(0, count).mapToObj(i -> Bytes.utf8("key" + i)).toList();
  }

  private static Void load(Storage storage, List<Bytes> keys) throws IOException {
    Residence residence = new Residence(storage.keyspace());
    storage
        .coldReader()
        .loadNow(
            keys.stream()
                .map(key -> residence.coldKey(0, Slot.of(key.array()), key, true))
                .toList());
    return null;
  }

  private void evictAll(Storage storage) {
    while (new Residence(storage.keyspace()).evictSome(random, clock.wallMs()) > 0) {}
  }

  private void push(Storage storage, Bytes key, int elements) throws IOException {
    feed(
        storage,
        txn ->
            Collections.nCopies(elements, ELEMENT)
                .forEach(txn.edit(CollectionType.LIST, key)::pushLast));
  }

  /// The groups of a stream lie on the heap, and are read with it.
  private void addGroups(Storage storage, Bytes key, int groups) throws IOException {
    feed(
        storage,
        txn -> {
          for (int i = 0; i < groups; i++) {
            Bytes name = Bytes.of(new byte[ELEMENT.length() + i]);
            txn.edit(CollectionType.STREAM, key)
                .apply(new StreamChange.PutGroup(name, StreamId.MIN, 0));
          }
        });
  }

  /// A frame of the primary, which appends to the same log.
  private void feed(Storage storage, Consumer<OwnedTxn> work) throws IOException {
    try (OwnedTxn txn = new OwnedTxn(primary, storage.log().appender())) {
      txn.begin(0, clock.wallMs());
      txn.lockAll();
      work.accept(txn);
      txn.commit();
      txn.unlock();
    }
    storage.log().flush();
  }
}
