package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.image.ImageSource;
import io.trivet.storage.image.VoidImageException;
import io.trivet.storage.time.SystemClock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The scrub on the real file system and the real RocksDB.
final class ScrubTest implements StorageListener {
  private static final int KEYS = 200;
  private static final int VALUE_BYTES = 1000;

  private final List<String> inCheckpoint = new CopyOnWriteArrayList<>();
  private final List<String> inLog = new CopyOnWriteArrayList<>();
  private final SplittableRandom random = new SplittableRandom(1);
  @TempDir Path folder;
  private TestNode node;
  private Scrub scrub;

  /// What happens to a file.
  enum Damage {
    FLIPPED_BIT,
    ZEROED_SECTOR,
    TRUNCATION,
    DELETION;

    void apply(Path path) throws IOException {
      try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
        long middle = file.length() / 2;
        file.seek(middle);
        int old = file.read();
        file.seek(middle);
        switch (this) {
          case FLIPPED_BIT -> file.write(old ^ 4);
          case ZEROED_SECTOR -> file.write(new byte[(int) Math.min(512, middle)]);
          case TRUNCATION -> file.setLength(middle);
          case DELETION -> Files.delete(path);
        }
      }
    }
  }

  @Override
  public void checkpointCorrupt(IOException cause) {
    inCheckpoint.add(cause.getMessage());
  }

  @Override
  public void logCorrupt(IOException cause) {
    inLog.add(cause.getMessage());
  }

  @BeforeEach
  void start() throws IOException {
    StorageOptions usual = StorageOptions.defaults();
    StorageOptions small =
        usual.withLog(usual.log().withRingBytes(1 << 20).withSegmentBytes(1 << 16));
    node = TestNode.start(folder, small, new SystemClock(), this);
    scrub = new Scrub(node.storage());
    writeAndCheckpoint();
  }

  @AfterEach
  void stop() throws IOException {
    node.close();
  }

  @Test
  void readsTablesAndClosedSegmentsAndFindsSoundOnesSound() throws IOException {
    assertThat(pass()).isGreaterThan(3 * KEYS * VALUE_BYTES / 2);
    assertThat(scrub.isCheckpointSound()).isTrue();
    assertThat(inCheckpoint).isEmpty();
    assertThat(inLog).isEmpty();
  }

  @Test
  void filesThatGoAwayDuringAPassAreNoFinding() throws IOException {
    scrub.begin();
    Path table = largest("checkpoint", ".sst");
    node.storage().log().retainedBytes(0);
    while (Files.exists(table)) {
      writeAndCheckpoint(); // until a compaction has replaced it
    }
    while (scrub.hasNext()) {
      long _ = scrub.checkNext();
    }
    assertThat(inCheckpoint).isEmpty();
    assertThat(inLog).isEmpty();
  }

  @Test
  void aDeletedImageIsVoidAndNoFinding() throws IOException {
    try (ImageSource image = ImageSource.make(node.storage(), random, Long.MAX_VALUE)) {
      RealDisk.deleteAt(node.storage().imageDirectory(image.manifest().id()));

      assertThat(image.manifest().files().getFirst().name()).endsWith(".sst");
      Throwable failure = catchThrowable(() -> image.read(0, 0, ByteBuffer.allocate(1)));

      assertThat(inCheckpoint).isEmpty();
      assertThat(failure).isInstanceOf(VoidImageException.class);
      assertThat(image.isVoid()).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource
  void findsACorruptTable(Damage damage) throws IOException {
    findsInCheckpoint(largest("checkpoint", ".sst"), damage);
  }

  @ParameterizedTest
  @EnumSource
  void findsACorruptManifest(Damage damage) throws IOException {
    findsInCheckpoint(largest("checkpoint", "MANIFEST-"), damage);
  }

  @ParameterizedTest
  @EnumSource
  void reportsACorruptSegmentOnce(Damage damage) throws IOException {
    Path segment = folder.resolve("wal/00000000000000000000.wal");
    damage.apply(segment);
    pass();
    pass();
    assertThat(inLog).singleElement().asString().contains(segment.toString());
    assertThat(scrub.isCheckpointSound()).isTrue();

    node.storage().log().retainedBytes(0);
    writeAndCheckpoint();
    writeAndCheckpoint();
    assertThat(node.storage().log().firstSequence()).as("it is pruned as any other").isPositive();
  }

  @Test
  void checksAFrameThatIsLargerThanItsBuffer() throws IOException {
    try (TestNode.Client client = node.client()) {
      client.put(Bytes.utf8("large"), Bytes.utf8("x".repeat(700_000)));
    }
    writeAndCheckpoint();
    pass();
    assertThat(inLog).isEmpty();
    Damage.FLIPPED_BIT.apply(largest("wal", "0000"));
    pass();
    assertThat(inLog).hasSize(1);
  }

  private void findsInCheckpoint(Path file, Damage damage) throws IOException {
    damage.apply(file);
    pass();
    assertThat(inCheckpoint).singleElement().asString().contains(file.getFileName().toString());
    assertThat(scrub.isCheckpointSound()).isFalse();
  }

  private long pass() throws IOException {
    long bytes = 0;
    scrub.begin();
    while (scrub.hasNext()) {
      bytes += scrub.checkNext();
    }
    return bytes;
  }

  private void writeAndCheckpoint() throws IOException {
    try (TestNode.Client client = node.client()) {
      for (int i = 0; i < KEYS; i++) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        client.put(Bytes.utf8("key" + i), Bytes.of(value));
      }
    }
    node.storage().log().flush();
    node.storage().checkpointNow(TestNode.TIMEOUT_MS);
  }

  private Path largest(String directory, String part) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(directory))) {
      return files
          .filter(file -> file.getFileName().toString().contains(part))
          .max(Comparator.comparingLong(file -> file.toFile().length()))
          .orElseThrow();
    }
  }
}
