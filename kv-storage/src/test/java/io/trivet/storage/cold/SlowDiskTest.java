package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.CorruptStoreException;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Many threads over a disk whose reads take half a millisecond of simulated time, and wait at a
/// gate once the test has closed it. A row that is absent needs no disk.
@Timeout(20)
final class SlowDiskTest {
  private static final int KEYS = 400;
  private static final int THREADS = 32;
  private static final ThreadFactory DAEMONS = Thread.ofPlatform().daemon().factory();

  private final SimCheckpoint node = new SimCheckpoint();
  private final Keyspace keyspace = node.recovery.keyspace();
  private final AtomicLong nowNs = new AtomicLong();
  private final Clock clock = new WaitingClock();
  private final CheckpointStore disk =
      (CheckpointStore)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {CheckpointStore.class},
              (_, method, arguments) -> call(method, arguments));
  private final ColdReader reader = new ColdReader(keyspace, disk, clock, 1 << 14);
  private final Semaphore atGate = new Semaphore(0);
  private volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);
  private volatile Map<Bytes, byte[]> rows = Map.of();
  private volatile boolean doFiltersLie;

  SlowDiskTest() throws IOException {}

  @BeforeEach
  void learnThatTheDiskIsSlow() throws IOException {
    for (int i = 0; i < KEYS; i++) {
      node.set("key" + i, "value" + i);
    }
    node.checkpoint();
    node.evictAll();
    rows = node.store.rows();
    keyspace.room((_, _) -> true);
    reader.start(new ReaderThreads(2, THREADS), DAEMONS);
    assertThat(load(keys(KEYS - 20, KEYS)).join()).isNull();
    closeGate();
  }

  @AfterEach
  void close() {
    gate.complete(true);
    reader.close();
    TableAudit.check(keyspace);
    node.close();
  }

  @Test
  void theKeysOfOneRequestAreReadSideBySide() throws InterruptedException {
    var done = load(keys(0, 100));
    atGate.acquire(THREADS);
    assertThat(done).isNotDone();
    gate.complete(true);
    assertThat(done.join()).isNull();
    assertThat(keys(0, 100)).noneMatch(node.residence::lacks);
  }

  @Test
  void soAreTheGuessesOfAPipeline() throws InterruptedException {
    List<ColdKey> keys = new ArrayList<>(keys(0, 1));
    for (ColdKey key : keys(1, 16)) {
      keys.add(new ColdKey(0, key.slot(), key.key(), key.departures(), false, List.of(), true));
    }
    var done = load(keys);
    atGate.acquire(16);
    gate.complete(true);
    assertThat(done.join()).isNull();
    assertThat(keys(0, 16)).noneMatch(node.residence::lacks);
  }

  @Test
  void anAbsentKeyDoesNotWaitBehindReads() throws InterruptedException {
    var slow = load(keys(0, 200));
    atGate.acquire(THREADS);
    assertThat(load(List.of(key("{key0}new"))).join()).isNull();
    assertThat(node.residence.lacks(key("{key0}new"))).isFalse();
    assertThat(slow).isNotDone();
  }

  /// RocksDB's hint says the same of a row that it cannot read.
  @Test
  void aWrongHintHidesNeitherAKeyNorItsCorruption() throws IOException {
    doFiltersLie = true;
    gate.complete(true);
    damage("key1");
    assertThat(load(keys(0, 1)).join()).isNull();
    assertThat(node.get("key0")).isEqualTo("value0");
    assertThat(load(keys(1, 2)).join()).isInstanceOf(CorruptStoreException.class);
  }

  @Test
  void manyWhoMissOneKeyCauseOneReadAndHoldUpNobody() throws InterruptedException {
    var same = IntStream.range(0, 3 * THREADS).mapToObj(_ -> load(keys(0, 1))).toList();
    atGate.acquire();
    CompletableFuture<Boolean> first = gate;
    gate = CompletableFuture.completedFuture(true);
    try {
      assertThat(load(keys(1, 2)).join()).isNull();
      assertThat(same).noneMatch(CompletableFuture::isDone);
    } finally {
      first.complete(true);
    }
    same.forEach(done -> assertThat(done.join()).isNull());
    assertThat(atGate.availablePermits()).as("reads after the first").isEqualTo(1);
  }

  @Test
  void aReplayReadsEvenAFewKeysSideBySide()
      throws IOException, InterruptedException, ExecutionException {
    try (ReadPool pool = new ReadPool("test-load", clock)) {
      BulkLoad loads =
          new BulkLoad(keyspace, disk, pool.start(new ReaderThreads(2, THREADS), DAEMONS), clock);
      gate.complete(true);
      loads.prefetch(keys(100, 120));
      closeGate();
      FutureTask<Boolean> replay =
          new FutureTask<>(() -> {
            loads.prefetch(keys(0, THREADS));
            return keys(0, THREADS).stream().noneMatch(node.residence::lacks);
          });
      DAEMONS.newThread(replay).start();
      try {
        atGate.acquire(THREADS);
      } finally {
        gate.complete(true);
      }
      assertThat(replay.get()).isTrue();
    }
  }

  /// Requests overlap, one row is corrupt, and the reader closes while some are in flight.
  @Test
  void everyRequestEndsOnceAndTellsTheTruth() throws InterruptedException {
    gate.complete(true);
    damage("key7");
    SplittableRandom random = new SplittableRandom(1);
    Semaphore ended = new Semaphore(0);
    AtomicInteger wrong = new AtomicInteger();
    for (int i = 0; i < 600; i++) {
      int from = random.nextInt(KEYS);
      List<ColdKey> keys = keys(from, from + 1 + random.nextInt(20));
      boolean isCorrupt = keys.contains(key("key7"));
      ColdReader.Completion check =
          failure -> {
            boolean isRight =
                failure == null
                    ? keys.stream().noneMatch(node.residence::lacks)
                    : isCorrupt || String.valueOf(failure.getMessage()).contains("closing");
            wrong.addAndGet(isRight ? 0 : 1);
            ended.release();
          };
      assertThat(reader.load(keys, check)).isTrue();
    }
    ended.acquire(300);
    reader.close();
    assertThat(ended.availablePermits()).isEqualTo(300);
    assertThat(wrong).hasValue(0);
  }

  /// Otherwise many half-read collections could take all the room, and none would finish.
  @Test
  void aCollectionTakesItsTurnBeforeItTakesRoom() throws StoreException {
    List<String> calls = new ArrayList<>();
    ReadRoom room =
        (ReadRoom)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReadRoom.class},
                (_, method, _) -> calls.add(method.getName()));
    try (ReadRoom.Part part = new ReadRoom.Part(room)) {
      part.add(ReadRoom.Part.BYTES_AT_ONCE);
      part.add(ReadRoom.Part.BYTES_AT_ONCE);
    }
    assertThat(calls).startsWith("beginLarge", "take", "take").endsWith("endLarge");
  }

  private void closeGate() {
    gate = new CompletableFuture<>();
    atGate.drainPermits();
  }

  private void damage(String name) {
    ColdKey key = key(name);
    long order = node.residence.order(key.key());
    node.store.damage(
        new StoreKey().entry(0, key.slot(), order, key.key().array()).copy(), new byte[3]);
  }

  private @Nullable Object call(Method method, Object[] arguments) {
    if (method.getName().equals("with")) {
      return disk;
    }
    if (method.getName().equals("isTiered") || method.getName().equals("mayDefer")) {
      return false;
    }
    if (method.getName().equals("describe")) {
      return "the slow disk";
    }
    byte[] value = rows.get(Bytes.of((byte[]) arguments[0]));
    if (method.getName().equals("mayHave")) {
      return value != null && !doFiltersLie;
    }
    if (value == null) {
      return null;
    }
    CompletableFuture<Boolean> met = gate;
    atGate.release();
    met.join();
    nowNs.addAndGet(500_000);
    return value.clone();
  }

  private CompletableFuture<@Nullable StoreException> load(List<ColdKey> keys) {
    CompletableFuture<@Nullable StoreException> done = new CompletableFuture<>();
    assertThat(reader.load(keys, done::complete)).isTrue();
    return done.orTimeout(10, TimeUnit.SECONDS);
  }

  private List<ColdKey> keys(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> key("key" + i)).toList();
  }

  private ColdKey key(String name) {
    Bytes key = Bytes.utf8(name);
    return node.residence.coldKey(0, Slot.of(key.array()), key, true);
  }

  /// All its time is spent waiting.
  private final class WaitingClock implements Clock {
    @Override
    public long wallMs() {
      return node.clock.wallMs();
    }

    @Override
    public long monotonicNs() {
      return nowNs.get();
    }

    @Override
    public long threadCpuNs() {
      return 0;
    }
  }
}
