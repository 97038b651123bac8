package io.trivet.server.cluster.host;

import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.map.FreedPort;
import io.trivet.server.view.GroupAccess;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs members and ports for a [MemberHost].
///
/// Threads: called on the host's; callbacks may come on any. Only [#divide] may wait.
public interface MemberRunner {
  /// Divides the node's memory, disk and file descriptors. It comes before a member or copy opens,
  /// and after one has closed.
  ///
  /// @param ports client ports that are open or about to be, the node port not counted
  /// @param copies members that have their data open or are about to
  void divide(int ports, int copies);

  /// Starts a member. If that fails, it is retried until the member is stopped.
  ///
  /// @param voting told once, when the member's vote has started
  RunningMember start(MemberSpec spec, Consumer<ConfigQuorum> voting);

  /// Opens a port that a shard has left, on which every command on data is answered with MOVED.
  Running redirect(FreedPort port);

  /// False if a primary of the shard on this node could not read some of its remote values.
  default boolean canReadAllValues(int shard) {
    return true;
  }

  /// Something that runs until it is stopped.
  interface Running {
    /// Frees everything that it has, its port and its metrics included.
    ///
    /// @param done told once, afterwards
    void stop(Runnable done);
  }

  /// A member, through all the restarts of its data.
  interface RunningMember extends Running {
    /// Follows a spec with the same role and port.
    void update(MemberSpec spec);

    /// Closes its data and port, and opens those of the spec; its vote goes on (E12).
    ///
    /// @param done told once, when the former data is closed or later
    void reopen(MemberSpec spec, Runnable done);

    /// Its group; null while it starts or restarts. Threads: any.
    @Nullable GroupAccess group();

    /// How far the shard has followed the map; null unless this is its primary. Threads: any.
    @Nullable RosterStatus rosterStatus();

    /// Its copy; null unless its data is open. Threads: any.
    @Nullable SplitCopy splitCopy();
  }
}
