package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.KeyDump;
import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFile;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.log.LogReceiver;
import io.trivet.storage.replay.StandbyApplier;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.ManifestStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceCheck;
import io.trivet.storage.txn.KeyspaceModel;
import io.trivet.storage.txn.ListEditor;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.Workload;
import io.trivet.storage.upkeep.EvictionPolicy;
import io.trivet.storage.upkeep.HousekeepingOptions;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A storage under `persistence none`, without threads (I11, I14, I21).
final class VolatileStorageTest {
  private static final int SEGMENT_BYTES = 1 << 16;
  private static final StorageOptions OPTIONS =
      StorageOptions.defaults()
          .withDatabases(3)
          .withEncodingLimits(Workload.SMALL)
          .withLog(
              LogOptions.defaults()
                  .withRingBytes(1 << 16)
                  .withSegmentBytes(SEGMENT_BYTES)
                  .withRetainedBytes(0));
  private static final Bytes KEY = Bytes.utf8("{a}key");
  private static final Bytes VALUE = Bytes.utf8("v".repeat(100));

  private final VolatileClones clones = new VolatileClones();
  private final SettableClock clock = new SettableClock(1_700_000_000_000L);
  private final KeyspaceModel model = new KeyspaceModel(3);

  @TempDir Path directory;
  private Storage primary;
  private StorageSteps steps;
  private OwnedTxn txn;

  /// Changes the primary in the middle of a dump.
  private interface Writes {
    void run() throws IOException;
  }

  @BeforeEach
  void start() throws IOException {
    primary = open("primary");
    steps = primary.startStepped(primary.log()::writtenSequence, () -> true);
    primary.beginEpoch(1);
    txn = primary.transaction();
  }

  @AfterEach
  void stop() throws IOException {
    txn.close();
    primary.close();
  }

  @Test
  void writesNoFileAndKeepsLittleOfTheWal() throws IOException {
    Workload workload = new Workload(new SplittableRandom(1), 50, 400);
    while (primary.log().appendedSequence() < 6 * SEGMENT_BYTES) {
      run(workload, 20);
      reclaim();
    }

    check(primary);
    assertThat(primary.log().appendedSequence() - primary.log().firstSequence())
        .isLessThan(2 * SEGMENT_BYTES);
    try (Stream<Path> files = Files.list(directory.resolve("primary"))) {
      assertThat(files.map(file -> file.getFileName().toString())).containsExactly("LOCK");
    }
  }

  @Test
  void deletedAndRolledBackKeysLeaveNothingBehind() throws IOException {
    change(() -> txn.putString(KEY, VALUE));
    long bytes = primary.keyspaceBytes();
    for (int i = 0; i < 100; i++) {
      Bytes key = Bytes.utf8("{a}" + i);
      change(() -> txn.putString(key, VALUE));
      change(() -> txn.remove(key));
      change(() -> {
        txn.keepUndo();
        txn.putString(Bytes.utf8("{a}undone" + key), VALUE);
        txn.takeBack();
      });
    }

    assertThat(primary.keyspaceBytes()).isEqualTo(bytes);
  }

  @Test
  void absenceDependsOnTheDeletionAndWatchSeesOnlyThatKey() throws IOException {
    Bytes neighbour = Bytes.utf8("{a}neighbour");
    long[] versions = new long[3];
    change(() -> versions[0] = txn.version(neighbour));
    change(() -> txn.putString(KEY, VALUE));
    long deletion = change(() -> txn.remove(KEY));

    change(() -> versions[1] = txn.version(KEY));
    assertThat(txn.observedSequence()).isEqualTo(deletion);
    assertThat(versions[1]).isEqualTo(deletion);
    change(() -> versions[2] = txn.version(neighbour));
    assertThat(versions[2]).isEqualTo(versions[0]);
  }

  @Test
  void isFullAtTheLimitAtOnceAndHasRoomAgainAfterAFlush() throws IOException {
    fill(1_000);
    primary.evictor().maxBytes(primary.keyspaceBytes() / 2);
    steps.keepHouse();
    assertThat(primary.evictor().isFull()).isTrue();
    assertThat(primary.keyspace().size(0)).isEqualTo(1_000);
    assertThat(primary.keyspace().cooledKeys()).isZero();

    txn.begin(0, clock.wallMs());
    txn.lockAll();
    txn.databases().flushAll();
    txn.commit();
    txn.unlock();
    assertThat(primary.evictor().isFull()).as("a write waits for the memory").isFalse();
    reclaim();
    assertThat(primary.keyspaceBytes()).isZero();
  }

