package io.trivet.raft.model;

import static io.trivet.raft.model.ModelNode.mix;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.Proposal;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.model.Interner.Ref;
import java.util.List;
import java.util.StringJoiner;

/// One shard within a state of [ShardModel]: every node's part of it, and its quorum.
final class ShardGroup {
  final ShardNode[] nodes;

  /// The committed configurations, from the oldest that is some node's view.
  List<Ref<GroupConfig>> history;

  /// The proposals on the newest configuration whose outcome is unknown.
  List<Ref<Proposal>> delayed = List.of();

  /// What clients were told is committed, less what a fault was entitled to lose.
  ModelLog acknowledged = ModelLog.EMPTY;

  /// Whether the shard is to have one copy throughout; no fault may then lose an acknowledged
  /// write.
  boolean hasSoleCopy;

  ShardGroup(ShardNode[] nodes, List<Ref<GroupConfig>> history) {
    this.nodes = nodes;
    this.history = history;
  }

  ShardGroup copy() {
    ShardNode[] copies = new ShardNode[nodes.length];
    for (int i = 0; i < nodes.length; i++) {
      copies[i] = nodes[i].copy();
    }
    ShardGroup copy = new ShardGroup(copies, history);
    copy.delayed = delayed;
    copy.hasSoleCopy = hasSoleCopy;
    copy.acknowledged = acknowledged;
    return copy;
  }

  ShardNode node(NodeId id) {
    return nodes[ShardNode.indexOf(id)];
  }

  GroupConfig newest() {
    return history.getLast().value();
  }

  /// Whether the node has seen the newest configuration. The model omits the proposals of other
  /// nodes: the quorum would refuse them, and making them only restricts the proposer.
  boolean isCurrent(ShardNode node) {
    return node.view == history.getLast();
  }

  /// Whether the node could be promoted without an operator.
  boolean isEligible(ShardNode node, GroupConfig config) {
    return node.isCopy()
        && config.vouchesFor(node.member)
        && node.log.lineage().has(config.floor());
  }

  /// Whether a primary has waited for its tail and for older leases (I24). Clocks are sound, so the
  /// wait for a lease ends only after the lease.
  boolean serves(ShardNode node) {
    if (node.tenure == null) {
      return false;
    }
    boolean haveOldLeasesExpired = true;
    for (ShardNode old : nodes) {
      haveOldLeasesExpired &=
          !old.isPrimary() || old.hasLeaseExpired || old.epoch() >= node.epoch();
    }
    return node.tenure.value().serves(haveOldLeasesExpired, node.committed);
  }

  /// Whether it serves and holds a lease, so that clients get replies.
  boolean answers(ShardNode node) {
    return !node.hasLeaseExpired && serves(node);
  }

  /// Whether a primary's replies promise nothing any more: an operator has forced a later epoch, or
  /// one has begun under `write-policy primary`.
  boolean isAbandoned(ShardNode primary) {
    GroupConfig newest = newest();
    boolean isAsynchronous = newest.policy().writePolicy() == WritePolicy.PRIMARY && !hasSoleCopy;
    return primary.epoch() < (isAsynchronous ? newest.epoch() : newest.forcedEpoch());
  }

  long fingerprint(long seed) {
    long hash = mix(seed, acknowledged.code());
    for (ShardNode node : nodes) {
      hash = node.fingerprint(hash);
    }
    for (Ref<GroupConfig> config : history) {
      hash = mix(hash, config.id());
    }
    for (Ref<Proposal> proposal : delayed) {
      hash = mix(hash, -proposal.id());
    }
    return hash;
  }

  @Override
  public String toString() {
    GroupConfig config = newest();
    StringJoiner text = new StringJoiner(", ");
    text.add(
        config.at() + (config.isReleased() ? " released" : "") + " in sync " + config.inSync());
    text.add("acknowledged " + acknowledged);
    delayed.forEach(each -> text.add("delayed " + each.value().getClass().getSimpleName()));
    for (ShardNode node : nodes) {
      if (node.hasCopy || node.hasVote || node.isDown) {
        text.add(node + (isCurrent(node) ? "" : " sees " + node.view.value().at()));
      }
    }
    return text.toString();
  }
}
