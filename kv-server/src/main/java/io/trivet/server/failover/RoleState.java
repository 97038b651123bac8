package io.trivet.server.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterEntry;
import io.trivet.server.cluster.ChangeWaits;
import io.trivet.server.config.GroupMember;
import io.trivet.server.config.GroupSettings;
import io.trivet.server.view.ServingState;
import io.trivet.storage.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What this node may answer now, for each command to look at.
///
/// Threads: changed and read by any.
final class RoleState {

  private final Clock clock;
  private final ChangeWaits waits = new ChangeWaits();
  private volatile List<GroupMember> listed;
  private volatile GroupSettings settings;
  private volatile LongSupplier stalenessMs = () -> Long.MAX_VALUE;
  private volatile GroupConfig config = GroupConfig.NONE;

  @GuardedBy("this")
  private boolean isServing;

  @GuardedBy("this")
  private boolean hasLease;

  @GuardedBy("this")
  private boolean isClosed;

  @GuardedBy("this")
  private boolean isCutOff;

  @GuardedBy("this")
  private boolean isWithoutData;

  /// Whether it has lost its role, and when. Not so before its first.
  @GuardedBy("this")
  private boolean hasLostRole;

  @GuardedBy("this")
  private long lostRoleNs;

  private volatile ServingState serving;
  private volatile Runnable listener = () -> {};

  RoleState(GroupSettings settings, Clock clock) {
    this.clock = clock;
    this.settings = settings;
    this.listed = settings.members();
    synchronized (this) {
      this.serving = derived();
    }
  }

  ServingState serving() {
    return serving;
  }

  /// See [io.trivet.server.view.GroupAccess#unsettledMs].
  synchronized long unsettledMs() {
    return hasLostRole
        ? TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs() - lostRoleNs)
        : Long.MAX_VALUE;
  }

  /// See [io.trivet.server.view.GroupAccess#awaitRole].
  void awaitRole(long timeoutMs, ScheduledExecutorService loop, Runnable resume) {
    waits.await(() -> !(serving instanceof ServingState.Unsettled), timeoutMs, loop, resume);
  }

  /// Has a standby's answers judged by this: how old they may be.
  void staleness(LongSupplier ageMs) {
    stalenessMs = ageMs;
  }

  /// The group as this node knows it now.
  GroupSettings settings() {
    return settings;
  }

  /// The members as the node last listed them, whatever the roster says.
  List<GroupMember> listed() {
    return listed;
  }

  /// Clients reach the members elsewhere from now on, or there are other members.
  synchronized void moved(List<GroupMember> members) {
    listed = List.copyOf(members);
    followRoster();
    update();
  }

  /// A committed roster says who the other members are and which of them have copies. One whose
  /// client address is not listed yet is left out. This member is what it was started as.
  @GuardedBy("this")
  private void followRoster() {
    Roster roster = config.roster();
    List<GroupMember> members = new ArrayList<>();
    for (GroupMember member : listed) {
      RosterEntry entry = roster == null ? null : roster.find(member.id());
      if (roster == null || member.id().equals(settings.self().id())) {
        members.add(member);
      } else if (entry != null) {
        GroupMember.Kind kind = entry.hasCopy() ? GroupMember.Kind.DATA : GroupMember.Kind.VOTER;
        members.add(new GroupMember(member.id(), kind, member.client(), entry.peer()));
      }
    }
    settings = settings.with(members);
  }

  /// The other nodes that have a copy.
  Set<NodeId> otherCopies() {
    Roster roster = config.roster();
    Stream<NodeId> copies =
        roster == null
            ? settings.dataMembers().stream().map(GroupMember::id)
            : roster.copies().stream();
    return copies
        .filter(node -> !node.equals(settings.self().id()))
        .collect(Collectors.toUnmodifiableSet());
  }

  /// Whether a member votes; without a roster all do.
  boolean hasVote(NodeId member) {
    Roster roster = config.roster();
    return roster == null || roster.hasVote(member);
  }

  /// Runs this after each change, from now on; it must not block.
  void listen(Runnable changed) {
    listener = changed;
  }

  /// The newest configuration known.
  void config(GroupConfig newest) {
    synchronized (this) {
      config = newest;
      followRoster();
      update();
    }
    listener.run();
  }

  /// Whether this node serves as primary, and whether its lease was there of late.
  void primary(boolean serves, boolean isLeased) {
    synchronized (this) {
      if (serves == isServing && isLeased == hasLease) {
        return;
      }
      isServing = serves;
      hasLease = isLeased;
      isCutOff = false;
      update();
    }
    listener.run();
  }

  /// This primary is cut off, until it has a lease again or is primary no more.
  synchronized void cutOff() {
    isCutOff = true;
    update();
  }

  /// Whether a standby's data must not be read now.
  synchronized void closed(boolean isShut) {
    isClosed = isShut;
    update();
  }

  /// This member has no data open, and answers as a voter does.
  synchronized void withoutData() {
    isWithoutData = true;
    update();
  }

  @GuardedBy("this")
  private void update() {
    ServingState next = derived();
    boolean isUnsettled = next instanceof ServingState.Unsettled;
    if (isUnsettled && !(serving instanceof ServingState.Unsettled)) {
      hasLostRole = true;
      lostRoleNs = clock.monotonicNs();
    }
    serving = next;
    if (!isUnsettled) {
      hasLostRole = false;
      waits.changed();
    }
  }

  @GuardedBy("this")
  private ServingState derived() {
    if (isWithoutData || settings.self().isVoter()) {
      return new ServingState.Voter(primaryAddress());
    }
    if (isServing && hasLease) {
      return config.inSync().size() >= config.policy().minInSync()
          ? ServingState.SERVING
          : new ServingState.TooFewCopies();
    }
    boolean isReadable = !isServing && !isClosed;
    return !isReadable || primaryAddress() == null || config.isPrimary(settings.self().id())
        ? new ServingState.Unsettled(isCutOff)
        : new ServingState.Standby(primaryAddress(), stalenessMs);
  }

  /// Where clients reach the primary; null while none is known.
  @Nullable NodeAddress primaryAddress() {
    NodeId id = config.primary();
    GroupMember primary = id == null ? null : settings.member(id);
    return primary == null ? null : primary.client();
  }
}
