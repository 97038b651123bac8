package io.trivet.raft.agent;

import static io.trivet.raft.agent.SimObserver.check;
import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardIntent.PendingSplit;
import io.trivet.raft.SlotRange;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.group.SplitRule;
import io.trivet.raft.group.SplitRule.CloneFate;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One planned split, as the servers carry it out around their agents.
///
/// A clone is the disk of the child's node before that node has a copy.
final class SimSplit {
  private static final int LOOKS = 50;

  final int number;
  final SimGroup child;
  private final SlotRange range;
  private final SimGroup parent;
  private final ShardPlant plant;

  /// Per node, the parent epoch of its clone; 0 without one.
  private final int[] cloneEpochs;

  private @Nullable SplitRecord record;
  private boolean isAborted;

  SimSplit(PendingSplit planned, SimGroup parent, SimGroup child, ShardPlant plant) {
    this.number = planned.child();
    this.range = planned.range();
    this.parent = parent;
    this.child = child;
    this.plant = plant;
    this.cloneEpochs = new int[parent.nodes.size()];
    child.nodes.forEach(node -> node.copyVersion = SimNode.NONE);
  }

  boolean hasClone(SimNode node) {
    return cloneEpochs[node.index] != 0;
  }

  /// Whether a clone is left that can bootstrap the child.
  boolean hasIntactClone() {
    return child.nodes.stream().anyMatch(node -> !node.isDead && record.names(node.member()));
  }

  /// The map has removed the child after the parent reported the abort.
  void aborted() {
    check(record == null, "E10: the map has removed a child that owns slots");
    isAborted = true;
  }

  /// The primary holds writes for a second at most, has the clones made, and asks for the split.
  void attempt(SimProcess primary) {
    if (primary.stopIntake()) {
      look(primary, primary.reignEpoch(), new TreeMap<>(), LOOKS);
    }
  }

  private void look(SimProcess primary, int epoch, Map<NodeId, Member> clones, int looksLeft) {
    if (primary.reignEpoch() != epoch) {
      return;
    }
    int end = primary.node.disk.size();
    List<NodeId> copies = primary.agent().status().config().roster().copies();
    Runnable again =
        () -> primary.later(20 * MS, () -> look(primary, epoch, clones, looksLeft - 1));
    if (looksLeft == 0) {
      primary.resumeIntake();
    } else if (clones.keySet().containsAll(copies)) {
      InSyncSet named = new InSyncSet(List.copyOf(clones.values()));
      primary
          .agent()
          .split(
              new SplitRequest(epoch, number, end, named),
              outcome -> {
                if (outcome == HandOver.REFUSED) {
                  again.run();
                }
              });
    } else {
      copies.forEach(copy -> ask(primary, parent.node(copy).process(), epoch, end, clones));
      again.run();
    }
  }

  private void ask(
      SimProcess primary,
      @Nullable SimProcess copy,
      int epoch,
      int end,
      Map<NodeId, Member> clones) {
    if (copy != null) {
      Consumer<SimProcess> request =
          there -> {
            Member clone = feedClone(there, epoch, end);
            if (clone != null) {
              parent.send(there, primary, _ -> clones.put(clone.node(), clone), () -> {});
            }
          };
      parent.send(primary, copy, request, () -> {});
    }
  }

  /// Null if the copy does not have the whole log, or still keeps a clone of another epoch.
  private @Nullable Member feedClone(SimProcess copy, int epoch, int end) {
    SimNode source = copy.node;
    int cloneEpoch = cloneEpochs[source.index];
    if (record != null
        || copy.currentEpoch() != epoch
        || source.disk.size() != end
        || (cloneEpoch != 0 && cloneEpoch != epoch)) {
      return null;
    }
    SimNode clone = child.nodes.get(source.index);
    cloneEpochs[source.index] = epoch;
    source.disk.log.subList(Math.min(clone.disk.size(), end), end).forEach(clone.disk::append);
    if (plant != ShardPlant.CLONE_IS_NOT_SYNCED) {
      clone.disk.synced(end);
    }
    return clone.member();
  }

  /// E10: every clone exists, and has fsynced all that the parent has committed.
  void committed(SplitRecord split) {
    check(!isAborted, "E10: a split to a child that the map has removed");
    record = split;
    child.observer.inherit(parent.observer);
    for (Member named : split.clones().members()) {
      SimNode clone = child.node(named.node());
      check(
          split.names(clone.member()) && child.observer.hasSyncedAll(clone),
          "E10: the clone on " + clone + " is gone or lacks committed writes");
    }
  }

  /// A node acts on a committed configuration of the parent, and on the map.
  void follow(SimNode node, GroupConfig config, ShardIntent intent) {
    SimNode clone = child.nodes.get(node.index);
    if (hasClone(node)) {
      PendingSplit pending = intent.split();
      boolean isCancelled = pending != null && pending.child() == number && pending.isCancelled();
      CloneFate fate =
          SplitRule.fate(config, number, range, cloneEpochs[node.index], clone.member());
      if (fate == CloneFate.DISCARD
          || (fate == CloneFate.JOIN_CHILD && isAborted)
          || (isCancelled && plant == ShardPlant.CLONE_IS_DISCARDED_ON_THE_INTENT)) {
        discard(clone);
      } else if (fate == CloneFate.JOIN_CHILD && record != null) {
        cloneEpochs[node.index] = 0;
        join(clone);
      }
    }
    SplitRecord split = config.shard() == null ? null : config.shard().split();
    if (split != null
        && split.child() == number
        && clone.process() != null
        && plant != ShardPlant.CHILD_IS_BOOTSTRAPPED_WITHOUT_THE_RECORD) {
      clone.process().agent().foundChild(config);
    }
  }

  private void join(SimNode clone) {
    if (!child.quorum.newest().mayHoldCopy(clone.id)) {
      clone.deleteCopy();
      return;
    }
    clone.copyVersion = 0;
    if (clone.isUp) {
      child.start(clone);
    }
  }

  private void discard(SimNode clone) {
    check(
        record == null || !record.names(clone.member()),
        "E10: " + clone + " discards a clone that the split names");
    cloneEpochs[clone.index] = 0;
    clone.deleteCopy();
  }
}
