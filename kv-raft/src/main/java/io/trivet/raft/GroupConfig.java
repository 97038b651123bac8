package io.trivet.raft;

import org.jspecify.annotations.Nullable;

/// Who is primary of a group, and whose copies count: one committed decision of its quorum.
/// Immutable.
///
/// Invariants: the primary is in the in-sync set; only a group that has never had a primary, whose
/// epoch is 0, has none.
///
/// @param at its epoch and version
/// @param primary the node appointed for this epoch; null in epoch 0
/// @param isReleased whether the primary has given this epoch up (I25): it serves no more, and its
///   successor need not wait for its lease
/// @param inSync the members whose copy counts
/// @param policy what it takes to acknowledge a write
/// @param floor a lower bound of what is committed; a candidate whose log lacks it is refused (I20)
/// @param forcedEpoch the newest epoch that began with a copy that nobody vouched for, at an
///   operator's word or by an automatic resume; what was acknowledged before it may be lost, and a
///   log without it may hold what it took back. 0 if there is none
/// @param leaseMs the longest lease that a primary may have, of this epoch or of an older one (I22)
/// @param peerVersion that all members know: nothing newer goes into the logs or an image. It never
///   falls ([PeerVersions])
/// @param resume the reports of an automatic resume that is in progress, and the last one's epoch
/// @param successor the in-sync member that requests promotion first after a release; null if the
///   release names none
/// @param shard null in a standalone group, and until a shard has committed its initial roster
public record GroupConfig(
    ConfigVersion at,
    @Nullable NodeId primary,
    boolean isReleased,
    InSyncSet inSync,
    CommitPolicy policy,
    LogPosition floor,
    int forcedEpoch,
    int leaseMs,
    int peerVersion,
    ResumeState resume,
    @Nullable NodeId successor,
    @Nullable ShardState shard) {
  /// The lease of a group that has decided on none.
  public static final int USUAL_LEASE_MS = 250;

  /// The configuration of a group before its first appointment.
  public static final GroupConfig NONE =
      new GroupConfig(
          new ConfigVersion(0, 0),
          null,
          false,
          InSyncSet.EMPTY,
          CommitPolicy.DEFAULT,
          LogPosition.START,
          0);

  public GroupConfig {
    boolean isFresh = at.epoch() == 0;
    if (isFresh != (primary == null)
        || isFresh != (inSync.size() == 0)
        || (isFresh && isReleased)
        || (primary != null && !inSync.contains(primary))
        || forcedEpoch < 0
        || forcedEpoch > at.epoch()
        || resume.epoch() > forcedEpoch
        || !resume.reports().stream().allMatch(report -> inSync.contains(report.node()))
        || (successor != null && !(isReleased && inSync.contains(successor)))
        || ((successor != null || shard != null) && peerVersion < PeerVersions.WITH_ROSTER)
        || leaseMs < 1
        || peerVersion < PeerVersions.FIRST
        || peerVersion > PeerVersions.LAST) {
      throw new IllegalArgumentException(
          "config " + at + " with primary " + primary + " of " + inSync);
    }
  }

  /// A configuration of the first peer version. The `with` methods add what later versions have.
  public GroupConfig(
      ConfigVersion at,
      @Nullable NodeId primary,
      boolean isReleased,
      InSyncSet inSync,
      CommitPolicy policy,
      LogPosition floor,
      int forcedEpoch) {
    this(
        at,
        primary,
        isReleased,
        inSync,
        policy,
        floor,
        forcedEpoch,
        USUAL_LEASE_MS,
        PeerVersions.FIRST,
        ResumeState.NONE,
        null,
        null);
  }

  public int epoch() {
    return at.epoch();
  }

  /// Whether that node is the primary of this epoch.
  public boolean isPrimary(NodeId node) {
    return node.equals(primary);
  }

  /// Whether this epoch was begun at the operator's word, or by an automatic resume.
  public boolean isForced() {
    return forcedEpoch != 0 && forcedEpoch == at.epoch();
  }

  /// How firmly a member holds what it acknowledged under this configuration: the last copy always
  /// syncs before it answers.
  public AckLevel ackLevel() {
    return inSync.size() == 1 ? AckLevel.SYNCED : policy.ackLevel();
  }

  /// Whether the shard is to have one copy. While that copy moves, two are in sync; the primary
  /// then still fsyncs every write, and the other copy must hold it whatever the write policy.
  public boolean wantsSoleCopy() {
    return shard != null && shard.roster().wantedCopies() == 1;
  }

  /// How firmly the primary holds a write before it is acknowledged.
  public AckLevel primaryAckLevel() {
    return wantsSoleCopy() ? AckLevel.SYNCED : ackLevel();
  }

  /// Whether this member, as it now is, still holds everything that was acknowledged under this
  /// configuration (I4, I6): it is in the in-sync set, on the same disk, and on the same boot
  /// unless acknowledgements were synced.
  public boolean vouchesFor(Member member) {
    Member entry = inSync.find(member.node());
    if (entry == null) {
      return false;
    }
    Incarnation then = entry.incarnation();
    Incarnation now = member.incarnation();
    return then.storageId().equals(now.storageId())
        && (ackLevel() == AckLevel.SYNCED || then.bootId().equals(now.bootId()));
  }

  /// The shard's members; null if the group has the fixed members of its settings.
  public @Nullable Roster roster() {
    return shard == null ? null : shard.roster();
  }

  /// Whether the roster, if there is one, gives this node a copy (E5).
  public boolean mayHoldCopy(NodeId node) {
    return shard == null || shard.roster().hasCopy(node);
  }

  /// The next version of this epoch. Reports hold only while nothing else changes (I38).
  public GroupConfig next() {
    return new GroupConfig(
        new ConfigVersion(epoch(), at.version() + 1),
        primary,
        isReleased,
        inSync,
        policy,
        floor,
        forcedEpoch,
        leaseMs,
        peerVersion,
        resume.withoutReports(),
        successor,
        shard);
  }

  /// This configuration at the start of another epoch: not released, and without reports.
  public GroupConfig withEpoch(ConfigVersion begun, NodeId appointed, InSyncSet kept) {
    return new GroupConfig(
        begun,
        appointed,
        false,
        kept,
        policy,
        floor,
        forcedEpoch,
        leaseMs,
        peerVersion,
        resume.withoutReports(),
        null,
        shard);
  }

  /// This configuration with its epoch counted as forced.
  public GroupConfig forced() {
    return new GroupConfig(
        at,
        primary,
        isReleased,
        inSync,
        policy,
        floor,
        epoch(),
        leaseMs,
        peerVersion,
        resume,
        successor,
        shard);
  }

  /// This configuration with its epoch released, in favor of that member or of any.
  public GroupConfig released(@Nullable NodeId named) {
    return new GroupConfig(
        at,
        primary,
        true,
        inSync,
        policy,
        floor,
        forcedEpoch,
        leaseMs,
        peerVersion,
        resume,
        named,
        shard);
  }

  /// This configuration with another in-sync set.
  public GroupConfig withInSync(InSyncSet other) {
    return new GroupConfig(
        at,
        primary,
        isReleased,
        other,
        policy,
        floor,
        forcedEpoch,
        leaseMs,
        peerVersion,
        resume,
        successor,
        shard);
  }

  /// This configuration with another policy.
  public GroupConfig withPolicy(CommitPolicy other) {
    return new GroupConfig(
        at,
        primary,
        isReleased,
        inSync,
        other,
        floor,
        forcedEpoch,
        leaseMs,
        peerVersion,
        resume,
        successor,
        shard);
  }

  /// This configuration with another floor.
  public GroupConfig withFloor(LogPosition other) {
    return new GroupConfig(
        at,
        primary,
        isReleased,
        inSync,
        policy,
        other,
        forcedEpoch,
        leaseMs,
        peerVersion,
        resume,
        successor,
        shard);
  }

  /// This configuration with another lease.
  public GroupConfig withLease(int otherMs) {
    return new GroupConfig(
        at,
        primary,
        isReleased,
        inSync,
        policy,
        floor,
        forcedEpoch,
        otherMs,
        peerVersion,
        resume,
        successor,
        shard);
  }

  /// This configuration with another peer version.
  public GroupConfig withPeerVersion(int other) {
    return new GroupConfig(
        at,
        primary,
        isReleased,
        inSync,
        policy,
        floor,
        forcedEpoch,
        leaseMs,
        other,
        resume,
        successor,
        shard);
  }

  /// This configuration with other reports or another resumed epoch.
  public GroupConfig withResume(ResumeState other) {
    return new GroupConfig(
        at,
        primary,
        isReleased,
        inSync,
        policy,
        floor,
        forcedEpoch,
        leaseMs,
        peerVersion,
        other,
        successor,
        shard);
  }

  /// This configuration with another roster, range or split record.
  public GroupConfig withShard(ShardState other) {
    return new GroupConfig(
        at,
        primary,
        isReleased,
        inSync,
        policy,
        floor,
        forcedEpoch,
        leaseMs,
        peerVersion,
        resume,
        successor,
        other);
  }
}
