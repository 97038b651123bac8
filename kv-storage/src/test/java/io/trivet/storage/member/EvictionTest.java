package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.checkpoint.CheckpointSource;
import io.trivet.storage.checkpoint.DirtySink;
import io.trivet.storage.cold.Residence;
import io.trivet.storage.key.RecordKind;
import io.trivet.storage.key.Slot;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.page.RowSnapshot;
import io.trivet.storage.store.BlockCache;
import io.trivet.storage.store.EntryRow;
import io.trivet.storage.store.RocksOptions;
import io.trivet.storage.table.Loan;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.RowLocation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// More data than memory: what leaves memory comes back as it was.
@Tag("small-machines")
class EvictionTest {

  private static final long MIB = 1 << 20;
  private static final int ENOUGH_LOADS = 5000;
  private static final StorageOptions OPTIONS =
      StorageOptions.defaults()
          .withDatabases(1)
          .withLog(
              LogOptions.defaults()
                  .withRingBytes(1 << 20)
                  .withSegmentBytes(4 << 20)
                  .withRetainedBytes(0))
          .withRocks(
              RocksOptions.defaults()
                  .withCache(new BlockCache(4 * MIB))
                  .withWriteBufferBytes(4 * MIB))
          .withTickMs(10);

  @TempDir Path directory;

