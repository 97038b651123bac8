package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.digest.Verification;
import io.trivet.storage.disk.SimCrash;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.image.ImageSource;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.SlotDroppedException;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.memory.Native;
import io.trivet.storage.snapshot.RunningClone;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.SnapshotMaker;
import io.trivet.storage.snapshot.SnapshotSettings;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.time.SystemClock;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ListValue;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The storage's side of a split, on real files: the clone, its adoption, and both halves' trims.
@Timeout(60)
final class SplitTest {

  private static final SlotSpan LOWER = new SlotSpan(0, 8192);
  private static final SlotSpan UPPER = new SlotSpan(8192, Slot.COUNT);
  private static final StorageOptions OPTIONS = SimStorage.SMALL_LOG;
  private static final ThreadFactory THREADS = Thread.ofPlatform().daemon().factory();
  private static final int KEYS = 200;

  private final SystemClock clock = new SystemClock();
  private final AtomicLong committed = new AtomicLong();
  private Path root;
  private Path child;
  private TestNode parent;

  @BeforeEach
  void startParent(@TempDir Path directory) throws IOException {
    root = directory;
    child = root.resolve("child");
    parent = TestNode.primary(root.resolve("parent"), OPTIONS, committed::get);
    write(0, KEYS / 2);
    parent.storage().checkpointNow(TestNode.TIMEOUT_MS);
  }

  @AfterEach
  void stopParent() throws IOException {
    parent.close();
  }

  @Test
  void cloneThatCrashesAfterItsSyncBecomesTheChildWithAllWrites() throws IOException {
    Path crashed = root.resolve("crashed");
    long end;
    try (RunningClone clone = beginClone()) {
      write(KEYS / 2, KEYS - 10);
      assertThat(clone.lagBytes()).isPositive();
      while (clone.step()) {}
      assertThat(clone.lagBytes()).isZero();
      end = write(KEYS - 10, KEYS);
      assertThat(clone.syncThrough(end + 1_000)).as("frames that the source lacks").isFalse();
      assertThat(clone.syncThrough(end)).isTrue();
      assertThat(clone.durableSequence()).isEqualTo(end);
      copyAsItIs(CloneInstall.clonePath(child), CloneInstall.clonePath(crashed));
    }
    Files.move(CloneInstall.clonePath(crashed), crashed.resolve(CloneInstall.ADOPTED));
    CloneInstall.recover(crashed);
    assertThat(DataDirectory.hasData(crashed)).isTrue();
    ShardSplit split = new ShardSplit(1, LOWER, 2, UPPER, end);

    try (TestNode node = TestNode.start(crashed, OPTIONS)) {
      assertThat(node.storage().log().appendedSequence()).isEqualTo(end);
      assertThat(SlotTrim.append(node.storage(), UPPER, split, 1)).isGreaterThan(end);
      assertHasOnly(node, UPPER);
    }
    committed.set(SlotTrim.append(parent.storage(), LOWER, split, 1));
    assertHasOnly(parent, LOWER);
    assertThat(SlotTrim.append(parent.storage(), LOWER, split, 1)).as("a second frame").isZero();
    assertThatThrownBy(() -> SlotTrim.append(parent.storage(), SlotSpan.ALL, null, 1))
        .hasMessageContaining("cannot serve");
    assertThat(crashed).isDirectoryNotContaining("glob:**/clone*");
  }

  /// A rename changes two directories, and a power cut may leave only the target's change.
  @Test
  void adoptionWhoseOldNamesSurviveAPowerCutKeepsTheChildsLaterWrites() throws IOException {
    Path crashed = root.resolve("crashed");
    Path oldNames = root.resolve("old-names");
    try (RunningClone clone = beginClone()) {
      assertThat(clone.syncThrough(write(KEYS / 2, KEYS))).isTrue();
      copyAsItIs(CloneInstall.clonePath(child), CloneInstall.clonePath(crashed));
      copyAsItIs(CloneInstall.clonePath(child), oldNames);
    }
    CloneInstall.adopt(crashed);
    long end;
    try (TestNode node = TestNode.start(crashed, OPTIONS)) {
      end = SlotTrim.append(node.storage(), UPPER, null, 1);
      node.stop();
    }
    Files.move(oldNames, crashed.resolve(CloneInstall.ADOPTED));

    CloneInstall.recover(crashed);

    assertThat(crashed).isDirectoryNotContaining("glob:**/clone*");
    try (TestNode node = TestNode.start(crashed, OPTIONS)) {
      assertThat(node.storage().log().appendedSequence()).isGreaterThanOrEqualTo(end);
      assertHasOnly(node, UPPER);
    }
  }

