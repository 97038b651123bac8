package io.trivet.server.cluster;

import io.trivet.raft.map.ClusterMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Takes the newer maps that reach a node, from its metadata voter or from the gossip. Each is on
/// disk before the node acts on it, so that a restart never takes the node back to an older one.
///
/// Threads: any; maps are stored one at a time.
public final class MapFollower {
  private final ClusterTable table;
  private final Executor disk;
  private final Predicate<ClusterMap> store;
  private final Consumer<ClusterMap> followed;

  /// @param disk one thread that may wait for the disk
  /// @param store makes a map durable; false if the node cannot follow it, and stops
  /// @param followed told of each map that the table has taken, on that thread
  public MapFollower(
      ClusterTable table,
      Executor disk,
      Predicate<ClusterMap> store,
      Consumer<ClusterMap> followed) {
    this.table = table;
    this.disk = disk;
    this.store = store;
    this.followed = followed;
  }

  /// Follows a committed map, unless a newer one is known by its turn. Does not block.
  public void follow(ClusterMap map) {
    disk.execute(() -> {
      if (table.isNews(map) && store.test(map)) {
        table.adopt(map);
        followed.accept(map);
      }
    });
  }
}
