package io.trivet.server.view;

import io.trivet.raft.NodeId;
import io.trivet.server.crossshard.host.RunningShards;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/// What sessions and commands of one client port may see and ask of the cluster. A node has a port
/// for each shard of which it keeps the data, and one of its own for everybody.
///
/// Threads: any.
public interface ClusterAccess {
  /// The [#shard] of the node's own port, which belongs to no member.
  int NO_SHARD = 0;

  /// What the node knows of the cluster now, all of one moment. Asked for each command, so it is no
  /// more than the read of a volatile field.
  ClusterFacts facts();

  /// This node.
  NodeId self();

  /// The number of the shard whose member this port belongs to; [#NO_SHARD] for the node's own.
  int shard();

  /// Resumes somebody once, when [#facts] are others than those that he has seen, or the time is
  /// up: for who waits until a shard has a primary that serves.
  ///
  /// @param loop on which `resume` is called
  void await(ClusterFacts seen, long timeoutMs, ScheduledExecutorService loop, Runnable resume);

  /// The connections between this node and the others, for CLUSTER LINKS.
  List<NodeLinkFacts> links();

  /// The map itself, for those who make and change it.
  MapAccess maps();

  /// The primaries on this node that take part in transactions across shards.
  RunningShards runningShards();
}
