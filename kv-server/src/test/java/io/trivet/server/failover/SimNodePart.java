package io.trivet.server.failover;

import io.trivet.raft.map.ClusterMap;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A machine's part in a cluster beside its data: the map and the members' directories on its disk,
/// and who goes by it.
final class SimNodePart implements SimPart {

  final SimulatedCluster cluster;
  final SimMachine machine;
  final SimDirectories directories;

  /// The newest that the node has gone by.
  long lastVersion;

  private ClusterMap map;
  private @Nullable SimNode node;
  private boolean isStopping;

  SimNodePart(SimulatedCluster cluster, SimMachine machine, ClusterMap first) {
    this.cluster = cluster;
    this.machine = machine;
    this.directories = new SimDirectories(cluster, machine);
    this.map = first;
    machine.parts.add(this);
  }

  /// What runs; null if nothing does.
  @Nullable SimNode node() {
    return node;
  }

  ClusterMap map() {
    return map;
  }

  /// The map is on the disk.
  void write(ClusterMap newer) {
    map = newer;
  }

  /// The disk is lost: an operator puts the map there with which the cluster began.
  void replace(ClusterMap first) {
    map = first;
    lastVersion = 0;
    directories.wipe();
  }

  @Override
  public boolean isRunning() {
    return node != null || isStopping;
  }

  @Override
  public void start() throws IOException {
    node = new SimNode(this);
  }

  @Override
  public void halt() {
    if (node != null) {
      node.halt();
    }
    node = null;
    isStopping = false;
  }

  @Override
  public void shutDown(Runnable whenDone) {
    isStopping = true;
    Objects.requireNonNull(node)
        .shutDown(() -> {
          isStopping = false;
          whenDone.run();
        });
    node = null;
  }
}
