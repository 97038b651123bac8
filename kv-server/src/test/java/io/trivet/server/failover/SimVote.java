package io.trivet.server.failover;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.QuorumRecovery;
import io.trivet.server.config.GroupSettings;
import java.nio.file.Path;
import java.util.function.Supplier;

/// A vote in the modelled Raft quorum, which admits it at once.
record SimVote(Vote.Network network, Supplier<ConfigQuorum> quorum) implements Vote {
  @Override
  public void resume(GroupSettings settings, Path directory) {}

  @Override
  public Admitted join(GroupSettings settings, Path directory, Waiting waiting) {
    return new Admitted(quorum.get(), QuorumRecovery.NONE, null);
  }
}
