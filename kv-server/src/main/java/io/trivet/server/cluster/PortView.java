package io.trivet.server.cluster;

import io.trivet.raft.NodeId;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.MapAccess;
import io.trivet.server.view.NodeLinkFacts;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/// The cluster as clients of one port see it.
record PortView(
    ClusterTable table,
    ChangeWaits waits,
    int shard,
    Supplier<List<NodeLinkFacts>> linkFacts,
    MapAccess maps,
    RunningShards runningShards)
    implements ClusterAccess {

  @Override
  public ClusterFacts facts() {
    return table.facts();
  }

  @Override
  public NodeId self() {
    return table.self();
  }

  @Override
  public void await(
      ClusterFacts seen, long timeoutMs, ScheduledExecutorService loop, Runnable resume) {
    waits.await(() -> table.facts() != seen, timeoutMs, loop, resume);
  }

  @Override
  public List<NodeLinkFacts> links() {
    return linkFacts.get();
  }
}
