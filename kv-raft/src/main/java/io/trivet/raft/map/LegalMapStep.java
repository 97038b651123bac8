package io.trivet.raft.map;

import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.MapShard.State;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What may change from one map to the next in format 2. Nodes delete data, stop and bootstrap
/// quorums by the map, so the keepers check these rules independently of the planner.
final class LegalMapStep {
  private final ClusterMap before;
  private final ClusterMap after;
  private final List<String> problems = new ArrayList<>();

  private LegalMapStep(ClusterMap before, ClusterMap after) {
    this.before = before;
    this.after = after;
  }

  /// The first rule that the change breaks; null if it breaks none. Both maps fulfil [MapRules].
  static @Nullable String problem(ClusterMap before, ClusterMap after) {
    LegalMapStep step = new LegalMapStep(before, after);
    step.check();
    return step.problems.isEmpty() ? null : step.problems.getFirst();
  }

  private void check() {
    require(
        before.peerVersion() >= PeerVersions.WITH_ROSTER,
        "peer version 3 must be committed before format 2");
    require(after.lastShard() >= before.lastShard(), "the last shard's number cannot fall");
    require(after.removed().containsAll(before.removed()), "a removed node stays removed");
    require(
        before.wantedKeepers().stream().allMatch(after::runsKeeper),
        "a wanted metadata voter may have a vote, so it must be recorded before it leaves");
    before.nodes().forEach(this::checkNode);
    Map<Integer, MapShard> added = new HashMap<>();
    after.allShards().forEach(shard -> added.put(shard.number(), shard));
    before.allShards().forEach(shard -> checkShard(shard, added.remove(shard.number())));
    for (MapShard shard : added.values()) {
      require(
          shard.state() == State.PENDING
              && (shard.number() > before.lastShard() || before.recovery() > 0), // LostSplits
          "new shard " + shard.number() + " must be pending, with a number never used");
    }
    Operation open = before.openOperation();
    Operation next = after.operation();
    require(
        open == null || (next != null && next.id() == open.id()),
        "the open operation must end before another one begins");
  }

  private void checkNode(MapNode old) {
    MapNode now = after.node(old.id());
    if (now == null) {
      require(
          old.isDraining() && after.hasRemoved(old),
          old.id() + " must be drained, and recorded as removed");
    } else {
      require(now.peer().equals(old.peer()), "the peer id of " + old.id() + " cannot change");
    }
  }

  private void checkShard(MapShard old, @Nullable MapShard now) {
    if (old.equals(now)
        && Objects.equals(before.childOf(old.number()), after.childOf(old.number()))) {
      return;
    }
    String name = "shard " + old.number();
    if (now == null) {
      require(old.state() == State.CANCELLED, name + " is not a cancelled split, so it must stay");
      return;
    }
    require(now.groupId().equals(old.groupId()), "the group of " + name + " cannot change");
    require(
        now.state() == old.state()
            || now.state() == State.ACTIVE
            || (old.state() == State.PENDING && now.state() == State.CANCELLED),
        name + " cannot go from " + old.state() + " to " + now.state());
    require(
        now.slots().equals(old.slots()) || isSplit(old, now), name + " cannot change its slots");
    require(
        now.state() == State.ACTIVE || now.placement().equals(old.placement()),
        "the members of " + name + " cannot change before it has a roster");
    require(
        now.versions().intent() == after.version() || isSameIntent(old, now),
        "the intent of " + name + " changes only with its version");
    require(
        now.versions().reported() >= old.versions().reported(),
        "the report of " + name + " is older than the recorded one");
    checkMembers(old, now, name);
  }

  private boolean isSplit(MapShard old, MapShard now) {
    MapShard child = before.childOf(old.number());
    return child != null
        && now.range().first() == old.range().first()
        && now.range().last() + 1 == child.range().first();
  }

  private boolean isSameIntent(MapShard old, MapShard now) {
    return Objects.equals(before.intent(old), after.intent(now));
  }

  /// Intent and silence never drop a member (E7): only a report on the newest intent does.
  private void checkMembers(MapShard old, MapShard now, String name) {
    boolean isReported = now.versions().reported() == old.versions().intent();
    for (MapMember was : old.placement()) {
      NodeId node = was.node();
      MapMember is = now.member(node);
      MemberRole reported = is == null ? MemberRole.NONE : is.reported();
      require(
          isReported ? reported == was.wanted() : is != null && reported == was.reported(),
          name + " has not reported that role of " + node);
      require(
          is == null || is.portOffset() == was.portOffset(),
          "the port of " + name + " on " + node + " cannot change");
    }
    for (MapMember is : now.placement()) {
      require(
          is.reported() == MemberRole.NONE || old.member(is.node()) != null,
          name + " has not reported that role of " + is.node());
    }
  }

  private void require(boolean fact, String otherwise) {
    if (!fact) {
      problems.add(otherwise);
    }
  }
}
