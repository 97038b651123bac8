package io.trivet.server.cluster.host;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.ShardState;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Connects the parents and the children of open splits on one node, for its [MemberHost].
///
/// Threads: the host's; [#splitOff] is read by any.
final class HostedSplits {
  private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
  private static final int MOST_DOUBLINGS = 5;

  private final NodeId self;
  private final Map<Integer, HostedShard> shards;

  /// The last clone that was begun for each pending child.
  private final Map<Integer, Attempt> attempts = new HashMap<>();

  private volatile List<Integer> splitOff = List.of();

  /// @param count of clones in that epoch of the parent
  private record Attempt(int epoch, int count, long retryNs) {}

  /// @param shards the host's, by number
  HostedSplits(NodeId self, Map<Integer, HostedShard> shards) {
    this.self = self;
    this.shards = shards;
  }

  /// The children whose split a member here has seen committed, while the parent has the record.
  List<Integer> splitOff() {
    return splitOff;
  }

  /// See [CloneRule#next].
  MemberStep next(ClusterMap map, HostedShard hosted, MemberStep usual, long nowNs) {
    MapShard shard = map.shard(hosted.number);
    HostedShard parent = shard == null ? null : shards.get(shard.parent());
    GroupConfig config = parent == null ? GroupConfig.NONE : parent.committed;
    SplitCopy source = parent == null ? null : parent.splitCopy();
    boolean canClone =
        source != null
            && source.canClone(config.epoch())
            && hosted.group() != null
            && isDue(attempts.get(hosted.number), config.epoch(), nowNs);
    HostedClone clone = hosted.clone;
    var state =
        new CloneRule.State(
            clone == null ? null : clone.status(),
            clone != null && clone.isDiscardable(),
            config,
            canClone);
    return CloneRule.next(shard, self, hosted.state(), state, usual);
  }

  private static boolean isDue(@Nullable Attempt last, int epoch, long nowNs) {
    return last == null || last.epoch != epoch || nowNs - last.retryNs >= 0;
  }

  /// A clone is about to be begun. One that keeps failing is begun less and less often.
  ///
  /// @return the copy to clone; null if it has closed meanwhile
  @Nullable SplitCopy beginning(int child, MemberStep.BeginClone step, long nowNs) {
    Attempt last = attempts.get(child);
    int before = last != null && last.epoch == step.epoch() ? last.count : 0;
    long retryNs = nowNs + (RETRY_NS << Math.min(before, MOST_DOUBLINGS));
    attempts.put(child, new Attempt(step.epoch(), before + 1, retryNs));
    return Objects.requireNonNull(shards.get(step.parent())).splitCopy();
  }

  /// When the next clone may be begun, should the one of the last [#beginning] fail.
  long retryNs(int child) {
    return Objects.requireNonNull(attempts.get(child)).retryNs;
  }

  /// Shows each parent its clone, and each child its parent's record.
  void look(ClusterMap map) {
    List<Integer> children = new ArrayList<>();
    for (HostedShard parent : shards.values()) {
      showClone(parent, map.childOf(parent.number));
      ShardState state = parent.committed.shard();
      SplitRecord record = state == null ? null : state.split();
      if (record != null) {
        children.add(record.child());
        HostedShard child = shards.get(record.child());
        SplitCopy copy = child == null ? null : child.splitCopy();
        if (copy != null) {
          copy.bootstrapChild(parent.number, parent.committed);
        }
      }
    }
    splitOff = List.copyOf(children);
    attempts
        .keySet()
        .removeIf(child -> map.pending().stream().noneMatch(each -> each.number() == child));
  }

  /// The node is about to stop, and would adopt no clone: no primary is to hold commands for one.
  void hideClones() {
    shards.values().forEach(parent -> showClone(parent, null));
  }

  private void showClone(HostedShard parent, @Nullable MapShard pending) {
    SplitCopy copy = parent.splitCopy();
    HostedShard child = pending == null ? null : shards.get(pending.number());
    HostedClone clone = child == null ? null : child.clone;
    if (copy != null && clone != null) {
      copy.showClone(clone.status(), clone::request);
    } else if (copy != null) {
      copy.showClone(null, _ -> {});
    }
  }
}
