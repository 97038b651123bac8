package io.trivet.server.failover;

import io.trivet.server.cluster.host.OpenClone;
import java.io.IOException;

/// Makes clones of a shard's copy, for the children of its splits. [StoredClones] is the real one.
///
/// Threads: any.
public interface CloneSource {
  /// The number of the shard.
  int shard();

  /// Begins a clone in the directory of a child's member. Blocks on the disk.
  ///
  /// @param epoch that the copy's WAL is in
  OpenClone begin(int child, int epoch) throws IOException;
}
