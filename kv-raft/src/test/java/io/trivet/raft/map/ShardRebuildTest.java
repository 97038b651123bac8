package io.trivet.raft.map;

import static io.trivet.raft.map.SimCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.Configs;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.group.RebuildRule;
import io.trivet.raft.group.RetentionRule;
import io.trivet.raft.group.RetentionRule.Retention;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The survivor of a lost quorum has the configuration from before each test's changes.
final class ShardRebuildTest {

  private SimCluster cluster;
  private GroupConfig last;

  @BeforeEach
  void create() throws PlacementException {
    cluster = SimCluster.of(SampleMap.nodes(3), 1, 1);
    last = cluster.shards.get(1).config();
  }

  @Test
  void survivorThatMissedNothingContinuesAsItIs() {
    assertThat(rebuilt(node(1), false)).isEqualTo(RebuildRule.rebuilt(last));
  }

  @Test
  void slotsOfActiveChildrenDoNotReturnToTheParent() {
    cluster.run(planner -> planner.reshard(3));

    assertThat(rebuilt(node(1), false).shard().range()).isEqualTo(cluster.map.shard(1).range());
  }

  @Test
  void pendingChildKeepsItsSlotsIfItIsBootstrappedAndIsBarredOtherwise() {
    cluster.request(planner -> planner.reshard(2));
    cluster.runUntil(() -> !cluster.map.pending().isEmpty());
    int firstOfChild = cluster.map.shard(2).range().first();

    assertThat(rebuilt(node(1), true).shard().range().last()).isEqualTo(firstOfChild - 1);
    assertThat(rebuilt(node(1), false).shard().range()).isEqualTo(last.shard().range());
    assertThat(rebuilt(node(1), false).shard().lastChild()).isEqualTo(2);
  }

  @Test
  void splitRecordOfTheSurvivorStays() {
    cluster.request(planner -> planner.reshard(2));
    cluster.runUntil(() -> cluster.shards.get(1).config().shard().split() != null);
    last = cluster.shards.get(1).config();

    assertThat(rebuilt(node(1), false).shard()).isEqualTo(last.shard());
  }

  @Test
  void copiesThatMovedAreNeitherPromotedNorDeleted() {
    NodeId voter = cluster.map.shard(1).voters().getFirst();
    List<NodeId> copies = last.roster().copies();
    cluster.run(planner -> planner.replaceNode(copies.get(0), node(4), "", cluster.boot(4)));
    cluster.run(planner -> planner.replaceNode(copies.get(1), node(5), "", cluster.boot(5)));
    long copyVersion = cluster.shards.get(1).config().roster().find(node(4)).copyVersion();

    GroupConfig rebuilt = rebuilt(voter, false);

    assertThat(rebuilt.roster().voters()).containsExactlyInAnyOrder(voter, node(4), node(5));
    assertThat(rebuilt.vouchesFor(Configs.member(rebuilt.primary()))).isFalse();
    assertThat(RetentionRule.ofCopy(rebuilt.roster(), node(4), copyVersion))
        .isEqualTo(Retention.SET_ASIDE);
  }

  @Test
  void copyOfTheSurvivorStaysThoughTheMapHasMadeItAVoter() {
    cluster.run(planner -> planner.setCopies(1));
    NodeId former =
        last.roster().copies().stream()
            .filter(copy -> !cluster.map.shard(1).isCopy(copy))
            .findAny()
            .orElseThrow();

    assertThat(RetentionRule.ofCopy(rebuilt(former, false).roster(), former, 0))
        .isEqualTo(Retention.KEEP);
  }

  @Test
  void recordedPolicyOutlivesAStaleSurvivorAndAllMembers() {
    CommitPolicy strict = new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.SYNCED, 2);
    cluster.map = PolicySettings.record(cluster.map, Map.of(1, strict));
    assertThat(PolicySettings.record(cluster.map, Map.of(1, strict))).isNull();

    assertThat(rebuilt(node(1), false).policy()).isEqualTo(strict);
    last = GroupConfig.NONE;
    assertThat(rebuilt(node(1), false).policy()).isEqualTo(strict);
  }

  @Test
  void staleRecordDoesNotWeakenThePolicyOfTheSurvivor() {
    CommitPolicy weak = new CommitPolicy(WritePolicy.PRIMARY, AckLevel.WRITTEN, 1);
    cluster.map = PolicySettings.record(cluster.map, Map.of(1, weak));

    assertThat(rebuilt(node(1), false).policy()).isEqualTo(CommitPolicy.DEFAULT);
  }

  private GroupConfig rebuilt(NodeId survivor, boolean isChildBootstrapped) {
    return new ShardRebuild(cluster.map, cluster.map.shard(1), survivor)
        .rebuilt(last, isChildBootstrapped);
  }
}
