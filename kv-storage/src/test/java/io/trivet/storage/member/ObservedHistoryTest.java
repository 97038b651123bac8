package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.CheckpointOptions;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.keyspace.ObservedHistory;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// From which positions of earlier epochs a primary accepts watches (ADR 0145).
final class ObservedHistoryTest {
  private final SplittableRandom random = new SplittableRandom(1);
  private final SettableClock clock = new SettableClock();
  private final SimDisk disk = new SimDisk(random.split());
  private final SimStore store = new SimStore(random.split());
  private Storage storage = recover();
  private long first;
  private long second;

  @BeforeEach
  void writeTwoFrames() throws IOException {
    storage.beginEpoch(1);
    first = storage.appendEmptyFrame(1);
    second = storage.appendEmptyFrame(1);
    storage.log().flush();
  }

  @AfterEach
  void close() throws IOException {
    storage.abandon();
  }

  @Test
  void includesOnlyFramesThatThisCopyHas() throws IOException {
    ObservedHistory history = promote();

    assertThat(history.includes(1, first)).isTrue();
    assertThat(history.includes(1, second)).isTrue();
    assertThat(history.includes(1, second + 1)).isFalse();
    assertThat(history.includes(2, second)).isFalse();
    assertThat(history.fromEpoch(1).includes(1, second)).isTrue();
    assertThat(history.fromEpoch(2).includes(1, second)).isFalse();
  }

  @Test
  void beginsAgainAfterARestart() throws IOException {
    storage.abandon();
    disk.crashProcess();
    storage = recover();
    ObservedHistory history = promote();

    assertThat(history.includes(1, first)).isFalse();
    assertThat(history.includes(1, second)).isTrue();
  }

  @Test
  void beginsAgainAfterARollback() throws IOException {
    long lost = storage.appendEmptyFrame(1);
    storage.log().flush();
    storage.applier();
    storage.truncateAfter(second);
    ObservedHistory history = promote();

    assertThat(history.includes(1, first)).isFalse();
    assertThat(history.includes(1, second)).isTrue();
    assertThat(history.includes(1, lost)).isFalse();
  }

  private ObservedHistory promote() throws IOException {
    storage.applier();
    storage.beginEpoch(3);
    return storage.keyspace().history();
  }

  private Storage recover() {
    try {
      return SimStorage.recover(
          disk,
          store,
          StorageOptions.defaults()
              .withCheckpoint(CheckpointOptions.defaults().withBatchBytes(60).withLockBytes(1)),
          clock,
          random.split(),
          new StorageListener() {});
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }
}
