package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.Slot;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A write that needs memory waits for the checkpoint that will free it, wherever that stalls.
final class StalledCheckpointTest {
  private static final int MAX_BYTES = 200_000;

  private final SettableClock clock = new SettableClock();
  private final List<String> ended = new ArrayList<>();
  @AutoClose private Storage storage;
  private StorageSteps steps;
  private long committed;
  private boolean mayWrite = true;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    StorageOptions options = StorageOptions.defaults().withMaxMemoryBytes(MAX_BYTES);
    storage =
        Storage.open(directory, options, clock, new SplittableRandom(1), new StorageListener() {});
    storage.beginEpoch(storage.nextEpoch());
    steps = storage.startStepped(() -> committed, () -> mayWrite);
  }

  @Test
  void aWriteOutwaitsACheckpointThatHasNotBegun() throws IOException {
    fillAndWait();
    committed = storage.log().flush();
    pass(false);
    assertThat(ended).isEmpty();
    pass(true);
    assertThat(ended).containsExactly("served");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteOutwaitsAStalledCommit(boolean hasCheckpointBegun) throws IOException {
    committed = hasCheckpointBegun ? storage.log().flush() : 0;
    fillAndWait();
    pass(true);
    assertThat(ended).isEmpty();
    committed = storage.log().flush();
    pass(true);
    assertThat(ended).containsExactly("served");
  }

  @Test
  void aWriteIsRefusedIfThePrimaryCannotCommitAnyMore() throws IOException {
    committed = storage.log().flush();
    fillAndWait();
    mayWrite = false;
    pass(true);
    assertThat(ended).containsExactly("refused");
  }

  private void fillAndWait() {
    Bytes key = Bytes.utf8("key");
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, clock.wallMs());
      txn.lock(Slot.of(key.array()));
      txn.putString(key, Bytes.of(new byte[MAX_BYTES]));
      txn.commit();
      txn.unlock();
    }
    storage.awaitMemory(
        MAX_BYTES / 3, false, refusal -> ended.add(refusal == null ? "served" : "refused"));
  }

  private void pass(boolean withCheckpoints) throws IOException {
    for (int second = 0; second < 5; second++) {
      clock.advanceMs(1_000);
      steps.keepHouse();
      while (withCheckpoints && steps.checkpoint()) {}
    }
  }
}
