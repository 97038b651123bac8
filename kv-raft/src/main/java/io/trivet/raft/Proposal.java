package io.trivet.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A change of a group's configuration that its proposer asks the quorum for.
///
/// Each names the configuration that it changes; if another was committed in the meantime it is
/// refused (I2). The floor that rides along is the proposer's committed position (I20).
public sealed interface Proposal {

  /// The configuration that the proposer saw, and that must still be the newest.
  ConfigVersion expected();

  /// Who asks.
  NodeId proposer();

  /// Whether it asks for a new epoch, and so for a primary.
  default boolean beginsEpoch() {
    return this instanceof Appoint
        || this instanceof Found
        || this instanceof FoundChild
        || this instanceof Force
        || this instanceof Resume;
  }

  /// Whether it gives up the proposer's epoch, whatever its outcome (I25).
  default boolean releasesEpoch() {
    return this instanceof Release || this instanceof Split;
  }

  /// Begins a new epoch: at a failover, a hand-over, and at every start of a primary (I1).
  ///
  /// @param primary who nominates itself, as it now is
  /// @param inSync the members it keeps, itself among them; all of the last committed in-sync set
  record Appoint(ConfigVersion expected, Member primary, InSyncSet inSync) implements Proposal {
    @Override
    public NodeId proposer() {
      return primary.node();
    }
  }

  /// Begins a group that never had a primary, with the log of the first one, which may have epochs
  /// already from a time without the group (I1).
  ///
  /// @param expected the configuration of a group without a primary
  /// @param primary who nominates itself
  /// @param epoch to begin: above all of its log
  /// @param policy the group's from then on, until it is changed
  record Found(ConfigVersion expected, Member primary, int epoch, CommitPolicy policy)
      implements Proposal {
    public Found {
      if (expected.epoch() != 0 || epoch < 1) {
        throw new IllegalArgumentException("founds epoch " + epoch + " on " + expected);
      }
    }

    @Override
    public NodeId proposer() {
      return primary.node();
    }
  }

  /// Begins a new epoch at the operator's word, with a copy that nobody vouches for: what was
  /// acknowledged before and is not in its log is lost. That copy alone is in sync then.
  ///
  /// @param primary who is to be primary, as it now is
  /// @param floor the end of its log, which counts as committed from then on; it may be below the
  ///   floor before, and only here
  record Force(ConfigVersion expected, Member primary, LogPosition floor) implements Proposal {
    @Override
    public NodeId proposer() {
      return primary.node();
    }
  }

  /// Records what an in-sync member that is not eligible for promotion has on its disk (I38). Peer
  /// version 3.
  ///
  /// @param member as it now is
  /// @param end of its log, all of which is synced
  /// @param isWhole whether its copy can serve (I14)
  /// @param isVolatile as in [CopyReport]
  record Report(
      ConfigVersion expected, Member member, LogPosition end, boolean isWhole, boolean isVolatile)
      implements Proposal {

    /// Of a member that keeps its data on disk.
    public Report(ConfigVersion expected, Member member, LogPosition end, boolean isWhole) {
      this(expected, member, end, isWhole, false);
    }

    /// What the configuration keeps of it.
    public CopyReport copy() {
      return new CopyReport(member.node(), end, isWhole, isVolatile);
    }

    @Override
    public NodeId proposer() {
      return member.node();
    }
  }

  /// Begins a new epoch with the most complete copy, after every in-sync member has reported (I38).
  /// That copy alone is in sync then. Peer version 3.
  ///
  /// @param primary who is to be primary, as it now is
  record Resume(ConfigVersion expected, Member primary) implements Proposal {
    @Override
    public NodeId proposer() {
      return primary.node();
    }
  }

  /// Takes a member out of the in-sync set; the primary waits for it until this is committed (I3).
  record Shrink(ConfigVersion expected, NodeId proposer, NodeId removed, LogPosition floor)
      implements Proposal {}

  /// Takes a member into the in-sync set, which counts for acknowledgements from the proposal on
  /// (I4).
  record Admit(ConfigVersion expected, NodeId proposer, Member admitted, LogPosition floor)
      implements Proposal {}

  /// Gives the proposer's epoch up, after it has dropped its lease and stopped its intake (I25).
  ///
  /// @param successor the in-sync member that requests promotion first (peer version 3); null
  ///   leaves it to all standbys
  record Release(
      ConfigVersion expected, NodeId proposer, LogPosition floor, @Nullable NodeId successor)
      implements Proposal {

    /// A release that names no successor.
    public Release(ConfigVersion expected, NodeId proposer, LogPosition floor) {
      this(expected, proposer, floor, null);
    }
  }

  /// Takes one step towards the cluster map's intent. Peer version 3.
  ///
  /// @param mapVersion of that intent (E2)
  record ChangeRoster(
      ConfigVersion expected,
      NodeId proposer,
      long mapVersion,
      RosterChange change,
      LogPosition floor)
      implements Proposal {}

  /// Releases the proposer's epoch and transfers the upper slots to a child (E9, E10). The proposer
  /// is its own successor. Peer version 3.
  ///
  /// @param mapVersion of the intent that has the pending child (E2)
  /// @param range the child's slots
  /// @param clones one on each copy, all fsynced through the floor
  /// @param floor the end of the proposer's WAL
  record Split(
      ConfigVersion expected,
      NodeId proposer,
      long mapVersion,
      int child,
      SlotRange range,
      InSyncSet clones,
      LogPosition floor)
      implements Proposal {}

  /// Bootstraps a split's child in the child's own quorum (E8). Peer version 3.
  ///
  /// @param primary one of the clones, as it now is
  /// @param split as the parent has committed it
  /// @param members the parent's
  /// @param leaseMs the parent's
  record FoundChild(
      ConfigVersion expected,
      Member primary,
      SplitRecord split,
      List<ShardMember> members,
      int leaseMs)
      implements Proposal {
    public FoundChild {
      members = ShardMember.sorted(members);
      if (expected.epoch() != 0 || leaseMs < 1) {
        throw new IllegalArgumentException(
            "child bootstrapped on " + expected + " with a lease of " + leaseMs + " ms");
      }
    }

    @Override
    public NodeId proposer() {
      return primary.node();
    }
  }

  /// Changes what it takes to acknowledge a write.
  record ChangePolicy(
      ConfigVersion expected, NodeId proposer, CommitPolicy policy, LogPosition floor)
      implements Proposal {}

  /// Changes how long the lease of a primary may be. Only a primary that serves shortens it: before
  /// that, leases of older epochs may be left, and its successor would wait for the new one alone
  /// (I22).
  record ChangeLease(ConfigVersion expected, NodeId proposer, int leaseMs, LogPosition floor)
      implements Proposal {
    public ChangeLease {
      if (leaseMs < 1) {
        throw new IllegalArgumentException("lease of " + leaseMs + " ms");
      }
    }
  }

  /// Has the group go on to a peer version that all its members have said they know.
  record RaisePeerVersion(
      ConfigVersion expected, NodeId proposer, int peerVersion, LogPosition floor)
      implements Proposal {
    public RaisePeerVersion {
      if (peerVersion <= PeerVersions.FIRST || peerVersion > PeerVersions.LAST) {
        throw new IllegalArgumentException("peer version " + peerVersion);
      }
    }
  }

  /// Refreshes the lower bound of what is committed, every few seconds (I20).
  record RaiseFloor(ConfigVersion expected, NodeId proposer, LogPosition floor)
      implements Proposal {}
}
