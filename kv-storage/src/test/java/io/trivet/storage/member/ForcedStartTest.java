package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.frame.CorruptFrameException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.key.StoredKeys;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.RocksHome;
import io.trivet.storage.store.SlotCount;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.SystemClock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A start that may cut the log, mostly where the log ends before what the checkpoint shows.
class ForcedStartTest {

  private static final int SEGMENT_HEADER_BYTES = 4096;
  private static final StorageOptions OPTIONS = SimStorage.SMALL_LOG;
  private static final StorageOptions FORCED =
      OPTIONS.withLog(OPTIONS.log().withForceTruncate(true));
  private static final Bytes STORED = Bytes.utf8("stored");
  private static final Bytes LOGGED = Bytes.utf8("logged");
  private static final Bytes LATER = Bytes.utf8("later");
  private static final Bytes LOST = Bytes.utf8("lost");

  @TempDir Path directory;

  /// What is left of the log is in memory only until a checkpoint has it.
  @Test
  void whatIsLeftOfTheLogIsInACheckpointBeforeAnythingIsServed() throws IOException {
    long end = damaged(LOGGED);
    claim(end);
    assertThatThrownBy(() -> open(OPTIONS)).isInstanceOf(CorruptFrameException.class);
    try (TestNode node = TestNode.start(directory, FORCED);
        TestNode.Client client = node.client()) {
      assertThat(node.storage().redoSequence()).isGreaterThanOrEqualTo(end);
      client.put(LATER, LATER);
    }
    assertThat(keys(OPTIONS)).containsExactly(STORED, LOGGED, LATER);
  }

  /// Then no frame leads from the checkpoint to what is written next.
  @Test
  void whatIsWrittenNextStaysWhereNothingWasLeftOfTheLog() throws IOException {
    claim(damaged());
    try (TestNode node = TestNode.start(directory, FORCED);
        TestNode.Client client = node.client()) {
      client.put(LATER, LATER);
    }
    assertThat(keys(OPTIONS)).containsExactly(STORED, LATER);
  }

  @Test
  void oneForcedStartIsEnoughIfNothingIsWrittenAfterIt() throws IOException {
    claim(damaged(LOGGED));
    assertThat(keys(FORCED)).containsExactly(STORED, LOGGED);
    assertThat(keys(OPTIONS)).containsExactly(STORED, LOGGED);
    assertThat(keys(OPTIONS)).containsExactly(STORED, LOGGED);
  }

  @Test
  void aForcedStartThatEndsBeforeItsCheckpointLosesNothingMore() throws IOException {
    claim(damaged(LOGGED));
    open(FORCED);
    assertThatThrownBy(() -> open(OPTIONS)).isInstanceOf(CorruptFrameException.class);
    open(FORCED);
    assertThat(keys(FORCED)).containsExactly(STORED, LOGGED);
    assertThat(keys(OPTIONS)).containsExactly(STORED, LOGGED);
  }

  /// The mark of the clean stop stands for the frame that was cut off.
  @Test
  void oneForcedStartIsEnoughIfNoEpochBeginsInIt() throws IOException {
    damaged(LOGGED);
    assertThatThrownBy(() -> open(OPTIONS)).isInstanceOf(CorruptFrameException.class);
    open(FORCED);
    assertThat(keys(OPTIONS)).containsExactly(STORED, LOGGED);
  }

  /// It may be stopped before it is appointed.
  @Test
  void oneForcedStartIsEnoughForAMemberOfAGroup() throws IOException {
    long end = damaged(LOGGED);
    claim(end);
    try (TestNode member = TestNode.member(directory, FORCED)) {
      assertThat(member.storage().redoSequence()).isGreaterThanOrEqualTo(end);
    }
    TestNode.member(directory, OPTIONS).close();
    assertThat(keys(OPTIONS)).containsExactly(STORED, LOGGED);
  }

  /// It is appointed, and killed before it makes a checkpoint of that epoch.
  @Test
  void whatAMemberAcknowledgesAfterAForcedStartStays() throws IOException {
    claim(damaged(LOGGED));
    try (TestNode member = TestNode.member(directory, FORCED)) {
      member.storage().beginEpoch(member.storage().nextEpoch());
      try (TestNode.Client client = member.client()) {
        client.put(LATER, LATER);
      }
    }
    assertThat(keys(OPTIONS)).containsExactly(STORED, LOGGED, LATER);
  }

