package io.trivet.raft.group;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange.AbortSplit;
import io.trivet.raft.RosterChange.ClearSplit;
import io.trivet.raft.RosterChange.Enlist;
import io.trivet.raft.RosterChange.FollowMap;
import io.trivet.raft.RosterChange.GrantVote;
import io.trivet.raft.RosterChange.Initial;
import io.trivet.raft.RosterChange.Retire;
import io.trivet.raft.RosterChange.RevokeVote;
import io.trivet.raft.RosterChange.SetCopy;
import io.trivet.raft.RosterChange.SetVoter;
import io.trivet.raft.RosterEntry;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.ShardIntent.PendingSplit;
import io.trivet.raft.ShardMember;
import io.trivet.raft.ShardState;
import io.trivet.raft.SplitRecord;
import io.trivet.raft.group.RosterStep.Change;
import io.trivet.raft.group.RosterStep.Done;
import io.trivet.raft.group.RosterStep.MovePrimary;
import io.trivet.raft.group.RosterStep.PrepareSplit;
import io.trivet.raft.group.RosterStep.Reason;
import io.trivet.raft.group.RosterStep.Wait;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The next step of a shard towards the cluster map's intent (ADR 0056).
///
/// The rule remembers nothing. A new primary resumes a change by evaluating it again, and the map
/// cancels one by changing the intent. Every intent is reachable from every roster:
///
/// 1. Follow the intent's map version, and close a split that is published or cancelled.
/// 2. Give voters the copies that are wanted of them.
/// 3. Replace members, one at a time: hand over, enlist, grant the vote, retire.
/// 4. Drop the copies of members that are to be voters, once all wanted copies are in sync.
/// 5. Split.
///
/// A repair is no special case: it replaces the absent member, or swaps its copy with the voter.
public final class RosterRule {
  private final GroupConfig config;
  private final Roster roster;
  private final ShardIntent intent;
  private final ShardProgress progress;

  private RosterRule(
      GroupConfig config, Roster roster, ShardIntent intent, ShardProgress progress) {
    this.config = config;
    this.roster = roster;
    this.intent = intent;
    this.progress = progress;
  }

  /// Decides for the primary of an unreleased configuration.
  public static RosterStep next(GroupConfig config, ShardIntent intent, ShardProgress progress) {
    ShardState shard = config.shard();
    if (shard == null) {
      return initial(config, intent);
    }
    Roster roster = shard.roster();
    if (intent.mapVersion() != roster.mapVersion()) {
      return intent.mapVersion() < roster.mapVersion()
          ? new Wait(Reason.STALE_MAP, null)
          : new Change(new FollowMap(intent.copies().size()));
    }
    RosterStep step = closeSplit(shard, intent);
    if (step == null) {
      step = new RosterRule(config, roster, intent, progress).changeMembers();
    }
    return step == null ? split(shard, intent) : step;
  }

  private static RosterStep initial(GroupConfig config, ShardIntent intent) {
    if (config.peerVersion() < PeerVersions.WITH_ROSTER) {
      return new Wait(Reason.OLD_PEER_VERSION, null);
    }
    return intent.copies().containsAll(config.inSync().nodes())
        ? new Change(new Initial(intent.members(), intent.range()))
        : new Wait(Reason.MAP_CONFLICT, null);
  }

  /// The record stays until the map shows the smaller range: the child is bootstrapped from it.
  private static @Nullable RosterStep closeSplit(ShardState shard, ShardIntent intent) {
    SplitRecord record = shard.split();
    PendingSplit pending = intent.split();
    if (record != null) {
      boolean isPublished =
          intent.range().equals(shard.range())
              && (pending == null || pending.child() != record.child());
      return isPublished
          ? new Change(new ClearSplit(record.child()))
          : new Wait(Reason.CHILD_PENDING, null);
    }
    return pending != null && pending.isCancelled() && pending.child() > shard.lastChild()
        ? new Change(new AbortSplit(pending.child()))
        : null;
  }

  private static RosterStep split(ShardState shard, ShardIntent intent) {
    PendingSplit pending = intent.split();
    if (!intent.range().equals(shard.range())) {
      return new Wait(Reason.MAP_CONFLICT, null);
    }
    if (pending == null || pending.isCancelled()) {
      return new Done();
    }
    return pending.child() > shard.lastChild() && shard.canSplitOff(pending.range())
        ? new PrepareSplit(pending.child(), pending.range())
        : new Wait(Reason.MAP_CONFLICT, null);
  }

