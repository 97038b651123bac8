package io.trivet.raft.agent;

import io.trivet.raft.NodeId;
import java.util.function.Predicate;

/// Tests whether another node sends heartbeats, whatever its member of this group does.
@FunctionalInterface
public interface Liveness extends Predicate<NodeId> {
  /// Whether the node is alive, and it or this one warns of long pauses (ADR 0123).
  default boolean mayPause(NodeId node) {
    return false;
  }
}
