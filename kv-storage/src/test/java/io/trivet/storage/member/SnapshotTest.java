package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.cold.PageEviction;
import io.trivet.storage.disk.DirectoryLockedException;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.image.ImageFile;
import io.trivet.storage.image.ImageSource;
import io.trivet.storage.key.Slot;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.memory.Native;
import io.trivet.storage.snapshot.ContentDigest;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotMaker;
import io.trivet.storage.snapshot.SnapshotSettings;
import io.trivet.storage.snapshot.StoredValue;
import io.trivet.storage.time.SystemClock;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.KeyspaceModel;
import io.trivet.storage.txn.KeyspaceModel.Held;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StreamModel;
import io.trivet.testing.TestSeeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Snapshots of a storage that is written to, against a model, on the real file system and the real
/// RocksDB. `-Dtrivet.seeds=N` tries more seeds.
class SnapshotTest {

  private static final int DATABASES = 3;
  private static final long MEMORY_BYTES = 1 << 20;
  private static final SnapshotSettings SETTINGS =
      new SnapshotSettings(MEMORY_BYTES, new SystemClock(), Thread.ofPlatform().daemon().factory());
  private static final StorageOptions OPTIONS =
      StorageOptions.defaults()
          .withDatabases(DATABASES)
          .withLog(LogOptions.defaults().withRingBytes(1 << 16).withSegmentBytes(1 << 18))
          .withCheckpoint(new CheckpointOptions(1, 1 << 14, 700, 4096));

  @TempDir Path directory;

  private final KeyspaceModel model = new KeyspaceModel(DATABASES);

  /// What was there after each frame. The node's own frames only remove fields that are due.
  private final NavigableMap<Long, KeyspaceModel> history = new ConcurrentSkipListMap<>();

