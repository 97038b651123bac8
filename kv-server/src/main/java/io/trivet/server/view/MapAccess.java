package io.trivet.server.view;

import io.trivet.raft.QuorumRecovery;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What the node says of itself to whoever makes a cluster, and the map that it is given. Texts are
/// those of [io.trivet.raft.map.MapText].
///
/// Threads: any.
public interface MapAccess {
  /// The words that describe this node in a map, without the first: its name, its client address,
  /// its peer address and, if it has one, its zone. Then a line `NAME VALUE` for each setting that
  /// it would have a new map carry.
  String self();

  /// The newest map; null if the node is in no cluster yet.
  @Nullable String map();

  /// The quorums in which this node has its vote now: `map`, and the numbers of shards. One that
  /// still starts, or waits to be taken in, is not among them.
  List<String> votes();

  /// The shards whose copy on this node is corrupt, by number, each with the reason.
  SortedMap<Integer, String> corruptCopies();

  /// The quorums of this node, as a recovery sees them.
  default QuorumRecovery quorums() {
    return QuorumRecovery.NONE;
  }

  /// Changes the nodes, shards and copies of the cluster.
  ClusterChanges changes();

  /// Changes options on all nodes.
  ClusterSettings settings();

  /// Receives restored shards before the first map.
  RestoreControl restores();

  /// Takes a first map, which names this node. May wait for the disk.
  ///
  /// @return why not, as a sentence; null if it has been taken, now or before
  @Nullable String adopt(String text);
}