  /// The child has the rows only under a key of a slot that it drops.
  @Test
  void childKeepsACollectionThatWasRenamedIntoItsSlotsDuringTheClone() throws IOException {
    Bytes source = keysIn(LOWER).iterator().next();
    Bytes target = keysIn(UPPER).iterator().next();
    List<Bytes> elements = IntStream.range(0, 200).mapToObj(SplitTest::key).toList();
    ListValue list = ListValue.create();
    elements.forEach(element -> list.pushLast(element, Workload.SMALL));
    change(parent, txn -> txn.putCollection(source, list, KeyspaceTxn.NEVER));
    committed.set(parent.storage().log().flush());
    parent.storage().checkpointNow(TestNode.TIMEOUT_MS);
    Path crashed = root.resolve("crashed");
    try (RunningClone clone = beginClone()) {
      change(parent, txn -> txn.move(source, 0, target));
      assertThat(parent.storage().keyspace().transfers().hasPending()).isTrue();
      committed.set(parent.storage().log().flush());
      assertThat(clone.syncThrough(committed.get())).isTrue();
      copyAsItIs(CloneInstall.clonePath(child), CloneInstall.clonePath(crashed));
    }
    Files.move(CloneInstall.clonePath(crashed), crashed.resolve(CloneInstall.ADOPTED));
    CloneInstall.recover(crashed);
    try (TestNode node = TestNode.start(crashed, OPTIONS)) {
      SlotTrim.append(node.storage(), UPPER, null, 1);
      node.stop();
    }

    try (TestNode node = TestNode.start(crashed, OPTIONS)) {
      assertThat(node.storage().startReport().replayedBytes()).isZero();
      change(
          node,
          txn ->
              assertThat(
                      IntStream.range(0, 200)
                          .mapToObj(txn.view(CollectionType.LIST, target)::get)
                          .toList())
                  .isEqualTo(elements));
    }
  }

  /// Runs a transaction under all slot locks, again after each miss.
  private static void change(TestNode node, Consumer<KeyspaceTxn> work) throws IOException {
    try (OwnedTxn txn = node.storage().transaction()) {
      while (true) {
        txn.begin(0, node.nowMs());
        txn.lockAll();
        List<ColdKey> missed;
        try {
          work.accept(txn);
          return;
        } catch (ColdMissException e) {
          missed = e.keys();
        } finally {
          txn.commit();
          txn.unlock();
        }
        node.storage().coldReader().loadNow(missed);
      }
    }
  }

  @Test
  void cloneIsNearOnlyAfterItHasCheckpointedALongWal() throws IOException {
    try (RunningClone clone = beginClone()) {
      write(KEYS, 8_000);
      assertThat(clone.lagBytes()).isGreaterThan(300_000);
      while (clone.step() || !clone.isNear()) {
        LockSupport.parkNanos(1_000_000); // until the test's timeout
      }

      assertThat(clone.replayBytes()).isLessThanOrEqualTo(256 << 10);
    }
  }

  @Test
  void cloneTakesNothingUncommittedAndNothingOfALaterEpoch() throws IOException {
    try (RunningClone clone = beginClone()) {
      long before = committed.get();
      try (TestNode.Client client = parent.client()) {
        client.put(key(0), key(1));
      }
      assertThat(clone.step()).isFalse();
      assertThat(clone.syncThrough(before)).isTrue();

      parent.storage().beginEpoch(2);
      committed.set(SlotTrim.append(parent.storage(), LOWER, null, 1));
      assertThatThrownBy(clone::step).hasMessageContaining("epoch 2");
    }
  }