  /// The first write after a promotion can come before the next turn of housekeeping.
  @Test
  void anEvictingCopyIsNotFullWhenItIsPromoted() throws IOException {
    fill(1_000);
    primary
        .evictor()
        .options(
            HousekeepingOptions.defaults()
                .withMaxMemoryBytes(primary.keyspaceBytes() / 2)
                .withPolicy(EvictionPolicy.ALLKEYS_LRU));
    primary.log().flush();
    primary.applier();
    steps.keepHouse();
    primary.beginEpoch(2);

    assertThat(primary.keyspace().size(0)).isEqualTo(1_000);
    assertThat(primary.evictor().isFull()).isFalse();
  }

  @Test
  void takesOnlyAnEqualPartOfTheNodeWhileAnotherCopyIsEmpty() throws IOException {
    primary.evictor().maxBytes(1_000_000);
    try (Storage _ = open("neighbour")) {
      assertThat(primary.evictor().limitBytes()).isEqualTo(500_000);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void dumpBesideWritesAndTheWalGiveAnExactCopy(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    Workload workload = new Workload(random, 60, 40);
    run(seed % 2 == 0 ? workload.withoutFlushes() : workload, 300);
    if (seed > 1) {
      reclaim();
    }
    run(workload, 20);

    try (Storage standby = resync(() -> run(workload, random.nextInt(8)))) {
      check(standby);
      TableAudit.check(standby.keyspace());
      assertThatThrownBy(() -> standby.truncateAfter(standby.log().appendedSequence() - 1))
          .isInstanceOf(StoreException.class);
    }
    try (Storage restarted = open("standby")) {
      assertThat(restarted.log().appendedSequence()).as("an image is loaded once").isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void listsThatAreRenamedByReferenceDuringADumpArriveWhole(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    primary.keyspace().allowsFormat4(true);
    Map<Bytes, Integer> lengths = new HashMap<>();
    Writes renames =
        () -> {
          for (int i = 0; i < 4; i++) {
            pushAndRename(random, lengths);
          }
        };
    for (int i = 0; i < 4; i++) {
      reclaim();
      renames.run();
    }

    try (Storage standby = resync(renames);
        OwnedTxn reader = OwnedTxn.unlogged(standby.keyspace())) {
      assertThat(standby.keyspace().size(0)).isEqualTo(lengths.size());
      assertThat(standby.keyspace().transfers().hasPending()).isFalse();
      reader.begin(0, clock.wallMs());
      reader.lockAll();
      Map<Bytes, Integer> found = new HashMap<>();
      lengths.keySet().forEach(key -> found.put(key, reader.collection(key).size()));
      reader.commit();
      reader.unlock();
      assertThat(found).isEqualTo(lengths);
    }
  }

  private void pushAndRename(SplittableRandom random, Map<Bytes, Integer> lengths)
      throws IOException {
    int number = random.nextInt(16);
    Bytes from = Bytes.utf8("list" + number);
    Bytes to = Bytes.utf8("list" + (number + random.nextInt(1, 16)) % 16);
    txn.begin(0, clock.wallMs());
    txn.lock(new int[] {Slot.of(from.array()), Slot.of(to.array())}, 2);
    ListEditor list = txn.edit(CollectionType.LIST, from);
    for (int i = random.nextInt(30, 60); i > 0; i--) {
      list.pushLast(VALUE);
    }
    lengths.remove(from);
    lengths.put(to, list.value().size());
    int before = txn.changedBytes();
    txn.move(from, 0, to);
    int logged = txn.changedBytes() - before;
    txn.commit();
    txn.unlock();
    primary.log().flush();
    assertThat(logged).isLessThan(100);
  }

  @Test
  void dumpMissesNoKeyOfATableThatGrowsAndShrinksMeanwhile() throws IOException {
    fill(6_000);
    reclaim();
    int[] round = {0};
    Writes churn =
        () -> {
          boolean adds = round[0]++ % 2 == 0;
          change(() -> {
            for (int i = 0; i < 3_000; i++) {
              Bytes key = Bytes.utf8("{a}churn" + i);
              if (adds) {
                txn.putString(key, Bytes.EMPTY);
              } else {
                txn.remove(key);
              }
            }
          });
        };

    try (Storage standby = resync(churn)) {
      assertThat(round[0]).as("frames").isGreaterThan(4);
      assertThat(standby.keyspace().size(0)).isEqualTo(primary.keyspace().size(0));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void aSplitMovesTheTablesOfTheChildWithTheirMemory(long seed) throws IOException {
    run(new Workload(new SplittableRandom(seed), 60, 40), 300);
    reclaim();
    long bytes = primary.keyspaceBytes();
    long end = primary.log().appendedSequence();
    Path member = directory.resolve("child");
    assertThat(clones.begin(primary, 1, member).syncThrough(end)).isTrue();
    assertThatThrownBy(() -> clones.adopt(member, 0)).hasMessageContaining("not handed over");

    SlotTrim.append(primary, new SlotSpan(0, 1), null, clock.wallMs());
    clones.adopt(member, 0);

    try (Storage child = open("child")) {
      check(child);
      TableAudit.check(child.keyspace());
      TableAudit.check(primary.keyspace());
      assertThat(child.log().appendedSequence()).isEqualTo(end);
      assertThat(child.keyspaceBytes()).isEqualTo(bytes);
      assertThat(primary.keyspace().heapBytes()).isZero();
    }
    try (Storage restarted = open("child")) {
      assertThat(restarted.log().appendedSequence()).isZero();
    }
  }

  @Test
  void aCloneThatMissedWritesGivesTheChildNoData() throws IOException {
    Path member = directory.resolve("child");
    clones.begin(primary, 1, member).syncThrough(primary.log().appendedSequence());
    fill(10);
    SlotTrim.append(primary, new SlotSpan(0, 1), null, clock.wallMs());
    clones.adopt(member, 0);

    try (Storage child = open("child")) {
      assertThat(child.log().appendedSequence()).isZero();
    }
  }

  @Test
  void corruptImageIsRefusedAndTheStartIsEmpty() throws IOException {
    fill(10);
    reclaim();
    dump(() -> {});
    Path file = DataDirectory.incoming(directory.resolve("standby")).resolve(DumpFile.NAME);
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Files.write(file, bytes);

    try (Storage standby = open("standby")) {
      assertThat(standby.imageOutcome()).isEqualTo(ImageOutcome.REFUSED);
      assertThat(standby.log().appendedSequence()).isZero();
      assertThat(standby.keyspace().size(0)).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"wal", "checkpoint", "checkpoint.old"})
  void directoryWithDataIsRefusedAndKept(String name) throws IOException {
    Path file = Files.createDirectories(directory.resolve("used").resolve(name)).resolve("file");
    Files.createFile(file);

    assertThatThrownBy(() -> open("used")).hasMessageContaining("holds data (" + name + ")");
    assertThat(file).exists();
  }

  private Storage open(String name) throws IOException {
    return VolatileStorage.open(
        directory.resolve(name),
        clones,
        OPTIONS,
        clock,
        new SplittableRandom(1),
        new StorageListener() {});
  }

  /// Delivers an image to the standby's directory, with writes after each of its frames.
  private void dump(Writes writes) throws IOException {
    Disk incoming = RealDisk.at(DataDirectory.incoming(directory.resolve("standby")));
    CheckpointManifest manifest = DumpFile.manifest(primary);
    byte[] row = ManifestStore.manifestOf(manifest);
    ByteBuffer head = ByteBuffer.allocate(4 + row.length).order(ByteOrder.LITTLE_ENDIAN);
    try (DiskFile file = incoming.create(DumpFile.NAME);
        KeyDump dump = new KeyDump(primary.keyspace())) {
      file.writeFully(head.putInt(row.length).put(row).flip(), 0);
      for (ByteBuffer frame = dump.next(); frame != null; frame = dump.next()) {
        file.writeFully(frame, file.size());
        writes.run();
      }
    }
    long end = primary.log().appendedSequence();
    new ImageMark(1, manifest.redoSequence(), end, primary.log().epochs()).write(incoming);
  }

  private Storage resync(Writes writes) throws IOException {
    dump(writes);
    Storage standby = open("standby");
    assertThat(standby.imageOutcome()).isEqualTo(ImageOutcome.INSTALLED);
    StandbyApplier applier = standby.applier();
    try (LogReceiver receiver = standby.log().receiver();
        LogReader reader = primary.log().reader(receiver.position(), 1 << 12)) {
      if (standby.log().lastEpoch() == 0) {
        receiver.beginEpoch(1);
      }
      for (int bytes; (bytes = reader.read(Long.MAX_VALUE)) > 0; ) {
        receiver.append(reader.address(), bytes);
        standby.log().flush();
        while (applier.step()) {}
      }
    }
    assertThat(applier.isWhole()).isTrue();
    return standby;
  }

  private void run(Workload workload, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      workload.step(txn, model, primary.coldReader()::loadNow, clock.wallMs());
      primary.log().flush();
    }
  }

  private void fill(int keys) throws IOException {
    change(() -> {
      for (int i = 0; i < keys; i++) {
        txn.putString(Bytes.utf8("{a}" + i), VALUE);
      }
    });
  }

  /// One transaction on the slot of [#KEY]; returns its sequence.
  private long change(Runnable work) throws IOException {
    txn.begin(0, clock.wallMs());
    txn.lock(Slot.of(KEY.array()));
    work.run();
    long sequence = txn.commit();
    txn.unlock();
    primary.log().flush();
    return sequence;
  }

  private void reclaim() throws IOException {
    primary.log().flush();
    var _ = primary.checkpoint();
    while (steps.checkpoint()) {}
  }

  private void check(Storage storage) throws IOException {
    try (OwnedTxn reader = OwnedTxn.unlogged(storage.keyspace())) {
      new KeyspaceCheck(reader, storage.coldReader()::loadNow).equal(model, clock.wallMs());
    }
  }
}
