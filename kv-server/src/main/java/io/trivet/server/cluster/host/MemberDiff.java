package io.trivet.server.cluster.host;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardMember;
import io.trivet.raft.group.RetentionRule;
import io.trivet.raft.group.RetentionRule.Retention;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapMember;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.MemberRole;
import io.trivet.server.cluster.host.StoredMember.Data;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Compares what one shard's member on this node should be with what it is, and names one step.
///
/// The map says which members to start and on which ports. Only a committed roster gives or takes a
/// copy, or ends a member (E7): the member's own quorum shows it, or the map reports it, because
/// Raft may never tell a member of its removal. Each step is durable or harmless to repeat, so a
/// host resumes after a crash by asking again (ADR 0062).
final class MemberDiff {
  private static final MemberStep REST = new MemberStep.Rest();

  /// What a node has of one shard.
  ///
  /// @param stored null if it has no directory
  /// @param running null if no member runs
  /// @param committed the newest configuration that the member's quorum has shown
  /// @param isCurrent whether that is no older than one which a majority confirmed since the member
  ///   started. Before that, it may be any step in the replay of the Raft log
  record State(
      @Nullable StoredMember stored,
      @Nullable MemberSpec running,
      GroupConfig committed,
      boolean isCurrent) {}

  private final ClusterMap map;
  private final MapShard shard;
  private final NodeId self;
  private final State state;

  private MemberDiff(ClusterMap map, MapShard shard, NodeId self, State state) {
    this.map = map;
    this.shard = shard;
    this.self = self;
    this.state = state;
  }

  /// The next step for the member of a shard.
  ///
  /// @param map names this node
  static MemberStep next(ClusterMap map, NodeId self, int number, State state) {
    MapShard shard = map.shard(number);
    if (shard != null) {
      return new MemberDiff(map, shard, self, state).next();
    }
    // A child leaves the map when its parent has committed the abort, and never had a roster or
    // data. A member with either belongs to a shard that a recovery of the map has lost.
    boolean isAborted =
        map.isElastic()
            && number <= map.lastShard()
            && StoredMember.unrecorded(false).equals(state.stored());
    return isAborted ? new MemberStep.Retire(null, 0, false) : REST;
  }

  private MemberStep next() {
    StoredMember stored = state.stored();
    if (stored == null) {
      return shard.wantedRole(self) == MemberRole.NONE
          ? REST
          : start(StoredMember.unrecorded(false));
    }
    MemberStep retirement = retirement(stored);
    if (retirement != null) {
      return retirement;
    }
    MemberSpec running = state.running();
    if (running == null) {
      return shard.member(self) == null && !stored.isEnlisted() ? REST : start(stored);
    }
    MemberSpec spec = MemberSpec.of(map, shard, self, stored);
    if (!running.canBecome(spec)) {
      return new MemberStep.Reopen(spec);
    }
    if (!running.equals(spec)) {
      return new MemberStep.Update(spec);
    }
    if (stored.data() == Data.DROPPED || stored.data() == Data.DOUBTFUL) {
      return new MemberStep.Clear(stored.data() == Data.DOUBTFUL, stored.with(Data.NONE));
    }
    Roster roster = state.committed().roster();
    return roster == null || awaitsPublication(roster, stored) ? REST : follow(roster, stored);
  }

  /// A child's copies come from its clones, which [CloneRule] puts first. Only a lost one is
  /// replaced before the map lists the child: the others may need its report to resume (I38).
  private boolean awaitsPublication(Roster roster, StoredMember stored) {
    return shard.isChild() && (stored.hasCopy() || !roster.hasCopy(self));
  }

  /// The founders of a shard have their roles from the map, since there is no roster yet.
  private MemberStep start(StoredMember found) {
    StoredMember stored =
        shard.state() == MapShard.State.FOUNDING && !found.isEnlisted()
            ? StoredMember.unrecorded(shard.wantedRole(self) == MemberRole.COPY)
            : found;
    return new MemberStep.Start(MemberSpec.of(map, shard, self, stored), stored);
  }

