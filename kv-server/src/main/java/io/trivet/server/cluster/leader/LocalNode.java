package io.trivet.server.cluster.leader;

import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.map.MapQuorum;
import io.trivet.server.view.GroupFacts;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What the [ControlPlane] needs of its own node.
///
/// Threads: called on the control plane's.
public interface LocalNode {
  /// A shard whose primary is on this node.
  ///
  /// @param bytes that a new copy would receive
  /// @param multiSlotCommands since the member started
  /// @param isImporting whether `kv import` is connected to it
  record Primary(
      int shard,
      RosterStatus roster,
      GroupFacts group,
      int minInSync,
      long bytes,
      long multiSlotCommands,
      boolean isImporting) {}

  /// Its primaries that have a roster, children of open splits included.
  List<Primary> primaries();

  /// Its room for more members.
  Capacity capacity();

  /// The present value of `repair-after`.
  long repairAfterMs();

  /// The map's quorum; null unless this node's metadata voter runs.
  @Nullable MapQuorum quorum();

  /// Checks, without blocking, that the node which made an offer is reachable and trusted.
  ///
  /// @param verdict told once, on any thread, why the node is refused; null if it is not
  void check(NodeOffer offer, Consumer<@Nullable String> verdict);
}
