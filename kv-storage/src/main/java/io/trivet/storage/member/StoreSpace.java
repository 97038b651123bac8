package io.trivet.storage.member;

import io.trivet.storage.disk.Disk;
import io.trivet.storage.disk.DiskFile;
import io.trivet.storage.frame.MetadataFile;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreFigures;
import io.trivet.storage.store.StoreFullException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;

/// Tells that the store lacks space, and when one that a used-up quota has stopped can be opened
/// anew.
///
/// No call tells what is left of a quota, so a file is written to find out. It is as large as what
/// the next start soon writes: else the member would begin anew again and again.
///
/// Threads: the checkpoint's.
final class StoreSpace {
  /// A start deletes what is left of it.
  private static final String TRIAL = "space" + MetadataFile.UNFINISHED_SUFFIX;

  private static final int PIECE_BYTES = 1 << 20;

  /// About what a compaction writes before it deletes anything.
  private static final long COMPACTION_BYTES = 512L << 20;

  private final Disk disk;
  private final CheckpointStore store;
  private final StorageOptions options;
  private final StorageListener listener;
  private boolean isTold;

  StoreSpace(Disk disk, CheckpointStore store, StorageOptions options, StorageListener listener) {
    this.disk = disk;
    this.store = store;
    this.options = options;
    this.listener = listener;
  }

  /// The store could not write. Blocks on the disk.
  void lacked(StoreFullException cause) {
    if (isTold) {
      return;
    }
    isTold = cause.isStopped() && isFor(neededBytes());
    if (isTold) {
      listener.mustOpenAnew();
    } else {
      listener.checkpointLacksSpace(cause);
    }
  }

  private long neededBytes() {
    StoreFigures figures = store.figures();
    return options.log().segmentBytes()
        + figures.memtableBytes()
        + Math.min(figures.fileBytes(), COMPACTION_BYTES);
  }

  private boolean isFor(long bytes) {
    if (disk.usableBytes() < bytes) {
      return false;
    }
    try {
      write(bytes);
      return true;
    } catch (IOException e) {
      return false; // until the next attempt
    }
  }

  private void write(long bytes) throws IOException {
    byte[] piece = new byte[PIECE_BYTES];
    new SplittableRandom(bytes).nextBytes(piece); // a file system may compress
    try (DiskFile file = disk.create(TRIAL)) {
      for (long at = 0; at < bytes; at += PIECE_BYTES) {
        file.writeFully(ByteBuffer.wrap(piece), at);
      }
      file.sync(false);
    } finally {
      disk.delete(TRIAL);
    }
  }
}
