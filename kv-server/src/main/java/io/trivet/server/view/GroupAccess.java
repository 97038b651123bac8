package io.trivet.server.view;

import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.QuorumRecovery;
import io.trivet.raft.SlotRange;
import io.trivet.server.commit.StandbyCopies;
import io.trivet.server.receipt.PrimaryReceipts;
import io.trivet.server.replication.JoinCounts;
import io.trivet.storage.key.PlacementRules;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/// What commands may see and ask of the node's replication group.
///
/// Threads: any.
public interface GroupAccess {
  /// What the node knows of its group now, all of one moment; null for a single node.
  @Nullable GroupFacts facts();

  /// What the node does in its group; a single node is its own primary.
  default GroupFacts.Role role() {
    GroupFacts facts = facts();
    return facts == null ? GroupFacts.Role.PRIMARY : facts.role();
  }

  /// What the node may answer now. Asked for each command, so it is no more than the read of a
  /// volatile field.
  ServingState serving();

  /// Null unless the member serves as primary of a group. A connection that is open before the call
  /// is closed before the member serves in a later epoch.
  default @Nullable PrimaryReceipts receipts() {
    return null;
  }

  /// Null for a member without a copy, and for a single node.
  default @Nullable LeasedReads leasedReads() {
    return null;
  }

  /// How long ago the member lost its role; [Long#MAX_VALUE] while it has one, and before its
  /// first.
  default long unsettledMs() {
    return Long.MAX_VALUE;
  }

  /// Runs `resume` once on the loop, when the member has a role or the time is over.
  default void awaitRole(long timeoutMs, ScheduledExecutorService loop, Runnable resume) {
    loop.execute(resume);
  }

  /// The peer version that the group has agreed on: nothing newer may go into the log (ADR-0028).
  /// It never falls, and is no more than the read of a volatile field. A single node has the
  /// newest.
  default int peerVersion() {
    return PeerVersions.KNOWN.newest();
  }

  /// The slots that the group has committed to serving, which outrank the map's (E9); null while it
  /// has no roster. Asked for each command, so it only reads fields.
  default @Nullable SlotRange range() {
    return null;
  }

  /// Whether this member's vote counts in its group; a single node needs none.
  default boolean hasVote() {
    return true;
  }

  /// The other members that answer this one on their peer ports; null for a single node, and in a
  /// cluster, whose nodes tell that.
  default @Nullable List<NodeId> heard() {
    return null;
  }

  /// The automatic resumes that this member saw, and why its group waits now.
  default ResumeFacts resumes() {
    return ResumeFacts.NONE;
  }

  /// The quorums of this node, as a recovery sees them.
  default QuorumRecovery quorums() {
    return QuorumRecovery.NONE;
  }

  /// What the standbys have acknowledged, for those who wait for it.
  StandbyCopies copies();

  /// How standbys have joined this node; none joins a single node or a voter.
  default JoinCounts joins() {
    return new JoinCounts();
  }

  /// Compares the copies.
  default VerifyControl verifications() {
    return VerifyControl.ABSENT;
  }

  /// Changes who is primary.
  FailoverControl failovers();

  /// Makes this node primary at the price of acknowledged writes; null if it keeps no copy of a
  /// group's data.
  @Nullable ForceControl forces();

  /// The group's policy; null for a single node.
  @Nullable PolicyControl policies();

  /// The committed placement rules with which this member last began to serve as primary.
  default PlacementRules epochRules() {
    return PlacementRules.NONE;
  }
}
