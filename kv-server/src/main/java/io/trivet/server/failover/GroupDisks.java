package io.trivet.server.failover;

import io.trivet.storage.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;

/// Where a member of a group stores its own state, apart from the data.
///
/// Threads: one at a time. Methods may block on the disk.
public interface GroupDisks {
  /// The member's directory.
  Path path();

  /// That directory, durably created if necessary.
  Disk root() throws IOException;

  /// The directory of the copy's identity and promises, durably created if necessary.
  Disk memberFiles() throws IOException;

  /// Whether a vote is stored.
  boolean hasVote();

  /// Changes whenever the machine may have lost unsynced writes.
  UUID bootId();
}