  /// Null if the members are as wanted, in Raft too, and all copies are in sync.
  private @Nullable RosterStep changeMembers() {
    for (NodeId node : intent.copies()) {
      if (roster.find(node) != null && !roster.hasCopy(node)) {
        return new Change(new SetCopy(node));
      }
    }
    RosterEntry newcomer = roster.newcomer();
    if (newcomer != null) {
      return move(newcomer);
    }
    if (!progress.membership().matches(roster)) {
      return new Wait(Reason.RAFT_MEMBERSHIP, null);
    }
    RosterStep enlist = enlist();
    if (enlist == null) {
      return dropSurplusCopy();
    }
    return enlist instanceof Change && handsOverFirst() ? movePrimary() : enlist;
  }

  /// Whether a leaving primary hands over before the move. Afterwards, paused writes would also
  /// wait for the new member, which has just started. A shard that lacks a copy gets that first.
  private boolean handsOverFirst() {
    List<NodeId> inSync = config.inSync().nodes();
    return !intent.copies().contains(config.primary())
        && inSync.equals(roster.copies())
        && inSync.size() >= config.policy().minInSync()
        && inSync.stream().anyMatch(intent.copies()::contains)
        && !progress.archiveSources().contains(config.primary());
  }

  /// Copies come first, so that the number of copies does not fall on the way.
  private @Nullable RosterStep enlist() {
    List<ShardMember> missing =
        intent.members().stream()
            .filter(member -> roster.find(member.node()) == null)
            .sorted(Comparator.comparing(member -> !member.hasCopy()))
            .toList();
    if (missing.isEmpty()) {
      return null;
    }
    ShardMember member = missing.getFirst();
    return roster.entries().stream().anyMatch(entry -> entry.peer().equals(member.peer()))
        ? new Wait(Reason.MAP_CONFLICT, member.node())
        : new Change(new Enlist(member));
  }

  private @Nullable RosterStep dropSurplusCopy() {
    Wait behind = wantedCopyBehind();
    if (behind != null) {
      return behind;
    }
    for (NodeId node : standbysFirst(roster.copies())) {
      if (!intent.copies().contains(node)) {
        Wait obstacle = obstacleToDropping(node);
        if (obstacle != null) {
          return obstacle;
        }
        return config.isPrimary(node) ? movePrimary() : new Change(new SetVoter(node));
      }
    }
    return null;
  }

  private RosterStep move(RosterEntry newcomer) {
    NodeId node = newcomer.node();
    RosterStep step = intent.wants(node) ? replace(newcomer) : cancel(newcomer);
    boolean isFinishing = step instanceof Change;
    // With four votes one zone may hold two, and its loss would stop the shard.
    return newcomer.hasVote() && progress.isStalled() && !isFinishing
        ? new Change(new RevokeVote(node))
        : step;
  }

  /// Undoes the move. If the shard has come to need the newcomer's copy, another unwanted member
  /// makes room instead, or the shard waits until its own copies are back.
  private RosterStep cancel(RosterEntry newcomer) {
    NodeId node = newcomer.node();
    Wait obstacle = config.inSync().contains(node) ? obstacleToDropping(node) : null;
    if (obstacle != null) {
      return leavers(node).isEmpty() ? obstacle : replace(newcomer);
    }
    if (config.isPrimary(node)) {
      return movePrimary();
    }
    if (newcomer.hasVote()) {
      return new Change(new RevokeVote(node));
    }
    return progress.membership().matches(roster)
        ? new Change(new Retire(node))
        : new Wait(Reason.RAFT_MEMBERSHIP, null);
  }

  /// Finishes the move with the first unwanted member that may leave. The vote is granted only when
  /// one may, which keeps the time with four votes short.
  private RosterStep replace(RosterEntry newcomer) {
    if (!progress.membership().matches(roster)) {
      return new Wait(Reason.RAFT_MEMBERSHIP, null);
    }
    List<NodeId> leavers = leavers(newcomer.node());
    List<Wait> obstacles = new ArrayList<>();
    for (NodeId leaver : leavers) {
      Wait obstacle = obstacleToRetiring(leaver, newcomer.node());
      if (obstacle == null) {
        return retire(leaver, newcomer);
      }
      obstacles.add(obstacle);
    }
    if (!roster.copies().containsAll(intent.copies()) && wantedCopyBehind() == null) {
      // A wanted copy is not enlisted yet, and cannot be until a member has left.
      for (NodeId leaver : leavers) {
        boolean isUseless = !config.inSync().contains(leaver) && !isCaughtUp(leaver);
        if (isUseless && remainingMemberBehind(leaver) == null) {
          return retire(leaver, newcomer);
        }
      }
    }
    return obstacles.getFirst();
  }

