package io.trivet.server.member;

import io.trivet.server.execute.ColdLoadQueue;
import io.trivet.server.failover.CloneSource;
import io.trivet.server.failover.GroupDisks;
import io.trivet.server.failover.ImageStore;
import io.trivet.storage.member.Storage;
import io.trivet.storage.member.StorageListener;
import io.trivet.storage.member.StorageOptions;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Where one run of a member stores its data, and the background work on that data: a directory, or
/// a simulation.
///
/// Threads: one at a time. Methods may block on the disk.
public interface MemberDisks extends GroupDisks {
  /// Opens the data and replays its WAL.
  ///
  /// @throws IOException if the data is in use, corrupt or of a newer version
  Storage recover(StorageOptions options, StorageListener listener) throws IOException;

  /// Whether the data is a copy of a group's, which a full resync can replace.
  boolean isCopyOfGroup() throws IOException;

  /// See [CopyHealth.Data#setAside].
  void setAside() throws IOException;

  /// Whether there is data, and no [#markFinalized]. Ask before the recovery, which creates files.
  default boolean hasUnfinalizedData() {
    return false;
  }

  /// Records that a single node may write the newest formats; durable on return.
  default void markFinalized() throws IOException {}

  /// See [Storage#start].
  void start(Storage storage, LongSupplier committedSequence, BooleanSupplier mayWrite)
      throws IOException;

  /// The storage is about to close cleanly: saves what only speeds up the next run.
  default void saveHints(Storage storage) {}

  /// Starts the scrub, which runs until it is closed.
  void start(CopyUpkeep upkeep);

  /// Reads keys that are not in memory.
  ColdLoadQueue.Reader coldReader(Storage storage);

  /// The checkpoint copies for full resyncs.
  ImageStore images(Storage storage);

  /// The clones for splits of a shard.
  CloneSource clones(int shard, Storage storage, LongSupplier committedSequence);
}
