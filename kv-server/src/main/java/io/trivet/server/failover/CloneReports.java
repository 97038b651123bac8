package io.trivet.server.failover;

import io.trivet.raft.InSyncSet;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.server.replication.CloneRequest;
import io.trivet.server.replication.CloneStatus;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What the copies have reported about their clones for one split in one epoch, and what follows
/// from it for the primary (E10, ADR 0072). Immutable.
///
/// @param copies of the roster
/// @param clones of those that have one for this child and epoch
record CloneReports(List<NodeId> copies, SortedMap<NodeId, CloneStatus> clones) {
  /// @param reported the newest report of a node; null if it has none
  static CloneReports of(
      List<NodeId> copies, int epoch, int child, Function<NodeId, @Nullable CloneStatus> reported) {

    SortedMap<NodeId, CloneStatus> clones = new TreeMap<>();
    for (NodeId node : copies) {
      CloneStatus clone = reported.apply(node);
      if (clone != null && clone.child() == child && clone.parentEpoch() == epoch) {
        clones.put(node, clone);
      }
    }
    return new CloneReports(copies, clones);
  }

  /// Whether writes may be held. A clone that still reports the sync of an earlier attempt is not
  /// ready: that report could outlive its resumption, and be taken for an answer in the next.
  boolean areNear() {
    return all(clone -> clone.state() == CloneStatus.State.NEAR);
  }

  /// The clones for a split at that end of the WAL; null unless every copy has one that ends there.
  @Nullable InSyncSet syncedAt(long endSequence) {
    return all(clone -> clone.isSyncedAt(endSequence))
        ? new InSyncSet(
            clones.entrySet().stream()
                .map(each -> new Member(each.getKey(), each.getValue().incarnation()))
                .toList())
        : null;
  }

  /// What to ask while writes are held at that committed end of the WAL.
  SortedMap<NodeId, CloneRequest> whileHeld(long endSequence) {
    SortedMap<NodeId, CloneRequest> requests = new TreeMap<>();
    clones.forEach((node, clone) -> {
      if (!clone.isSyncedAt(endSequence)) {
        requests.put(node, CloneRequest.to(clone, CloneRequest.Kind.SYNC, endSequence));
      }
    });
    return requests;
  }

  /// What to ask while no split has been proposed in this epoch, and none is being prepared.
  SortedMap<NodeId, CloneRequest> whileServing() {
    SortedMap<NodeId, CloneRequest> requests = new TreeMap<>();
    clones.forEach((node, clone) -> {
      if (clone.state() == CloneStatus.State.SYNCED) {
        requests.put(node, CloneRequest.to(clone, CloneRequest.Kind.RESUME, 0));
      } else if (clone.state() == CloneStatus.State.CLOSED) {
        requests.put(node, CloneRequest.to(clone, CloneRequest.Kind.DISCARD, 0));
      }
    });
    return requests;
  }

  private boolean all(Predicate<CloneStatus> holds) {
    return clones.size() == copies.size() && clones.values().stream().allMatch(holds);
  }
}