  static LongStream seeds() {
    return TestSeeds.required(1).from(1).stream();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void anImageAndItsLogGiveTheDataAsOfAnySequence(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    Workload workload =
        new Workload(random.split(), 60, 400).withStringEdits(40_000).withPagedEdits();
    try (TestNode node = start("node")) {
      workUntilPaged(node, workload, seed);
      try (ImageSource image = ImageSource.make(node.storage(), random, Long.MAX_VALUE)) {
        work(node, workload, 400);
        byte[] log = log(node, image.manifest().redoSequence());
        List<Long> moments = List.copyOf(history.tailMap(image.manifest().endSequence()).keySet());
        for (long moment :
            List.of(moments.getFirst(), moments.get(random.nextInt(1, moments.size())))) {
          try (SnapshotMaker maker = begin(node, image, "at-" + moment)) {
            maker.replay("half", new ByteArrayInputStream(log), (end, _) -> end <= moment - 999);
            maker.replay("all", new ByteArrayInputStream(log), (end, _) -> end <= moment);
            try (Snapshot snapshot = maker.finish()) {
              assertThat(snapshot.sequence()).isEqualTo(moment);
              check(snapshot);
            }
          }
          try (TestNode restored = start("at-" + moment);
              OwnedTxn txn = restored.storage().transaction()) {
            new KeyspaceCheck(txn, restored.storage().coldReader()::loadNow)
                .equal(history.get(moment), restored.nowMs());
          }
        }
      }
    }
  }

  @Tag("simulations")
  @ParameterizedTest
  @MethodSource("seeds")
  void aRunningStorageIsTakenAtOneSequenceWhileWritesGoOn(long seed) throws Exception {
    Workload workload = new Workload(new SplittableRandom(seed), 60, 400).withPagedEdits();
    AtomicBoolean isDone = new AtomicBoolean();
    try (TestNode node = start("node");
        ExecutorService writer = Executors.newSingleThreadExecutor()) {
      workUntilPaged(node, workload, seed);
      Future<?> writes =
          writer.submit(() -> {
            while (!isDone.get() && history.size() < 5000) {
              work(node, workload, 1);
            }
            return null;
          });
      try (Snapshot snapshot = take(node, "snapshot")) {
        isDone.set(true);
        writes.get();
        check(snapshot);
      } finally {
        isDone.set(true);
      }
    }
  }

  @Test
  void whatIsNotCommittedIsLeftOut() throws IOException {
    AtomicLong committed = new AtomicLong();
    Workload workload = new Workload(new SplittableRandom(3), 60, 400);
    try (TestNode node = TestNode.primary(directory.resolve("node"), OPTIONS, committed::get)) {
      work(node, workload, 200);
      committed.set(history.lastKey());
      work(node, workload, 100);
      try (Snapshot snapshot =
          SnapshotMaker.ofRunning(
              node.storage(), committed::get, directory.resolve("s"), SETTINGS)) {
        assertThat(snapshot.sequence()).isEqualTo(committed.get());
        check(snapshot);
      }
    }
  }

  @Test
  void aStoppedFolderGivesAllThatItHasAndARunningOneIsRefused() throws IOException {
    Path source = directory.resolve("node");
    try (TestNode node = start("node")) {
      work(node, new Workload(new SplittableRandom(4), 60, 400), 300);
      assertThatThrownBy(() -> SnapshotMaker.ofStopped(source, directory.resolve("no"), SETTINGS))
          .isInstanceOf(DirectoryLockedException.class);
    }
    try (Snapshot snapshot = SnapshotMaker.ofStopped(source, directory.resolve("s"), SETTINGS)) {
      assertThat(snapshot.sequence()).isEqualTo(history.lastKey());
      check(snapshot);
    }
  }

  @Test
  void aLogThatIsDamagedOrHasAGapOrEndsEarlyIsRefused() throws IOException {
    StorageOptions lazy =
        OPTIONS.withCheckpoint(CheckpointOptions.defaults().withIntervalMs(1 << 30));
    try (TestNode node = TestNode.start(directory.resolve("node"), lazy)) {
      work(node, new Workload(new SplittableRandom(5), 60, 400), 50);
      node.storage().log().flush();
      try (ImageSource image = ImageSource.make(node.storage(), new SplittableRandom(5), 1L << 30);
          SnapshotMaker maker = begin(node, image, "s")) {
        byte[] log = log(node, 0);
        byte[] flipped = log.clone();
        flipped[log.length - 1] ^= 1;
        for (byte[] bad :
            List.of(log(node, history.firstKey()), flipped, Arrays.copyOf(log, log.length - 1))) {
          assertThatThrownBy(
                  () -> maker.replay("bad", new ByteArrayInputStream(bad), (_, _) -> true))
              .isInstanceOf(CorruptFrameException.class);
        }
        assertThatThrownBy(maker::finish).hasMessageContaining("inconsistent before sequence");
      }
    }
  }

  /// No replay reads the damaged block, and neither does the opening of the store.
  @Test
  void anImageWithARottenTableIsRefused() throws IOException {
    try (TestNode node = TestNode.start(directory.resolve("node"), StorageOptions.defaults());
        TestNode.Client client = node.client()) {
      SplittableRandom random = new SplittableRandom(8);
      client.put(Bytes.utf8("large"), randomBytes(random, 1 << 20), 0);
      node.storage().log().flush();
      node.storage().checkpointNow(TestNode.TIMEOUT_MS);
      try (ImageSource image = ImageSource.make(node.storage(), random, Long.MAX_VALUE)) {
        String name =
            Collections.max(image.manifest().files(), Comparator.comparingLong(ImageFile::bytes))
                .name();
        Path table = node.storage().imageDirectory(image.manifest().id()).resolve(name);
        byte[] bytes = Files.readAllBytes(table);
        bytes[bytes.length / 2] ^= 1;
        Files.write(table, bytes);
        assertThatThrownBy(() -> begin(node, image, "s").close())
            .hasMessageContainingAll("checkpoint corrupt in " + name, "an earlier backup");
      }
    }
  }

  @Test
  void dataLargerThanMemoryIsReplayedAndReadInParts() throws IOException {
    SplittableRandom random = new SplittableRandom(6);
    try (TestNode node = start("node");
        ImageSource image = ImageSource.make(node.storage(), random, Long.MAX_VALUE);
        OwnedTxn txn = node.storage().transaction()) {
      node.storage().checkpointOptions(CheckpointOptions.defaults());
      for (int i = 0; i < 200; i++) {
        Bytes value = randomBytes(random, i == 0 ? 1_500_001 : 30_000);
        change(node, txn, Bytes.utf8("text" + i), key -> txn.putString(key, value));
        model.put(0, Bytes.utf8("text" + i), value, 0);
      }
      Set<Bytes> members = new TreeSet<>();
      SetValue set = SetValue.create();
      while (members.size() < 700) {
        Bytes member = randomBytes(random, 1000);
        members.add(member);
        set.add(member, EncodingLimits.defaults());
      }
      change(node, txn, Bytes.utf8("set"), key -> txn.putCollection(key, set, 0));
      model.put(0, Bytes.utf8("set"), members, 0);
      history.put(node.storage().log().appendedSequence(), model);
      byte[] log = log(node, image.manifest().redoSequence());
      long before = Native.allocatedBytes();
      try (SnapshotMaker maker = begin(node, image, "s")) {
        long atRest = Native.allocatedBytes();
        maker.replay("log", new ByteArrayInputStream(log), (_, _) -> true);
        assertThat(Native.allocatedBytes() - atRest).isLessThan(4 * MEMORY_BYTES);
        try (Snapshot snapshot = maker.finish()) {
          assertThat(check(snapshot)).as("most parts of a collection").isGreaterThan(2);
          assertThat(Native.allocatedBytes() - before).isLessThan(MEMORY_BYTES);
        }
      }
    }
  }

  @Test
  void theDigestSeesContentAndNotWhereOrHowItLies() throws IOException {
    try (TestNode small = start("small");
        TestNode other = start("other");
        TestNode empty = start("empty");
        OwnedTxn txn = other.storage().transaction()) {
      other.storage().keyspace().limits(EncodingLimits.defaults());
      work(small, new Workload(new SplittableRandom(7), 60, 40), 400, model, 1L << 45);
      work(
          other,
          new Workload(new SplittableRandom(7), 60, 40),
          400,
          new KeyspaceModel(DATABASES),
          1L << 45);
      Bytes more = Bytes.utf8("more");
      change(other, txn, more, key -> txn.putString(key, more, 1L << 46));
      try (TestNode.Client client = empty.client()) {
        client.put(more, more, 1L << 46);
      }
      try (Snapshot most = take(small, "most");
          Snapshot rest = take(empty, "rest");
          Snapshot all = take(other, "all")) {
        long whole = new ContentDigest(0).add(all).sum();
        assertThat(new ContentDigest(0).add(rest).add(most).sum()).isEqualTo(whole);
        assertThat(new ContentDigest(0).add(most).sum()).isNotEqualTo(whole);
        assertThat(new ContentDigest(1L << 46).add(rest).keys()).isZero();
      }
    }
  }

  /// Compares with the model at the snapshot's sequence; returns the most parts of a collection.
  private int check(Snapshot snapshot) throws IOException {
    KeyspaceModel expected = history.floorEntry(snapshot.sequence()).getValue();
    KeyspaceModel found = new KeyspaceModel(DATABASES);
    int[] mostParts = {0};
    snapshot.forEach(
        1_000, // behind the fields that the workload has made due, and before all else
        key -> {
          List<Object> parts = new ArrayList<>();
          found.put(key.database(), key.key(), plain(key.value(), parts), key.expiresAtMs());
          mostParts[0] = Math.max(mostParts[0], parts.size());
        });
    assertThat(snapshot.databases()).isEqualTo(DATABASES);
    assertThat(snapshot.libraries()).isEqualTo(expected.libraries());
    for (int database = 0; database < DATABASES; database++) {
      Map<Bytes, Held> keys = expected.database(database);
      assertThat(found.database(database)).isEqualTo(keys);
      assertThat(snapshot.keys(database).all()).isEqualTo(keys.size());
    }
    return mostParts[0];
  }

  @SuppressWarnings("unchecked") // the parts of one collection are of one kind
  private static Object plain(StoredValue value, List<Object> parts) throws IOException {
    switch (value) {
      case StoredValue.Text text -> {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        text.pieces().forEach(bytes::write);
        return Bytes.of(bytes.toByteArray());
      }
      case StoredValue.Elements elements -> {
        elements.parts().forEach(part -> parts.add(KeyspaceCheck.plain(part)));
        for (Object part : parts.subList(1, parts.size())) {
          if (parts.getFirst() instanceof Map<?, ?> map) {
            ((Map<Object, Object>) map).putAll((Map<?, ?>) part);
          } else {
            ((Collection<Object>) parts.getFirst()).addAll((Collection<?>) part);
          }
        }
        return parts.getFirst();
      }
      case StoredValue.Stream stream -> {
        StreamModel whole = StreamModel.withoutEntries(stream.index());
        stream
            .blocks()
            .forEach(block -> block.forEach(e -> whole.entries().put(e.id(), e.words())));
        return whole;
      }
    }
  }

  private Snapshot take(TestNode node, String name) throws IOException {
    Storage storage = node.storage();
    return SnapshotMaker.ofRunning(
        storage, storage.log()::writtenSequence, directory.resolve(name), SETTINGS);
  }

  private SnapshotMaker begin(TestNode node, ImageSource image, String name) throws IOException {
    Path folder = directory.resolve(name);
    Path target = Files.createDirectories(SnapshotMaker.imageFolder(folder));
    Path source = node.storage().imageDirectory(image.manifest().id());
    for (ImageFile file : image.manifest().files()) {
      Files.copy(source.resolve(file.name()), target.resolve(file.name()));
    }
    return SnapshotMaker.begin(folder, image.manifest(), SETTINGS);
  }

  private static byte[] log(TestNode node, long fromSequence) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    node.storage().log().flush();
    try (LogReader reader = node.storage().log().reader(fromSequence, 1 << 12)) {
      for (int length; (length = reader.read(Long.MAX_VALUE)) > 0; ) {
        byte[] frames = new byte[length];
        Native.copyOut(reader.address(), frames, 0, length);
        all.write(frames);
      }
    }
    return all.toByteArray();
  }

