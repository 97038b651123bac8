package io.trivet.storage.checkpoint;

import io.trivet.storage.Invariant;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.replay.RecoveryCheckpoints;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.ProvisionalSequence;
import io.trivet.storage.store.StoreFullException;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs whole checkpoints on the recovering thread (ADR 0127). They prune no WAL, because archiving
/// and replication have not pinned theirs yet.
public record RecoveryCheckpointer(CheckpointOptions options, Clock clock)
    implements RecoveryCheckpoints {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryCheckpointer.class);

  @Override
  public CheckpointManifest write(
      Keyspace keyspace,
      CheckpointStore store,
      CheckpointManifest last,
      GroupLog log,
      long sequence)
      throws IOException {
    Logging logging = new Logging();
    ProvisionalSequence.write(new PatientStore(store, logging::lacksSpace), sequence);
    LogProgress replayed = new LogProgress(log, () -> sequence);
    Checkpointer checkpointer =
        new Checkpointer(keyspace, store, replayed, last, options, clock, logging);
    checkpointer.hurry();
    try {
      while (checkpointer.step() == Checkpointer.Step.WORKED) {}
    } catch (IOException | RuntimeException e) {
      checkpointer.giveUp();
      throw e;
    }
    long stored = checkpointer.redoSequence();
    Invariant.check(
        stored == sequence || !keyspace.deferred().isEmpty(),
        "incomplete checkpoint in recovery",
        stored,
        sequence);
    return checkpointer.manifest();
  }

  private static final class Logging implements CheckpointListener {
    @Override
    public void completed(CheckpointReport report) {
      LOG.info("recovery wrote a checkpoint to free memory sequence={}", report.redoSequence());
    }

    @Override
    public void lacksSpace(StoreFullException cause) {
      LOG.error(
          "recovery is waiting for disk space, because the WAL's changes do not fit in memory. Free some space reason={}",
          cause.getMessage());
    }

    @Override
    public void failed(Throwable cause) {} // the caller gets the exception
  }
}
