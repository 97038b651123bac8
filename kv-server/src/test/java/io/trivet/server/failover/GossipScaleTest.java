package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.trivet.raft.NodeId;
import io.trivet.raft.agent.SimWorld;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.peer.PeerIo;
import io.trivet.raft.peer.PeerPulse;
import io.trivet.raft.peer.PeerTransport;
import io.trivet.server.cluster.AddressWatch;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.NodeTalk;
import io.trivet.server.cluster.PortWatch;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.TalkPort;
import io.trivet.server.cluster.Tenure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The real gossip of an idle cluster with four shards per node, on the simulated network (ADR
/// 0071). Raft, replication and the leader's poll are not part of it.
final class GossipScaleTest {
  private static final int SHARDS_PER_NODE = 4;
  private static final int BEATS_PER_SECOND = 8;
  private static final int SECONDS = 2;
  private static final PeerIo IO =
      new PeerIo(PeerIo.nio().handlers(), PeerIo.nio().serverChannel(), SimChannel.class);

  private final SimWorld world = new SimWorld(0);
  private final List<ClusterTable> tables = new ArrayList<>();
  private final Map<String, Long> received = new HashMap<>();
  private SimMachines machines;

  @Test
  void tenNodes() {
    assertThat(messagesPerNodeAndSecond(10)).isLessThan(9.0 * (1 + BEATS_PER_SECOND) * 1.05);
  }

  /// A node has 12 members, each with two others, and is perhaps one of five metadata voters.
  @Tag("controls")
  @Test
  void hundredNodes() {
    assertThat(messagesPerNodeAndSecond(100)).isLessThan(99.0 + (24 + 4) * BEATS_PER_SECOND);
  }

  @Test
  void nodesWithoutACommonQuorumDoNotBeatButCountAsRunning() {
    ClusterMap map = start(Maps.upgraded(Maps.of(10, 1)));
    pass(SECONDS * 1_000);
    assertThat(received.get("Beat")).isBetween(5L * 8 * SECONDS, 7L * 8 * SECONDS); // 3 x 2 links
    assertThat(machines.all().getLast().pulse.of(map.nodes().getFirst().peer()))
        .isEqualTo(PeerPulse.State.BEATS);
  }

  @Test
  void nodeThatMissesAPrimaryAsksTheOthersForIt() {
    start(Maps.upgraded(Maps.of(10, 1)));
    machines.network.cut(machines.all().getFirst(), machines.all().getLast(), 60_000 * MS);
    pass(6_000);
    assertThat(tables.getLast().facts().shard(1).isReported()).isTrue();
  }

  @Test
  void newMapIsSentToEachNodeOnce() {
    ClusterMap next = start(Maps.upgraded(Maps.of(10, 1))).nextWith("databases", "2");
    tables.getFirst().adopt(next);
    pass(1_000);
    assertThat(tables).allMatch(table -> next.equals(table.facts().map()));
    assertThat(received.get("Newest")).isEqualTo(9);
  }

  private double messagesPerNodeAndSecond(int nodes) {
    start(Maps.upgraded(Maps.of(nodes, SHARDS_PER_NODE * nodes)));
    pass(SECONDS * 1_000);
    assertThat(tables).allMatch(t -> t.facts().shards().stream().allMatch(s -> s.isServed()));
    double each = (double) received.values().stream().mapToLong(n -> n).sum() / nodes / SECONDS;
    System.out.printf("%d nodes: %.0f messages per node and second %s%n", nodes, each, received);
    return each;
  }

  /// Starts all nodes, which already know who serves what, and lets them connect.
  private ClusterMap start(ClusterMap map) {
    machines = new SimMachines(world, map.nodes().size());
    Map<NodeId, Served> served = new HashMap<>();
    for (MapNode node : map.nodes()) {
      List<Tenure> tenures =
          map.shards().stream()
              .filter(shard -> shard.preferred().equals(node.id()))
              .map(shard -> new Tenure(shard.number(), 1))
              .toList();
      served.put(node.id(), new Served(tenures, List.of()));
    }
    machines.all().forEach(machine -> start(machine, map, served));
    pass(500);
    received.clear();
    return map;
  }

  private void start(SimMachine machine, ClusterMap map, Map<NodeId, Served> served) {
    MapNode place = map.node(machine.id);
    SimLoop loop = new SimLoop(new SimRun(machine, () -> {}, _ -> {}), machines.network, 0);
    ClusterTable table = new ClusterTable(machine.id, machine);
    served.forEach(table::heard);
    table.adopt(map);
    tables.add(table);
    TalkPort talks = new TalkPort();
    talks.open(
        new NodeTalk(
            new PeerTransport(IO, null, loop),
            null,
            table,
            () -> served.get(machine.id),
            table::adopt,
            machine.pulse,
            new PortWatch(table, _ -> true, loop, loop, _ -> {}, machine),
            new AddressWatch(table, _ -> place.client(), () -> null),
            () -> true,
            machine));
    machines.network.assign(place.peer().port(), machine);
    machines.network.listen(
        place.peer().port(),
        loop,
        channel -> {
          var _ = loop.register(channel);
          talks.protocol().acceptor().accept(channel);
          count(channel);
        });
  }

  /// Counts the decoded messages before the last handler takes them.
  private void count(Channel channel) {
    channel
        .pipeline()
        .addBefore(
            channel.pipeline().lastContext().name(),
            "count",
            new ChannelInboundHandlerAdapter() {
              @Override
              public void channelRead(ChannelHandlerContext ctx, Object message) {
                received.merge(message.getClass().getSimpleName(), 1L, Long::sum);
                ctx.fireChannelRead(message);
              }
            });
  }

  private void pass(long ms) {
    world.runUntil(world.nowNs() + ms * MS, () -> {});
  }
}