  private @Nullable MemberStep retirement(StoredMember stored) {
    long enlisted = stored.enlistedVersion();
    Roster own = state.committed().roster();
    if (own != null && stored.isEnlisted() && RetentionRule.isEnlistedAgain(own, self, enlisted)) {
      return retire(own, stored);
    }
    // A member that does not know its enlistment may be the newcomer that the map asks for.
    Roster settled = stored.isEnlisted() || shard.member(self) == null ? reportedWithout() : null;
    return settled != null && RetentionRule.mayDeleteVote(settled, self, enlisted)
        ? retire(settled, stored)
        : null;
  }

  private MemberStep retire(Roster roster, StoredMember stored) {
    boolean keepsData =
        stored.data() == Data.DOUBTFUL
            || (stored.hasCopy()
                && (RetentionRule.ofCopy(roster, self, stored.copyVersion()) != Retention.DELETE
                    || isInSyncSince(roster)
                    || mayBeNewerThanTheMap(stored)));
    return new MemberStep.Retire(map.groupId(shard), roster.version(), keepsData);
  }

  /// A copy without a record may come from a move that a recovery of the map has lost.
  private boolean mayBeNewerThanTheMap(StoredMember stored) {
    return !stored.isEnlisted() && map.recovery() > 0;
  }

  private boolean isInSyncSince(Roster roster) {
    GroupConfig committed = state.committed();
    return committed.at().version() >= roster.version() && committed.inSync().contains(self);
  }

  /// The settled roster that the shard last reported to the map; null if it names this node, or if
  /// there is none. The map does not keep the versions of its entries.
  private @Nullable Roster reportedWithout() {
    List<RosterEntry> entries = new ArrayList<>();
    for (MapMember member : shard.placement()) {
      if (member.reported() != MemberRole.NONE) {
        NodeAddress peer = Objects.requireNonNull(map.node(member.node())).peer();
        var named = new ShardMember(member.node(), peer, member.reported() == MemberRole.COPY);
        entries.add(RosterEntry.enlisted(named, 0).withVote(true));
      }
    }
    int copies = (int) entries.stream().filter(RosterEntry::hasCopy).count();
    boolean isRoster =
        shard.state() == MapShard.State.ACTIVE && entries.size() == Roster.VOTES && copies > 0;
    return isRoster && entries.stream().noneMatch(entry -> entry.node().equals(self))
        ? new Roster(entries, shard.versions().roster(), shard.versions().reported(), copies)
        : null;
  }

  private MemberStep follow(Roster roster, StoredMember stored) {
    RosterEntry entry = roster.find(self);
    if (!stored.isEnlisted()) {
      return entry != null && state.isCurrent()
          ? new MemberStep.Store(enlistment(roster, entry, stored))
          : REST;
    }
    if (stored.hasCopy()) {
      Retention retention = RetentionRule.ofCopy(roster, self, stored.copyVersion());
      return retention == Retention.KEEP || isInSyncSince(roster)
          ? REST
          : new MemberStep.Store(stored.with(dropped(retention)));
    }
    if (entry == null || !entry.hasCopy() || !state.isCurrent()) {
      return REST;
    }
    // A new copy starts empty. Files that are there nevertheless are not the host's to delete.
    return new MemberStep.Clear(
        true, new StoredMember(stored.enlistedVersion(), Data.PRESENT, entry.copyVersion()));
  }

  /// Data without a record is taken for the roster's copy: a lost record must not cost the data.
  private StoredMember enlistment(Roster roster, RosterEntry entry, StoredMember stored) {
    Data data =
        stored.hasCopy() && !entry.hasCopy()
            ? dropped(RetentionRule.ofCopy(roster, self, stored.copyVersion()))
            : stored.data();
    return new StoredMember(entry.enlistedVersion(), data, entry.copyVersion());
  }

  private static Data dropped(Retention retention) {
    return retention == Retention.DELETE ? Data.DROPPED : Data.DOUBTFUL;
  }
}