  @Test
  void discardedCloneLeavesNoFileNoPinAndNoMemoryShare() throws IOException {
    int shares = OPTIONS.memory().shares();
    GroupLog log = parent.storage().log();
    log.retainedBytes(0);
    try (RunningClone _ = beginClone()) {
      assertThat(OPTIONS.memory().shares()).isEqualTo(shares + 1);
      assertThatThrownBy(this::beginClone).hasMessageContaining("adopted or discarded");
      writeRandom(30, 100_000);
      assertThat(log.firstSequence()).isZero();
    }
    CloneInstall.discard(child);
    writeRandom(1, 1);

    assertThat(log.firstSequence()).isPositive();
    assertThat(child).isEmptyDirectory();
    assertThat(OPTIONS.memory().shares()).isEqualTo(shares);
  }

  @Test
  void shardThatWasNeverSplitWritesNoFrame() throws IOException {
    try (TestNode node = TestNode.start(root.resolve("lower"), OPTIONS);
        TestNode.Client client = node.client()) {
      client.put(Bytes.utf8("b"), key(0)); // slot 3300
      assertThat(SlotTrim.append(node.storage(), LOWER, null, 1)).isZero();
      node.storage().checkpointNow(TestNode.TIMEOUT_MS);
      byte[] manifest = node.storage().store().get(new byte[] {StoreKey.MANIFEST});
      assertThat(manifest).as("format 1").startsWith(0, 0, 0, 1);
    }
  }

  @Test
  void snapshotReplaysTheFrameAndAgreesWithTheDigestsAfterIt() throws IOException {
    write(KEYS / 2, KEYS);
    try (ImageSource image =
        ImageSource.make(parent.storage(), new SplittableRandom(1), Long.MAX_VALUE)) {
      long end = committed.get();
      long trimmed = SlotTrim.append(parent.storage(), LOWER, null, 1);
      int slot =
          IntStream.range(0, KEYS)
              .map(i -> Slot.of(key(i).array()))
              .filter(UPPER::contains)
              .min()
              .orElseThrow();
      Verification digests = parent.storage().verify(slot, slot);
      while (digests.isActive()) {
        Thread.yield();
      }
      assertThat(digests.isDone()).isTrue();
      assertThat(digests.keys()).isZero();

      assertThat(replayed(image, Long.MAX_VALUE, LOWER)).isEqualTo(keysIn(LOWER));
      assertThat(replayed(image, end, UPPER)).as("without the frame").isEqualTo(keysIn(UPPER));
      assertThatThrownBy(() -> replayed(image, trimmed, UPPER))
          .hasMessageContaining("lacks a split");
    }
  }

  @Test
  void diskSpaceComesBackWithoutFurtherWrites() throws IOException {
    writeRandom(200, 10_000);
    long before = parent.storage().storeFigures().fileBytes();
    committed.set(SlotTrim.append(parent.storage(), new SlotSpan(0, 2048), null, 1));
    parent.storage().checkpointNow(TestNode.TIMEOUT_MS);

    assertThat(parent.storage().keyspaceBytes()).isLessThan(before / 3);
    while (parent.storage().storeFigures().fileBytes() > before / 3) {
      LockSupport.parkNanos(1_000_000); // until the test's timeout
    }
  }

  @Test
  void adoptionThatIsInterruptedAnywhereIsFinishedByTheNextStart() throws IOException {
    for (long call = 0; ; call++) {
      SplittableRandom random = new SplittableRandom(call);
      SimFolders folders = new SimFolders(random);
      for (String name :
          List.of(CloneInstall.ADOPTED, "clone.adopted/wal", "clone.adopted/checkpoint")) {
        folders.with(name, new SimDisk(random.split()));
      }
      folders.crashAt(call);
      try {
        CloneInstall.finish(folders);
        assertThat(call).isGreaterThan(5);
        return;
      } catch (SimCrash _) {
        folders.losePower();
      }
      CloneInstall.finish(folders);
      assertThat(folders.names()).as("crash at call %d", call).containsExactly("checkpoint", "wal");
    }
  }

