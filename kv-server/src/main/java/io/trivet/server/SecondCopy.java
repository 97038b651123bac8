package io.trivet.server;

import io.trivet.server.failover.GroupNode;
import java.io.IOException;
import java.nio.file.Path;

/// The copy of a restored shard that gets its data from the other one, for tools.
public final class SecondCopy {
  private SecondCopy() {}

  /// Makes its folder, with which the group does not begin empty. Durable on return.
  public static void make(Path folder) throws IOException {
    GroupNode.awaitData(folder);
  }

  /// Whether a folder is such a one, and has got nothing yet.
  public static boolean awaitsData(Path folder) {
    return GroupNode.awaitsData(folder);
  }
}
