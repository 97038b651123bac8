package io.trivet.server.member;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.commit.CommitWatermark;
import io.trivet.server.commit.ReleasePermit;
import io.trivet.server.commit.WriteStalls;
import io.trivet.server.failover.CopyHealth;
import io.trivet.server.metrics.Metrics;
import io.trivet.server.process.FatalError;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.member.SimStorage;
import io.trivet.storage.member.SimStore;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.member.StorageSteps;
import io.trivet.storage.store.StoreFullException;
import io.trivet.storage.time.SettableClock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What the status fields of INFO persistence are made of while a disk is full.
final class FullDiskFactsTest {
  private final Random random = new Random(1);
  private final SettableClock clock = new SettableClock();
  private final SimDisk disk = new SimDisk(random);
  private Storage storage;

  @BeforeEach
  void open() throws IOException {
    storage =
        SimStorage.recover(
            disk,
            new SimStore(random),
            StorageOptions.defaults(),
            clock,
            random,
            new StorageListener() {});
  }

  @AfterEach
  void close() throws IOException {
    storage.close();
  }

  @Test
  void theLogDoesNotWorkWhileWritesAreRefused() throws IOException {
    NodeStorage facts =
        new NodeStorage(
            storage,
            new CommitWatermark(0, ReleasePermit.ALWAYS),
            new WriteStalls(clock::monotonicNs));
    assertThat(facts.isLogWorking()).isTrue();
    disk.limitTo(1L << 30);
    storage.diskReserve().bytes(Long.MAX_VALUE);
    SimStorage.start(storage, () -> 0, () -> false).steps().keepHouse();
    assertThat(facts.isLogWorking()).isFalse();
  }

  @Test
  void checkpointsHaveFailedUntilOneIsComplete() throws IOException {
    NodeSaves saves = saves();
    try (Metrics metrics = new Metrics()) {
      NodeListener listener =
          new NodeListener(
              new StorageTimes(metrics), new CopyHealth(""), false, () -> {}, FatalError::halt);
      listener.tell(saves);
      listener.checkpointLacksSpace(new StoreFullException("full", false, new IOException()));
      ByteArrayOutputStream page = new ByteArrayOutputStream();
      metrics.write(page, "text/plain");
      assertThat(page.toString(UTF_8)).contains("trivet_checkpoint_failures_total 1.0");
    }
    assertThat(saves.failuresInARow()).isOne();
    saves.checkpointed();
    assertThat(saves.failuresInARow()).isZero();
  }

  @Test
  void nothingCountsAsSavedBeforeTheCheckpointThatWasAskedForIsComplete() throws IOException {
    storage.beginEpoch(1); // which logs, and changes no key
    StorageSteps steps =
        SimStorage.start(storage, storage.log()::writtenSequence, () -> false).steps();
    NodeSaves saves = saves();
    long startedMs = saves.lastSaveMs();
    CompletableFuture<?> save = saves.save().toCompletableFuture();
    clock.advanceMs(5_000);
    saves.checkpointed(); // one that began before
    assertThat(saves.lastSaveMs()).isEqualTo(startedMs);
    assertThat(saves.savingMs()).isEqualTo(5_000);
    assertThat(saves.changedKeys()).isOne();
    while (!save.isDone()) {
      steps.checkpoint();
    }
    assertThat(saves.lastSaveMs()).isEqualTo(startedMs + 5_000);
    assertThat(saves.isSaving()).isFalse();
    assertThat(saves.changedKeys()).isZero();
  }

  private NodeSaves saves() {
    NodeSnapshots snapshots = new NodeSnapshots(storage, () -> 0, clock, Thread::new);
    return new NodeSaves(storage, clock, new AllCheckpoints(), snapshots);
  }
}
