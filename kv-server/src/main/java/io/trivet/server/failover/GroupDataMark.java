package io.trivet.server.failover;

import io.trivet.storage.disk.Disk;
import java.io.IOException;

/// An empty file beside `group/`, which says that the WAL is the group's (ADR 0038). Without it, a
/// copy whose `group/` was deleted looks like a single node's data, which must not follow a primary
/// (I1).
///
/// Threads: one at a time. Blocks on the disk; changes are durable on return.
final class GroupDataMark {

  /// Persistent: never change, never reuse.
  static final String NAME = "group-data";

  private final Disk disk;

  /// @param disk the member's directory
  GroupDataMark(Disk disk) {
    this.disk = disk;
  }

  boolean isSet() throws IOException {
    return disk.list().contains(NAME);
  }

  void set() throws IOException {
    if (!isSet()) {
      disk.create(NAME).close();
      disk.syncDirectory();
    }
  }

  /// The data may have been taken out of the group.
  void clear() throws IOException {
    if (isSet()) {
      disk.delete(NAME);
      disk.syncDirectory();
    }
  }
}
