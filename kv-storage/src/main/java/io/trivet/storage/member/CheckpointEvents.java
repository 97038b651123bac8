package io.trivet.storage.member;

import io.trivet.storage.checkpoint.CheckpointListener;
import io.trivet.storage.checkpoint.CheckpointReport;
import io.trivet.storage.store.StoreFullException;
import java.io.IOException;

/// What a [Storage] does after each checkpoint, or its failure.
///
/// Threads: the checkpointer's.
record CheckpointEvents(Storage storage, StoreSpace space, StorageListener listener)
    implements CheckpointListener {

  @Override
  public void completed(CheckpointReport report) throws IOException {
    storage.linkRetention().prune(storage, report.redoSequence());
    listener.checkpointed(report);
  }

  @Override
  public void lacksSpace(StoreFullException cause) {
    space.lacked(cause);
  }

  @Override
  public void failed(Throwable cause) {
    listener.storageFailed(cause);
  }
}
