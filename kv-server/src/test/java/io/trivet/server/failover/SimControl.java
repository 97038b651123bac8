package io.trivet.server.failover;

import io.trivet.raft.PeerVersions;
import io.trivet.raft.agent.RosterStatus;
import io.trivet.raft.map.MapQuorum;
import io.trivet.server.cluster.leader.Capacity;
import io.trivet.server.cluster.leader.LocalNode;
import io.trivet.server.cluster.leader.NodeOffer;
import io.trivet.server.view.GroupFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A simulated node as the real control plane sees it.
final class SimControl implements LocalNode {
  /// What each shard is said to hold.
  static final long SHARD_BYTES = 1_000;

  private final SimNode node;
  private final MapQuorum quorum;

  SimControl(SimNode node) {
    this.node = node;
    this.quorum = node.cluster.keepers.quorum(node.machine);
  }

  @Override
  public List<Primary> primaries() {
    List<Primary> primaries = new ArrayList<>();
    node.members.forEach((shard, member) -> {
      RosterStatus roster = member.rosterStatus();
      GroupFacts facts = roster == null ? null : member.group().facts();
      if (facts != null) {
        primaries.add(new Primary(shard, roster, facts, 1, SHARD_BYTES, 0, false));
      }
    });
    return primaries;
  }

  @Override
  public Capacity capacity() {
    return new Capacity(node.cluster.shardPorts, 1L << 40, 16, PeerVersions.KNOWN);
  }

  @Override
  public long repairAfterMs() {
    return node.cluster.repairAfterMs;
  }

  @Override
  public MapQuorum quorum() {
    return quorum;
  }

  @Override
  public void check(NodeOffer offer, Consumer<@Nullable String> verdict) {
    verdict.accept("the simulation has no further machine");
  }
}