  @Test
  void fourTimesTheMemoryIsReadBackAsItWasWritten() throws IOException {
    int keys = 24_000;
    long bound = 8 * MIB;
    try (TestNode node = TestNode.start(directory, OPTIONS)) {
      Storage storage = node.storage();
      storage.evictor().maxBytes(storage.keyspaceBytes() + bound);
      try (TestNode.Client client = node.client()) {
        for (int i = 0; i < keys; i++) {
          client.put(Workload.key(i), value(i));
          makeRoomAtTimes(storage, i);
        }
        assertThat(storage.keyspace().size(0)).isEqualTo(keys);
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < keys; i++) {
          int number = random.nextInt(keys);
          assertThat(client.get(Workload.key(number))).isEqualTo(value(number));
          assertThat(client.get(Bytes.utf8("absent:" + i))).isNull();
          makeRoomAtTimes(storage, i);
        }
      }
      assertThat(storage.coldReader().loadedKeys()).isGreaterThan(keys / 2);
      assertThat(storage.keyspaceBytes()).isLessThan(storage.evictor().maxBytes() + MIB);
      node.stop();
    }
    try (TestNode node = TestNode.start(directory, OPTIONS);
        TestNode.Client client = node.client()) {
      assertThat(node.storage().startReport().replayedBytes()).isZero();
      assertThat(node.storage().keyspace().size(0)).isEqualTo(keys);
      for (int i = 0; i < keys; i += 7) {
        assertThat(client.get(Workload.key(i))).isEqualTo(value(i));
      }
    }
  }

  /// A command keeps what it needs until it runs: what it cannot have beside that is refused.
  @Test
  @Timeout(120)
  void largeStringsThatAreNeededTogetherStayWithinMemory() throws IOException {
    int keys = 12;
    byte[] large = new byte[(int) (2 * MIB)];
    try (TestNode node = TestNode.start(directory, OPTIONS);
        TestNode.Client client = node.client()) {
      Storage storage = node.storage();
      storage.evictor().maxBytes(storage.keyspaceBytes() + 8 * MIB);
      for (int i = 0; i < keys; i++) {
        client.put(Workload.key(i), Bytes.of(large));
        makeRoom(storage);
      }
      Residence residence = new Residence(storage.keyspace());
      for (int i = 0; i < keys; i++) {
        residence.keep(Workload.key(i));
      }
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < keys; i++) {
                  Bytes key = Workload.key(i);
                  int slot = Slot.of(key.array());
                  storage.coldReader().loadNow(List.of(residence.coldKey(0, slot, key, true)));
                }
              })
          .hasCauseInstanceOf(MemoryFullException.class);
      assertThat(storage.keyspaceBytes()).isLessThan(storage.evictor().maxBytes() * 5 / 4 + MIB);

      for (int i = 0; i < keys; i++) {
        residence.release(Workload.key(i));
      }
      for (int i = 0; i < keys; i++) {
        assertThat(client.get(Workload.key(i))).isEqualTo(Bytes.of(large));
      }
    }
  }

  /// Housekeeping makes the room that others wait for, so it cannot wait for any itself.
  @Test
  @Timeout(60)
  void aLargeStringInTheStoreExpiresWhileMemoryIsFull() throws IOException {
    SettableClock clock = new SettableClock();
    StorageListener listener = new StorageListener() {};
    try (TestNode node = TestNode.start(directory, OPTIONS, clock, listener);
        TestNode.Client client = node.client()) {
      Storage storage = node.storage();
      Bytes large = Bytes.of(new byte[(int) (4 * MIB)]);
      client.put(Workload.key(1), large, clock.wallMs() + 1000);
      letAllGo(storage);
      new Residence(storage.keyspace()).keep(Workload.key(2));
      client.put(Workload.key(2), large);
      storage.evictor().maxBytes(4 * MIB);

      clock.advanceMs(10_000);
      while (storage.keyspace().expiredKeys() == 0 && !Thread.currentThread().isInterrupted()) {
        Thread.onSpinWait();
      }
      assertThat(storage.keyspace().size(0)).isEqualTo(1);
    }
  }

  /// The limit may have been lowered since it was written.
  @Test
  @Timeout(60)
  void aStringThatIsLargerThanTheLimitCanBeReadAndOverwritten() throws IOException {
    try (TestNode node = TestNode.start(directory, OPTIONS);
        TestNode.Client client = node.client()) {
      Storage storage = node.storage();
      Bytes key = Workload.key(1);
      Bytes large = Bytes.of(new byte[(int) (8 * MIB)]);
      client.put(key, large);
      letAllGo(storage);
      storage.evictor().maxBytes(4 * MIB);
      assertThat(client.get(key)).isEqualTo(large);
      makeRoom(storage);
      assertThat(isResident(storage, key)).isFalse();
      client.put(key, value(1));
      assertThat(client.get(key)).isEqualTo(value(1));
    }
  }

  /// Threads that write, read and evict the same few keys meet every order of drain, commit, write,
  /// eviction and load: none ever sees less than was written before.
  @Test
  @Timeout(120)
  void noWriteIsHiddenByAnEntryThatComesBack()
      throws IOException, InterruptedException, ExecutionException {
    int writers = 3;
    StorageOptions options =
        OPTIONS.withCheckpoint(CheckpointOptions.defaults().withIntervalMs(1).withBatchBytes(2000));
    try (TestNode node = TestNode.start(directory, options);
        ExecutorService threads = Executors.newFixedThreadPool(writers)) {
      Storage storage = node.storage();
      storage.evictor().maxBytes(1); // everything clean leaves at once
      List<Future<?>> done = new ArrayList<>();
      for (int writer = 0; writer < writers; writer++) {
        int own = writer;
        done.add(threads.submit(() -> countUp(node, own)));
      }
      for (Future<?> each : done) {
        each.get();
      }
    }
  }

  @Test
  void nothingLeavesMemoryBeforeTheStoreKeepsIt() throws IOException {
    try (TestNode node = TestNode.start(directory, OPTIONS);
        TestNode.Client client = node.client()) {
      Storage storage = node.storage();
      Bytes key = Workload.key(1);
      int slot = Slot.of(key.array());
      CheckpointSource source = new CheckpointSource(storage.keyspace());
      Residence residence = new Residence(storage.keyspace());
      client.put(key, value(1));
      RandomGenerator random = new SplittableRandom(1);
      assertThat(residence.evictSome(random, 0)).as("dirty").isZero();
      assertThat(source.drain(slot, 0, MIB, new Deaf())).isEqualTo(CheckpointSource.DONE);
      for (int i = 0; i < 1000; i++) {
        assertThat(residence.evictSome(random, 0)).as("on its way").isZero();
      }
      assertThat(isResident(storage, key)).isTrue();
      source.stored(slot);
      assertThat(residence.evictSome(random, 0)).as("lost by a power cut").isZero();
      source.flushed(slot);
      assertThat(residence.evictSome(random, 0)).isPositive();
      assertThat(isResident(storage, key)).isFalse();
    }
  }

  private static Object countUp(TestNode node, int writer) throws IOException {
    SplittableRandom random = new SplittableRandom(writer);
    int keys = 200;
    int[] written = new int[keys];
    try (TestNode.Client client = node.client()) {
      for (int round = 1; node.storage().coldReader().loadedKeys() < ENOUGH_LOADS; round++) {
        int number = random.nextInt(keys);
        Bytes key = Bytes.utf8("{%d}:%d:%d".formatted(number % 2, writer, number));
        Bytes value = client.get(key);
        int seen = value == null ? 0 : ByteBuffer.wrap(value.array()).getInt();
        assertThat(seen).as("key %s", key).isEqualTo(written[number]);
        client.put(key, Bytes.of(ByteBuffer.allocate(4).putInt(round).array()));
        written[number] = round;
        node.storage().memoryIsShort();
      }
    }
    return written;
  }

  /// Each wait for the housekeeping costs a time slice where all processors are busy.
  private static void makeRoomAtTimes(Storage storage, int step) {
    if (step % 32 == 0) {
      makeRoom(storage);
    }
  }

  private static void makeRoom(Storage storage) {
    while (storage.evictor().isAbove()) {
      storage.memoryIsShort();
      Thread.onSpinWait();
    }
  }

  private static void letAllGo(Storage storage) throws IOException {
    storage.checkpointNow(TestNode.TIMEOUT_MS);
    long limit = storage.evictor().maxBytes();
    storage.evictor().maxBytes(1);
    while (storage.keyspace().cooledKeys() < storage.keyspace().size(0)) {
      storage.memoryIsShort();
      Thread.onSpinWait();
    }
    storage.evictor().maxBytes(limit);
  }

  private static boolean isResident(Storage storage, Bytes key) {
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, 0);
      txn.lock(Slot.of(key.array()));
      try {
        txn.requireResident(key);
        return true;
      } catch (ColdMissException e) {
        return false;
      } finally {
        txn.commit();
        txn.unlock();
      }
    }
  }

  private static Bytes value(int number) {
    byte[] value = new byte[1000 + number % 700];
    new SplittableRandom(number).nextBytes(value);
    return Bytes.of(value);
  }

  /// Takes entries and does nothing with them.
  private static final class Deaf implements DirtySink {
    @Override
    public void putChunked(Place place, long version, EntryRow entry) {}

    @Override
    public void copyRows(Place place, RowLocation from, RowLocation to, Stream<byte[]> names) {}

    @Override
    public void endParts(boolean isEntryNext) {}

    @Override
    public long bytes() {
      return 0;
    }

    @Override
    public void put(
        Place place, long version, RecordKind kind, long expiresAtMs, Content content) {}

    @Override
    public void putLent(Place place, long version, RecordKind kind, long expiresAtMs, Loan value) {}

    @Override
    public void putPages(Place place, RowSnapshot pages) {
      pages.close();
    }

    @Override
    public boolean part(Place place, CollectionValue collection, long bytes) {
      return true;
    }

    @Override
    public void delete(Place place, long version) {}

    @Override
    public void forget(long version) {}

    @Override
    public void storedKeys(int space, int slot, StoredKeys keys, long sequence) {}
  }
}
