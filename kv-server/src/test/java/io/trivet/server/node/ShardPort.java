package io.trivet.server.node;

import io.trivet.raft.NodeId;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.FakeMaps;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.server.crossshard.host.RunningShards;
import io.trivet.server.view.NodeLinkFacts;
import io.trivet.storage.time.SettableClock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// A client port of node n1 in a cluster of three nodes and three shards ([Maps]), and what the
/// node has heard. Shard 1 has its copies on n1 and n2, shard 2 on n2 and n3, shard 3 on n3 and n1.
public final class ShardPort implements AutoCloseable {
  private static final Map<String, List<Integer>> COPIES =
      Map.of("n1", List.of(1, 3), "n2", List.of(1, 2), "n3", List.of(2, 3));

  private final SettableClock clock = new SettableClock();
  private final ClusterTable table = new ClusterTable(new NodeId("n1"), clock);
  private final List<NodeLinkFacts> links = new ArrayList<>();
  private final NodeFixture node;

  /// The port of the member of a shard; of the node itself if that is 0.
  public ShardPort(int shard) {
    this(shard, 3);
  }

  /// The same in a cluster of so many shards.
  public ShardPort(int shard, int shards) {
    table.adopt(Maps.of(3, shards));
    node =
        new NodeFixture(
            AllCommands.declared(),
            table.seenFrom(shard, () -> links, new FakeMaps(), new RunningShards()),
            clock,
            "--enable-debug-command=local",
            "--node-id=n1",
            "--port=700" + shard,
            "--group-member=n1 data 127.0.0.1:700%d 127.0.0.1:17000".formatted(shard),
            "--group-member=n2 data 127.0.0.1:710%d 127.0.0.1:17001".formatted(shard),
            "--group-member=n3 voter 127.0.0.1:720%d 127.0.0.1:17002".formatted(shard));
  }

  /// A node tells that it serves these shards and no others, and that its other copies can be read.
  public void hear(String name, int epoch, int... shards) {
    List<Tenure> tenures = Arrays.stream(shards).mapToObj(s -> new Tenure(s, epoch)).toList();
    List<Integer> copies = new ArrayList<>(COPIES.get(name));
    copies.removeAll(tenures.stream().map(Tenure::shard).toList());
    hear(name, new Served(tenures, copies));
  }

  /// A node tells what it serves.
  public void hear(String name, Served served) {
    table.heard(new NodeId(name), served);
    node.settle();
  }

  public ClusterTable table() {
    return table;
  }

  public NodeFixture node() {
    return node;
  }

  /// The connections that the node shows.
  public List<NodeLinkFacts> links() {
    return links;
  }

  @Override
  public void close() {
    node.close();
  }
}