  private TestNode start(String name) throws IOException {
    TestNode node = TestNode.start(directory.resolve(name), OPTIONS);
    node.storage().keyspace().limits(Workload.SMALL);
    return node;
  }

  /// Begins below peer version 3, and goes on until collections of all types have had cold pages.
  private void workUntilPaged(TestNode node, Workload workload, long seed) throws IOException {
    PageEviction pages = new PageEviction();
    for (int round = 0; round < 4 || (round < 30 && !pages.hasMetAll()); round++) {
      node.storage().keyspace().hasOlderPeers(round == 0);
      work(node, workload, 100);
      node.storage().log().flush();
      node.storage().checkpointNow(TestNode.TIMEOUT_MS);
      pages.evict(node.storage().keyspace());
    }
    if (seed == 1) { // others may delete their keys before the conversion
      pages.assertMetAll();
    }
  }

  private void work(TestNode node, Workload workload, int steps) throws IOException {
    work(node, workload, steps, model, node.nowMs());
  }

  private void work(TestNode node, Workload workload, int steps, KeyspaceModel target, long nowMs)
      throws IOException {
    Storage storage = node.storage();
    try (OwnedTxn txn = storage.transaction()) {
      for (int i = 0; i < steps; i++) {
        long sequence = workload.step(txn, target, storage.coldReader()::loadNow, nowMs);
        history.put(sequence > 0 ? sequence : storage.log().appendedSequence(), target.copy());
        storage.log().endBatch();
        storage.committed();
      }
    }
  }

  private static void change(TestNode node, OwnedTxn txn, Bytes key, Consumer<Bytes> change)
      throws IOException {
    txn.begin(0, node.nowMs());
    txn.lock(Slot.of(key.array()));
    change.accept(key);
    txn.commit();
    txn.unlock();
    node.storage().log().endBatch();
  }

  private static Bytes randomBytes(SplittableRandom random, int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Bytes.of(bytes);
  }
}