  /// Its primary is lost, and it is taken out of the group.
  @Test
  void anImageThatIsNotWholeIsWrittenToOnlyByForce() throws IOException {
    receiveImage();
    try (TestNode member = TestNode.member(directory, OPTIONS)) {
      assertThatThrownBy(() -> member.storage().beginEpoch(2))
          .hasMessageContaining("--force-truncate-log yes");
    }
  }

  @Test
  void whatIsWrittenToAnImageThatIsNotWholeStays() throws IOException {
    receiveImage();
    open(OPTIONS);
    try (TestNode node = TestNode.start(directory, FORCED);
        TestNode.Client client = node.client()) {
      client.put(STORED, LATER);
    }
    try (TestNode node = TestNode.start(directory, OPTIONS);
        TestNode.Client client = node.client()) {
      assertThat(client.get(STORED)).isEqualTo(LATER);
    }
  }

  /// Else a member that was started by force would ask for one image after the other.
  @Test
  void theStartThatInstallsAnImageForcesNothing() throws IOException {
    receiveImage();
    try (TestNode member = TestNode.member(directory, FORCED)) {
      assertThat(member.storage().isLogAnew()).isFalse();
      assertThat(member.storage().consistentFromSequence()).isPositive();
    }
  }

  /// The next start installs an image with one key, whose slot is ahead of the redo sequence.
  private void receiveImage() throws IOException {
    long redo;
    EpochTable epochs;
    try (TestNode node = TestNode.start(directory, OPTIONS);
        TestNode.Client client = node.client()) {
      client.put(STORED, STORED);
      redo = node.storage().checkpointNow(TestNode.TIMEOUT_MS).redoSequence();
      epochs = node.storage().log().epochs();
    }
    claim(10 * redo);
    new ImageMark(1, redo, 20 * redo, epochs).write(RealDisk.at(directory.resolve("checkpoint")));
  }

  /// A life with one key in the checkpoint, these in the log, and a damaged last frame; returns
  /// where the log ended.
  private long damaged(Bytes... logged) throws IOException {
    long damaged;
    long end;
    try (TestNode node = TestNode.start(directory, OPTIONS);
        TestNode.Client client = node.client()) {
      client.put(STORED, STORED);
      node.storage().checkpointNow(TestNode.TIMEOUT_MS);
      for (Bytes key : logged) {
        client.put(key, key);
      }
      damaged = node.storage().log().appendedSequence();
      client.put(LOST, LOST);
      end = node.storage().log().appendedSequence();
    }
    Path segment = directory.resolve("wal").resolve("00000000000000000000.wal");
    byte[] bytes = Files.readAllBytes(segment);
    bytes[(int) damaged + SEGMENT_HEADER_BYTES] ^= 1;
    Files.write(segment, bytes);
    return end;
  }

  /// Has the checkpoint say that it shows a slot up to a frame.
  private void claim(long sequence) throws IOException {
    byte[] value = new byte[SlotCount.BYTES];
    SlotCount.write(value, 0, new StoredKeys(1, 0), sequence);
    StoreBatch batch = new StoreBatch();
    batch.put(new StoreKey().count(0, Slot.of(STORED.array())).copy(), value);
    try (CheckpointStore store =
        new RocksHome(directory.resolve("checkpoint"), OPTIONS.rocks()).open()) {
      store.write(batch);
      store.flush();
    }
  }

  /// A start that ends before it serves.
  private void open(StorageOptions options) throws IOException {
    Storage.open(
            directory,
            options,
            new SystemClock(),
            new SplittableRandom(1),
            new StorageListener() {})
        .close();
  }

  /// The keys that a start finds.
  private List<Bytes> keys(StorageOptions options) throws IOException {
    try (TestNode node = TestNode.start(directory, options);
        TestNode.Client client = node.client()) {
      Stream.Builder<Bytes> found = Stream.builder();
      for (Bytes key : List.of(STORED, LOGGED, LATER, LOST)) {
        if (client.get(key) != null) {
          found.add(key);
        }
      }
      return found.build().toList();
    }
  }
}
