package io.trivet.storage.member;

import io.trivet.storage.store.StoreException;

/// What the checkpoint's store may take of a node whose number of copies changes.
///
/// @param writeBufferBytes memory of one memtable
/// @param openFiles bound of the files open at one time
public record StoreLimits(long writeBufferBytes, int openFiles) {
  /// Applies them to storage that is open. Waits for the disk.
  public void applyTo(Storage storage) throws StoreException {
    storage.store().resize(writeBufferBytes, openFiles);
  }
}