  private RosterStep retire(NodeId leaver, RosterEntry newcomer) {
    if (config.isPrimary(leaver) && (newcomer.hasVote() || roster.hasVote(successor()))) {
      return movePrimary();
    }
    if (newcomer.hasVote()) {
      return new Change(new Retire(leaver));
    }
    return progress.isBackingOff()
        ? new Wait(Reason.BACKOFF, newcomer.node())
        : new Change(new GrantVote(newcomer.node()));
  }

  /// The unwanted members other than the newcomer: those of the newcomer's kind first, so that a
  /// copy replaces a copy.
  private List<NodeId> leavers(NodeId newcomer) {
    return standbysFirst(roster.voters()).stream()
        .filter(node -> !intent.wants(node) && !node.equals(newcomer))
        .sorted(Comparator.comparing(node -> roster.hasCopy(node) != roster.hasCopy(newcomer)))
        .toList();
  }

  /// Copies that are not in sync, then standbys, then the primary.
  private List<NodeId> standbysFirst(List<NodeId> nodes) {
    return nodes.stream()
        .sorted(Comparator.comparing(config::isPrimary).thenComparing(config.inSync()::contains))
        .toList();
  }

  private @Nullable Wait obstacleToRetiring(NodeId leaver, NodeId newcomer) {
    Wait behind = remainingMemberBehind(leaver);
    if (behind != null) {
      return behind;
    }
    if (intent.copies().contains(newcomer)
        && !config.inSync().contains(newcomer)
        && isCaughtUp(leaver)) {
      return new Wait(Reason.COPY_BEHIND, newcomer);
    }
    return roster.hasCopy(leaver) ? obstacleToDropping(leaver) : null;
  }

  /// A member that lacks the newcomer's addition refuses its pre-votes, so those two could not
  /// elect a leader after the removal.
  private @Nullable Wait remainingMemberBehind(NodeId leaver) {
    for (RosterEntry entry : roster.entries()) {
      if (!entry.node().equals(leaver) && !isCaughtUp(entry.node())) {
        return new Wait(Reason.MEMBER_BEHIND, entry.node());
      }
    }
    return null;
  }

  private boolean isCaughtUp(NodeId node) {
    return progress.membership().caughtUp().contains(node);
  }

  /// E6, also for a copy that is not in sync: a failover removes even a healthy standby from the
  /// in-sync set for a moment.
  private @Nullable Wait obstacleToDropping(NodeId node) {
    if (!ShardMachine.hasEnoughWithout(config, roster, node)) {
      Wait behind = wantedCopyBehind();
      if (behind != null) {
        return behind;
      }
      boolean isPolicy = roster.wantedCopies() < config.policy().minInSync();
      return new Wait(isPolicy ? Reason.MIN_IN_SYNC : Reason.COPY_BEHIND, null);
    }
    return progress.archiveSources().contains(node)
        ? new Wait(Reason.UNARCHIVED_WAL, node)
        : slowerSuccessor(node);
  }

  /// A copy that could serve at once stays while a wanted one would keep a failover waiting.
  private @Nullable Wait slowerSuccessor(NodeId leaver) {
    if (isReadyToServe(leaver)) {
      for (NodeId node : intent.copies()) {
        if (config.inSync().contains(node) && !isReadyToServe(node)) {
          return new Wait(Reason.UNAPPLIED_WAL, node);
        }
      }
    }
    return null;
  }

  private boolean isReadyToServe(NodeId node) {
    return config.inSync().contains(node) && !progress.backlogged().contains(node);
  }

  /// A wait for the first wanted copy of the roster that is not in sync; null if there is none.
  private @Nullable Wait wantedCopyBehind() {
    for (NodeId node : intent.copies()) {
      if (roster.hasCopy(node) && !config.inSync().contains(node)) {
        return new Wait(Reason.COPY_BEHIND, node);
      }
    }
    return null;
  }

  private RosterStep movePrimary() {
    return new MovePrimary(successor());
  }

  /// The best standby; E6 has ensured that there is one.
  private NodeId successor() {
    Comparator<NodeId> suitability =
        Comparator.<NodeId, Boolean>comparing(intent.copies()::contains)
            .thenComparing(roster::hasVote)
            .thenComparing(node -> node.equals(intent.preferredPrimary()));
    return config.inSync().nodes().stream()
        .filter(node -> !config.isPrimary(node))
        .max(suitability)
        .orElseThrow();
  }
}
