package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.time.SettableClock;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TargetTest {
  private final ClusterTable table = new ClusterTable(new NodeId("n1"), new SettableClock());

  @Test
  void shardIsLoadingUntilItsConversionIsFinished() {
    NodeId self = new NodeId("n1");
    ClusterTable converted = new ClusterTable(self, new SettableClock());
    Target shard = new Target.Primary(1, null, PlacementRules.ANY_ID);
    converted.adopt(Maps.of(3, 1));
    assertThat(shard.absence(converted.facts())).startsWith("CLUSTERDOWN");

    converted.adopt(
        Maps.of(3, 1).edit().setting(ConvertedFrom.SETTING, ConvertedFrom.node(self)).build());

    assertThat(shard.absence(converted.facts())).startsWith("LOADING");
  }

  @Test
  void messagesGoToNodesWithoutShardsToo() {
    table.adopt(Maps.of(5, 1));
    for (String name : List.of("n2", "n5")) {
      Target node = new Target.Node(new NodeId(name));
      assertThat(node.find(table.facts())).as("it is not heard").isNull();
      hear(name);
      Target.Place place = node.find(table.facts());
      assertThat(place).isNotNull();
      assertThat(place.node().id()).hasToString(name);
    }
  }

  @Test
  void commandsGoToWhoeverServesTheirShard() {
    table.adopt(Maps.of(3, 3));
    Target shard = new Target.Primary(1, null, PlacementRules.ANY_ID);
    assertThat(shard.find(table.facts())).isNull();
    hear("n2", new Tenure(1, 2));
    Target.Place place = shard.find(table.facts());
    assertThat(place).isNotNull();
    assertThat(place.node().id()).hasToString("n2");
    hear("n2");
    assertThat(shard.find(table.facts())).isNull();
  }

  private void hear(String name, Tenure... tenures) {
    table.heard(new NodeId(name), new Served(List.of(tenures), List.of()));
  }
}