  /// Its clock stands still, so it neither syncs nor checkpoints on its own.
  private RunningClone beginClone() throws IOException {
    return RunningClone.begin(
        parent.storage(), 1, committed::get, child, new SettableClock(), THREADS);
  }

  private Set<Bytes> replayed(ImageSource image, long limit, SlotSpan slots) throws IOException {
    Path folder = Files.createTempDirectory(root, "snapshot");
    ImageManifest manifest = image.manifest();
    copyAsItIs(parent.storage().imageDirectory(manifest.id()), SnapshotMaker.imageFolder(folder));
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    try (LogReader reader = parent.storage().log().reader(manifest.redoSequence(), 1 << 16)) {
      for (int bytes; (bytes = reader.read(limit)) > 0; ) {
        byte[] batch = new byte[bytes];
        Native.copyOut(reader.address(), batch, 0, bytes);
        frames.write(batch);
      }
    }
    Set<Bytes> keys = new TreeSet<>();
    try (SnapshotMaker maker =
        SnapshotMaker.begin(folder, manifest, new SnapshotSettings(1 << 26, clock, THREADS))) {
      maker.replay("the log", new ByteArrayInputStream(frames.toByteArray()), (_, _) -> true);
      maker.keepOnly(slots);
      try (Snapshot snapshot = maker.finish()) {
        snapshot.forEach(0, key -> keys.add(key.key()));
        assertThat(snapshot.keys()).isEqualTo(keys.size());
        assertThat(snapshot.slots()).isEqualTo(slots);
      }
    }
    return keys;
  }

  private static void assertHasOnly(TestNode node, SlotSpan slots) throws IOException {
    Set<Bytes> kept = keysIn(slots);
    assertThat(node.storage().keyspace().size(0)).isEqualTo(kept.size());
    for (int i = 0; i < KEYS; i++) {
      Bytes key = key(i);
      try (OwnedTxn txn = node.storage().transaction();
          TestNode.Client client = node.client()) {
        if (kept.contains(key)) {
          assertThat(client.get(key)).isEqualTo(key);
        } else {
          txn.begin(0, 1);
          txn.lock(Slot.of(key.array()));
          assertThatThrownBy(() -> txn.exists(key)).isInstanceOf(SlotDroppedException.class);
          txn.commit();
          txn.unlock();
          assertThat(txn.scan().randomKey(new SplittableRandom(i))).isIn(kept);
        }
      }
    }
  }

  private long write(int from, int to) throws IOException {
    try (TestNode.Client client = parent.client()) {
      for (int i = from; i < to; i++) {
        client.put(key(i), key(i));
      }
    }
    committed.set(parent.storage().log().flush());
    return committed.get();
  }

  /// Writes values that do not compress, and checkpoints them.
  private void writeRandom(int keys, int valueBytes) throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    try (TestNode.Client client = parent.client()) {
      for (int i = 0; i < keys; i++) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        client.put(key(i), Bytes.of(value));
      }
    }
    committed.set(parent.storage().log().flush());
    parent.storage().checkpointNow(TestNode.TIMEOUT_MS);
  }

  /// Leaves in `target` what a kill of the process would leave now, of a storage at rest.
  private static void copyAsItIs(Path source, Path target) throws IOException {
    Files.createDirectories(target);
    try (Stream<Path> files = Files.list(source)) {
      for (Path file : files.toList()) {
        Path copy = target.resolve(file.getFileName());
        if (Files.isDirectory(file)) {
          copyAsItIs(file, copy);
        } else if (!file.getFileName().toString().startsWith("spare")) {
          Files.copy(file, copy);
        }
      }
    }
  }

  private static Set<Bytes> keysIn(SlotSpan slots) {
    return IntStream.range(0, KEYS)
        .mapToObj(SplitTest::key)
        .filter(key -> slots.contains(Slot.of(key.array())))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static Bytes key(int number) {
    return Bytes.utf8("key:" + number);
  }
}
