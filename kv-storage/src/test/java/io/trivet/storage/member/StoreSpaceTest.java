package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.disk.SimFault;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.store.StoreFullException;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A store that a quota has stopped is opened anew when there is space, and only then.
@Timeout(60)
final class StoreSpaceTest implements StorageListener {
  private static final StorageOptions OPTIONS =
      StorageOptions.defaults()
          .withLog(LogOptions.defaults().withRingBytes(1 << 16).withSegmentBytes(1 << 16));

  private final SplittableRandom random = new SplittableRandom(1);
  private final SimDisk disk = new SimDisk(random);
  private final SimStore store = new SimStore(random);
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();

  @Test
  void spaceIsTriedAndToldOnce() throws IOException {
    StoreSpace space = new StoreSpace(disk, store.model(), OPTIONS, this);
    space.lacked(full(false));
    disk.failAt(disk.calls() + 1, SimFault.DISK_FULL);
    for (int i = 0; i < 3; i++) {
      space.lacked(full(true));
      assertThat(disk.list()).isEmpty();
    }
    assertThat(told).containsExactly("lacks", "lacks", "anew");
  }

  @Test
  void aCheckpointThatIsStoppedTellsOfIt() throws Exception {
    try (Storage storage = recover()) {
      startWithOneWrite(storage, full(true));
      var _ = storage.checkpoint();
      assertThat(told.take()).isEqualTo("anew");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void stopSkipsItsCheckpointIfTheStoreIsFull(boolean isAlreadyWaiting) throws Exception {
    long end;
    try (Storage storage = recover()) {
      end = startWithOneWrite(storage, full(false));
      if (isAlreadyWaiting) {
        var _ = storage.checkpoint();
        assertThat(told.take()).isEqualTo("lacks");
      }
      storage.close(TestNode.TIMEOUT_MS);
    }
    store.model().beforeWrite(() -> {});
    try (Storage storage = recover()) {
      assertThat(storage.log().appendedSequence()).isEqualTo(end);
      assertThat(storage.startReport().replayedBytes()).isPositive();
    }
  }

  @Test
  void stopReportsOtherFailuresOfItsCheckpoint() throws Exception {
    try (Storage storage = recover()) {
      startWithOneWrite(storage, new IOException("bad sector"));
      assertThatThrownBy(() -> storage.close(TestNode.TIMEOUT_MS))
          .hasRootCauseMessage("bad sector");
    }
  }

  private Storage recover() throws IOException {
    return SimStorage.recover(disk, store, OPTIONS, new SettableClock(), random, this);
  }

  /// Returns the end of the log. Every write to the store then throws `failure`.
  private long startWithOneWrite(Storage storage, IOException failure) throws IOException {
    storage.beginEpoch(1);
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, 0);
      txn.lockAll();
      txn.putString(Bytes.EMPTY, Bytes.EMPTY);
      txn.commit();
      txn.unlock();
    }
    long end = storage.log().flush();
    store
        .model()
        .beforeWrite(() -> {
          throw failure;
        });
    storage.start(() -> end, () -> false, Thread.ofPlatform().daemon().factory());
    return end;
  }

  @Override
  public void checkpointLacksSpace(StoreFullException cause) {
    told.add("lacks");
  }

  @Override
  public void mustOpenAnew() {
    told.add("anew");
  }

  private static StoreFullException full(boolean isStopped) {
    return new StoreFullException("no space", isStopped, new IOException());
  }
}
