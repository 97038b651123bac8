package io.trivet.raft.model;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// What may happen next in [ShardModel].
enum ShardStep {
  SYNC(Kind.SHARD),
  REPLICATE(Kind.SHARD),
  SHRINK(Kind.SHARD),
  ADMIT(Kind.SHARD),
  RAISE_FLOOR(Kind.SHARD),
  RELEASE(Kind.SHARD),
  PROMOTE(Kind.SHARD),
  REPORT(Kind.SHARD),
  RESUME(Kind.SHARD),
  LEARN(Kind.SHARD),
  LEARN_MAP(Kind.SHARD),
  LEASE_EXPIRES(Kind.SHARD),
  FOLLOW_MAP(Kind.SHARD),
  ENLIST(Kind.SHARD),
  GRANT_VOTE(Kind.SHARD),
  REVOKE_VOTE(Kind.SHARD),
  RETIRE(Kind.SHARD),
  SET_COPY(Kind.SHARD),
  SET_VOTER(Kind.SHARD),
  RAFT_CHANGE_BEGINS(Kind.SHARD),
  RAFT_CHANGE_COMMITS(Kind.SHARD),
  DELETE_COPY(Kind.SHARD),
  DELETE_VOTE(Kind.SHARD),
  CLONE(Kind.SHARD),
  SPLIT(Kind.SHARD),
  OPEN_CLONE(Kind.SHARD),
  DISCARD_CLONE(Kind.SHARD),
  BOOTSTRAP_CHILD(Kind.SHARD),
  ABORT_SPLIT(Kind.SHARD),
  CLEAR_SPLIT(Kind.SHARD),

  RECORD_ROSTER(Kind.MAP),
  REPAIR(Kind.MAP),
  PUBLISH_CHILD(Kind.MAP),
  REMOVE_CHILD(Kind.MAP),

  WRITE(Kind.OPTIONAL),
  CHANGE_INTENT(Kind.OPTIONAL),
  /// A proposal whose outcome was unknown is committed after all.
  LATE_COMMIT(Kind.OPTIONAL),
  /// A node that died starts again with its disk.
  RETURN(Kind.OPTIONAL),

  /// A proposal is neither committed nor refused, and its proposer continues.
  DELAY(Kind.FAULT),
  /// A node misses a committed configuration and all later ones, and catches up at any pace.
  LAG(Kind.FAULT),
  /// A node misses a new map and all later ones, until it learns the newest.
  MISS_MAP(Kind.FAULT),
  /// A healthy standby is removed from the in-sync set, or a healthy primary is replaced.
  SUSPECT(Kind.FAULT),
  /// A shard has had four votes for too long.
  STALL(Kind.FAULT),
  CRASH(Kind.FAULT),
  /// One machine loses what it has not fsynced.
  REBOOT(Kind.FAULT),
  /// All machines do.
  POWER_CUT(Kind.FAULT),
  /// A node restarts with an empty disk.
  WIPE(Kind.FAULT),
  /// A node stops, perhaps for ever.
  DIE(Kind.FAULT),
  /// An operator promotes a copy that is not eligible.
  FORCE(Kind.FAULT);

  private final Kind kind;

  ShardStep(Kind kind) {
    this.kind = kind;
  }

  /// Who takes a step, which decides whether a goal may rely on it.
  enum Kind {
    /// The members of a shard, without the map's quorum.
    SHARD,
    /// The map's leader.
    MAP,
    /// Clients, operators or chance.
    OPTIONAL,
    /// Like an optional step, and it counts against [Scenario#faults].
    FAULT
  }

  static Set<ShardStep> of(Kind... kinds) {
    List<Kind> wanted = Arrays.asList(kinds);
    Set<ShardStep> steps = EnumSet.allOf(ShardStep.class);
    steps.removeIf(step -> !wanted.contains(step.kind));
    return steps;
  }
}
