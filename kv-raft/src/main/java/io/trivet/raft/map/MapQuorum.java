package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The keepers of the cluster's map, as one of them sees them: the one place where the map changes.
///
/// Threads: methods may be called from any thread and do not block; callbacks must not block.
public interface MapQuorum extends AutoCloseable {

  /// Asks for the next map, whose version is one above that of the map it was made from: if another
  /// one was committed meanwhile, it is refused.
  ///
  /// @param decided called once, after the watchers were shown the map if it is committed
  void propose(ClusterMap next, Consumer<MapOutcome> decided);

  /// Tries once to bring the keepers up to a map that a node goes by; nothing if they are as far.
  /// They are behind if they began anew, and a node that is no keeper had a later map than theirs.
  void catchUp(ClusterMap known);

  /// Shows the newest map that is committed and known here, if there is one, and each newer one. A
  /// keeper that was left far behind may go from one to a much later one.
  void watch(Consumer<ClusterMap> watcher);

  /// Whether this keeper's vote counts: the others have accepted its generation since it started.
  boolean isMember();

  /// Whether this keeper leads the quorum, as far as it knows. A deposed leader may still think so,
  /// but what it proposes is checked like any other proposal.
  boolean isLeader();

  /// The keepers that vote, by the newest committed Raft membership known here. Null while that is
  /// joint or a later one is not committed yet, and until this keeper has caught up.
  @Nullable List<NodeId> actualKeepers();

  /// Stops taking part. Proposals without an outcome answer [MapOutcome.Unknown].
  @Override
  void close();
}
