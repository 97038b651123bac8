package io.trivet.server.cluster.host;

import static io.trivet.server.cluster.host.Rosters.ACTIVE;
import static io.trivet.server.cluster.host.Rosters.FIRST;
import static io.trivet.server.cluster.host.Rosters.FOUNDING;
import static io.trivet.server.cluster.host.Rosters.N1;
import static io.trivet.server.cluster.host.Rosters.N2;
import static io.trivet.server.cluster.host.Rosters.N3;
import static io.trivet.server.cluster.host.Rosters.N4;
import static io.trivet.server.cluster.host.Rosters.moved;
import static io.trivet.server.cluster.host.Rosters.withNewcomer;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.server.cluster.ClusterTable;
import io.trivet.server.cluster.Maps;
import io.trivet.server.cluster.Served;
import io.trivet.server.cluster.Tenure;
import io.trivet.storage.time.SettableClock;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The table names the members and slots that the shards have committed, not those that the map
/// wants (E9).
final class CommittedTableTest {
  private static final ClusterMap MOVING = Maps.exchanged(ACTIVE, 1, N2, N4);

  private final ClusterTable table = new ClusterTable(N1, new SettableClock());

  @Test
  void newcomerIsShownOnceItVotesAndItsPredecessorUntilItIsRetired() {
    table.adopt(MOVING);
    serves(N1, 1, 1);
    assertThat(standbys()).containsExactly(N2);
    table.committed(1, withNewcomer(5));
    assertThat(standbys()).containsExactly(N2);
    table.committed(1, moved(9));
    assertThat(standbys()).containsExactly(N4);
    assertThat(table.facts().shard(1).shard().members()).containsExactly(N1, N3, N4);

    table.committed(1, FOUNDING);
    table.adopt(Maps.reported(MOVING, 1, 9));
    assertThat(standbys()).as("the map's report is newer").containsExactly(N4);
  }

  @Test
  void primaryThatTheMapDoesNotListYetIsNamedAtItsNodePort() {
    table.adopt(ACTIVE);
    serves(N4, 1, 2);
    assertThat(table.facts().shard(1).isServed()).isTrue();
    assertThat(table.facts().shard(1).address()).isEqualTo(FIRST.node(N4).client());

    table.adopt(MOVING);
    assertThat(table.facts().shard(1).address()).isEqualTo(FIRST.node(N4).client().above(1));
  }

  @Test
  void childOwnsItsSlotsFromItsFirstPrimaryOn() {
    adoptPendingChild();

    serves(N2, 2, 5);
    assertThat(table.facts().ofSlot(8192).number()).isEqualTo(2);
    assertThat(table.facts().ofSlot(8191).shard().range()).isEqualTo(new SlotRange(0, 8191));
  }

  @Test
  void parentServesItsRemainingSlotsBeforeTheChildHasAPrimary() {
    adoptPendingChild();

    table.heard(N1, new Served(List.of(new Tenure(1, 2)), List.of(), List.of(), List.of(2)));
    assertThat(table.facts().ofSlot(8191).range()).isEqualTo(new SlotRange(0, 8191));
    assertThat(table.facts().ofSlot(8191).isServed()).isTrue();
    assertThat(table.facts().ofSlot(8192).isServed()).isFalse();

    serves(N1, 1, 2);
    assertThat(table.facts().ofSlot(8192).number()).as("there is no way back").isEqualTo(2);
  }

  private void adoptPendingChild() {
    MapShard founders =
        MapShard.of(2, List.of(new SlotRange(8192, 16383)), List.of(N1, N2), List.of(N3));
    MapShard child =
        new MapShard(
            2,
            "",
            founders.slots(),
            MapShard.State.PENDING,
            1,
            founders.placement(),
            N1,
            founders.versions());
    table.adopt(ACTIVE.edit().put(child).build());
    assertThat(table.facts().ofSlot(8192).number()).isEqualTo(1);
  }

  private void serves(NodeId node, int shard, int epoch) {
    table.heard(node, new Served(List.of(new Tenure(shard, epoch)), List.of()));
  }

  private List<NodeId> standbys() {
    return table.facts().shard(1).standbys().stream().map(each -> each.node().id()).toList();
  }
}
