package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.digest.Verification;
import io.trivet.storage.digest.VerificationStep;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.replay.StandbyApplier;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.time.SystemClock;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.KeyspaceModel;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.upkeep.EvictionPolicy;
import io.trivet.storage.upkeep.HousekeepingOptions;
import io.trivet.storage.value.Bytes;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A storage with eight threads for each stage, on the real file system and the real RocksDB (ADR
/// 0084). The primary is a keyspace in memory that appends to the same WAL on one thread.
@Timeout(120)
class ParallelStagesTest {

  private static final StorageOptions OPTIONS =
      StorageOptions.defaults()
          .withDatabases(2)
          .withStageThreads(8)
          .withLog(LogOptions.defaults().withRingBytes(16 << 20).withSegmentBytes(4 << 20))
          .withCheckpoint(CheckpointOptions.defaults().withIntervalMs(200))
          .withTickMs(10);
  private static final int TAGS = 40;
  private static final int FRAMES = 6_000;

  @TempDir Path directory;
  private final Keyspace primary = new Keyspace(2, 1);
  private Storage storage;
  private OwnedTxn writer;

  static LongStream seeds() {
    return TestSeeds.required(1).from(1).stream();
  }

  @BeforeEach
  void open() throws IOException {
    storage =
        Storage.open(
            directory,
            OPTIONS,
            new SystemClock(),
            new SplittableRandom(1),
            new StorageListener() {});
    storage.start(() -> Long.MAX_VALUE, () -> true, Thread.ofPlatform().daemon().factory());
    storage.keyspace().limits(Workload.SMALL);
    primary.limits(Workload.SMALL);
  }

  @AfterEach
  void close() throws IOException {
    storage.close();
    primary.free();
  }

  @Tag("servers")
  @ParameterizedTest
  @MethodSource("seeds")
  void aStandbyHasThePrimarysDigestsThroughAKillEvictionAndAPromotion(long seed)
      throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    StandbyApplier applier = follow();
    changeAtRandom(random, FRAMES);
    compare(applier);

    changeAtRandom(random, FRAMES);
    assertThat(applier.step()).as("frames are left").isTrue();
    storage.log().flush();
    writer.close();
    storage.close();
    open();
    applier = follow();
    storage.evictor().maxBytes(storage.keyspaceBytes() * 9 / 10);
    changeAtRandom(random, FRAMES);
    compare(applier);

    storage.evictor().maxBytes(0);
    changeAtRandom(random, FRAMES);
    while (applier.step()) {}
    writer.close();
    storage.beginEpoch(storage.log().lastEpoch() + 1);
    compare(follow());
    writer.close();
  }

  /// Write `i` goes to key `i % TAGS`, and database 1 gains and loses a key in turn.
  @Test
  void aReaderNeverSeesAWriteWithoutAllEarlierOnes() throws Exception {
    StandbyApplier applier = follow();
    for (int i = 0; i < 2 * FRAMES; i++) {
      Bytes number = Bytes.utf8(Integer.toString(i));
      Bytes key = key(i % TAGS, "last");
      change(0, key, txn -> txn.putString(key, number));
      change(1, number, txn -> txn.putString(number, number));
      if (i > 0) {
        Bytes former = Bytes.utf8(Integer.toString(i - 1));
        change(1, former, txn -> txn.remove(former));
      }
    }
    writer.close();
    AtomicBoolean isApplied = new AtomicBoolean();
    try (ExecutorService threads = Executors.newFixedThreadPool(2)) {
      Future<?> values = threads.submit(() -> readInOrder(isApplied));
      Future<?> counts = threads.submit(() -> count(isApplied));
      try {
        while (applier.step()) {}
      } finally {
        isApplied.set(true);
      }
      values.get();
      counts.get();
    }
  }

  @Test
  @Tag("servers")
  void aDemotionEndsEvictionAndExpiryOnAllThreads() throws IOException {
    storage.beginEpoch(1);
    writer = storage.transaction();
    Bytes value = Bytes.utf8("v".repeat(200));
    for (int i = 0; i < 4 * FRAMES; i++) {
      Bytes key = Bytes.utf8("key:" + i);
      long atMs = i % 2 == 0 ? KeyspaceTxn.NEVER : System.currentTimeMillis() + 100;
      change(0, key, txn -> txn.putString(key, value, atMs));
    }
    writer.close();
    storage
        .evictor()
        .options(
            HousekeepingOptions.defaults()
                .withPolicy(EvictionPolicy.ALLKEYS_LRU)
                .withMaxMemoryBytes(1));
    while (storage.keyspace().evictedKeys() == 0) {
      storage.memoryIsShort();
      Thread.onSpinWait();
    }

    storage.applier();
    long end = storage.log().appendedSequence();
    long keys = storage.keyspace().size(0);
    storage.log().flush();
    storage.close();
    assertThat(storage.log().appendedSequence()).isEqualTo(end);
    open();
    assertThat(storage.keyspace().size(0)).isEqualTo(keys).isLessThan(4 * FRAMES);
  }

  private Void readInOrder(AtomicBoolean isOver) throws IOException {
    try (OwnedTxn txn = storage.transaction()) {
      KeyspaceCheck reads = new KeyspaceCheck(txn, storage.coldReader()::loadNow);
      int newest = -1;
      for (int i = 0; !isOver.get(); i++) {
        KeyspaceModel.Held held = reads.read(0, key(i % TAGS, "last"), 1);
        int seen = held == null ? -1 : Integer.parseInt(held.value().toString());
        assertThat(seen).isGreaterThan(newest - TAGS);
        newest = Math.max(newest, seen);
      }
    }
    return null;
  }

  private void count(AtomicBoolean isOver) {
    try (OwnedTxn txn = storage.transaction()) {
      while (!isOver.get()) {
        txn.begin(1, 1);
        assertThat(txn.scan().size()).isBetween(0L, 2L);
        txn.commit();
      }
    }
  }

  /// Opens an epoch of the primary.
  private StandbyApplier follow() throws IOException {
    StandbyApplier applier = storage.applier();
    int epoch = storage.log().lastEpoch() + 1;
    storage.log().openEpoch(epoch);
    primary.epoch(epoch);
    writer = new OwnedTxn(primary, storage.log().appender());
    return applier;
  }

  /// Changes whose result depends on their order. A few span two slots, or flush a database.
  private void changeAtRandom(SplittableRandom random, int frames) {
    for (int i = 0; i < frames; i++) {
      int tag = random.nextInt(TAGS);
      Bytes string = key(tag, "string" + random.nextInt(3));
      Bytes value = Bytes.utf8("value" + random.nextInt(30));
      if (random.nextInt(700) == 0) {
        changeSeveralSlots(string, key(random.nextInt(TAGS), "string0"), random.nextInt(4) == 0);
      }
      int kind = random.nextInt(7);
      change(
          random.nextInt(2),
          string,
          txn -> {
            switch (kind) {
              case 0 -> txn.putString(string, value);
              case 1 -> txn.putRange(string, txn.stringLength(string), value);
              case 2 -> txn.remove(string);
              case 3 -> txn.edit(CollectionType.HASH, key(tag, "hash")).put(value, string);
              case 4 ->
                  txn.edit(CollectionType.ZSET, key(tag, "zset")).put(value, random.nextInt(9));
              default -> txn.edit(CollectionType.LIST, key(tag, "list")).pushLast(value);
            }
          });
    }
  }

  private void changeSeveralSlots(Bytes one, Bytes other, boolean flushes) {
    writer.begin(0, 1);
    writer.lockAll();
    writer.putRange(one, writer.stringLength(one), other);
    writer.putRange(other, writer.stringLength(other), one);
    if (flushes) {
      writer.databases().flush(1);
    }
    writer.commit();
    writer.unlock();
  }

  private void change(int database, Bytes key, Consumer<OwnedTxn> work) {
    writer.begin(database, System.currentTimeMillis());
    writer.lock(Slot.of(key.array()));
    work.accept(writer);
    writer.commit();
    writer.unlock();
  }

  /// The applier throws if a digest of the primary is not its own.
  private void compare(StandbyApplier applier) throws IOException {
    ModelStore noStore = new ModelStore(new SplittableRandom(1));
    try (VerificationStep digests =
        new VerificationStep(primary, writer, storage.log(), noStore, new SettableClock())) {
      for (int tag = 0; tag < TAGS; tag++) {
        int slot = Slot.of(key(tag, "").array());
        digests.begin(new Verification(slot, slot));
        digests.step(1, () -> true);
      }
    }
    while (applier.step()) {}
    assertThat(applier.appliedSequence()).isEqualTo(storage.log().appendedSequence());
    assertThat(applier.comparedSlots()).isEqualTo(TAGS);
  }

  private static Bytes key(int tag, String name) {
    return Bytes.utf8("{" + tag + "}" + name);
  }
}
