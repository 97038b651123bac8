package io.trivet.raft.jraft;

import io.trivet.raft.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;

/// A member with data that lost its disk, has heard that its group was formed, and was stopped
/// before a leader took it in.
public final class Newcomer {
  private static final int GENERATION = 7;

  private Newcomer() {}

  /// Makes the directory of votes that it leaves.
  public static void leave(Path directory, String groupId, NodeAddress peer) throws IOException {
    UnfinishedDirectory unfinished = UnfinishedDirectory.open(directory, new SplittableRandom());
    unfinished.finish(
        groupId,
        new PeerAddress(peer.host(), peer.port(), GENERATION, PeerAddress.DATA_PRIORITY),
        new Founders(Map.of(Founders.name(peer.host(), peer.port()), unfinished.attempt())));
  }
}
