package io.trivet.server.failover;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.QuorumRecovery;
import io.trivet.raft.jraft.JRaftConfigQuorum;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.replication.LinkPort;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// A member's vote in its group, which outlives each run of its data: [QuorumMember], or a model of
/// Raft.
///
/// Threads: one at a time.
public interface Vote {
  /// The parts of the node's peer port that replication uses.
  record Network(PeerTransport transport, LinkPort links, PeerPulse pulse) {}

  /// One run's access to the quorum.
  ///
  /// @param quorum the caller's to close
  /// @param raft carries the members' heartbeats; null where Raft is modelled
  record Admitted(ConfigQuorum quorum, QuorumRecovery recovery, @Nullable JRaftConfigQuorum raft) {}

  /// How the member reaches the others.
  Network network();

  /// Starts the vote if it has run before, which needs no other node.
  ///
  /// @param directory of the member
  /// @throws IOException if its directory is another member's, or in use
  void resume(GroupSettings settings, Path directory) throws IOException;

  /// Starts the vote unless it runs, and returns when the group has admitted it.
  ///
  /// @param directory of the member
  /// @param waiting told before each wait for other nodes
  /// @throws IOException if its directory is another member's or in use, or on an interrupt
  Admitted join(GroupSettings settings, Path directory, Waiting waiting) throws IOException;
}
