package io.trivet.raft.group;

import io.trivet.raft.ConfigVersion;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.InSyncSet;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.Outcome;
import io.trivet.raft.Outcome.Committed;
import io.trivet.raft.Outcome.Rejected;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.Proposal.Admit;
import io.trivet.raft.Proposal.Appoint;
import io.trivet.raft.Proposal.ChangeLease;
import io.trivet.raft.Proposal.ChangePolicy;
import io.trivet.raft.Proposal.ChangeRoster;
import io.trivet.raft.Proposal.Force;
import io.trivet.raft.Proposal.Found;
import io.trivet.raft.Proposal.FoundChild;
import io.trivet.raft.Proposal.RaiseFloor;
import io.trivet.raft.Proposal.RaisePeerVersion;
import io.trivet.raft.Proposal.Release;
import io.trivet.raft.Proposal.Report;
import io.trivet.raft.Proposal.Resume;
import io.trivet.raft.Proposal.Shrink;
import io.trivet.raft.Proposal.Split;
import io.trivet.raft.Refusal;
import io.trivet.raft.ResumeState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a proposal that the quorum has committed to its log makes of the configuration: the next
/// one, or a refusal. A function of its arguments alone, so every member comes to the same result.
///
/// | proposal | from | makes | rule |
/// |---|---|---|---|
/// | appoint | any; epoch 0: a set of the candidate alone | epoch + 1, a set of vouched members | I1, I2, I6 |
/// | found | any; epoch 0 | the epoch and the policy that it names, a set of the candidate alone | I1 |
/// | force | any, at the operator's word; not in epoch 0 | epoch + 1, forced, a set of the candidate alone, its floor | I1, I2, I20 |
/// | report | an in-sync member with its disk; the primary first | the same with its report; every other change clears the reports | I38 |
/// | resume | the most complete copy, when all have reported | epoch + 1, forced and resumed, a set of the candidate alone | I1, I38 |
/// | shrink | the primary, unreleased | the set without one that is not the primary | I3 |
/// | admit | the primary, unreleased | the set with one more node | I4 |
/// | release | the primary, unreleased | released, with the in-sync successor that it names | I25 |
/// | policy, lease, floor | the primary, unreleased | the other policy or lease; a floor that does not fall | I20, I22 |
/// | peer version | the primary, unreleased | a higher one | ADR-0028 |
/// | roster, split, found a child | see [ShardMachine] | | |
///
/// With a roster, only its copies are admitted or forced, so only they are ever appointed (E5).
///
/// Each must expect the current epoch and version, and adds one to the version.
public final class GroupConfigMachine {

  private GroupConfigMachine() {}

  /// Decides a proposal: [Committed] or [Rejected], never unknown.
  public static Outcome apply(GroupConfig current, Proposal proposal) {
    Refusal refusal = refusal(current, proposal);
    if (refusal != null) {
      return new Rejected(current, refusal);
    }
    return switch (proposal) {
      case Appoint appoint -> appoint(current, appoint);
      case Found found -> found(current, found);
      case Force force -> force(current, force);
      case Report report -> report(current, report);
      case Resume resume -> resume(current, resume);
      case Shrink shrink -> shrink(current, shrink);
      case Admit admit -> admit(current, admit);
      case Release release -> release(current, release);
      case ChangePolicy change ->
          sameEpoch(current, current.next().withPolicy(change.policy()), change.floor());
      case ChangeLease change ->
          sameEpoch(current, current.next().withLease(change.leaseMs()), change.floor());
      case RaisePeerVersion raise -> raisePeerVersion(current, raise);
      case RaiseFloor raise -> sameEpoch(current, current.next(), raise.floor());
      case ChangeRoster change -> ShardMachine.changeRoster(current, change);
      case Split split -> ShardMachine.split(current, split);
      case FoundChild found -> ShardMachine.foundChild(current, found);
    };
  }

  /// I2: what every proposal must fulfil; null if this one does.
  private static @Nullable Refusal refusal(GroupConfig current, Proposal proposal) {
    if (!proposal.expected().equals(current.at())) {
      return Refusal.OVERTAKEN;
    }
    if (proposal.beginsEpoch() || proposal instanceof Report) {
      return null;
    }
    if (!current.isPrimary(proposal.proposer())) {
      return Refusal.NOT_PRIMARY;
    }
    return current.isReleased() ? Refusal.RELEASED : null;
  }

  private static Outcome appoint(GroupConfig current, Appoint appoint) {
    InSyncSet kept = appoint.inSync();
    NodeId primary = appoint.primary().node();
    if (!appoint.primary().equals(kept.find(primary))) {
      return new Rejected(current, Refusal.PRIMARY_MISSING);
    }
    if (!mayKeep(current, kept)) {
      return new Rejected(current, Refusal.NOT_VOUCHED);
    }
    return committed(
        current, current.withEpoch(begun(current, current.epoch() + 1), primary, kept));
  }

  /// Only epoch 0 is expected by it.
  private static Outcome found(GroupConfig current, Found found) {
    return committed(
        current, alone(current, found.epoch(), found.primary()).withPolicy(found.policy()));
  }

  /// The copy is not judged: who may be forced is for its node to say, and for the operator. A log
  /// of epochs that have not begun here is that of another group.
  private static Outcome force(GroupConfig current, Force force) {
    if (current.epoch() == 0) {
      return new Rejected(current, Refusal.NO_CHANGE);
    }
    if (force.floor().epoch() > current.epoch()) {
      return new Rejected(current, Refusal.BAD_FLOOR);
    }
    if (!current.mayHoldCopy(force.proposer())) {
      return new Rejected(current, Refusal.NOT_A_COPY);
    }
    GroupConfig next = alone(current, current.epoch() + 1, force.primary());
    return committed(current, next.forced().withFloor(force.floor()));
  }

  private static Outcome report(GroupConfig current, Report report) {
    if (!ResumeRule.isBack(current, report.member())) {
      return new Rejected(current, Refusal.NOT_VOUCHED);
    }
    if (!ResumeRule.isTurnOf(current, report.proposer())) {
      return new Rejected(current, Refusal.OUT_OF_TURN);
    }
    if (report.end().epoch() > current.epoch()) {
      return new Rejected(current, Refusal.BAD_FLOOR);
    }
    return committed(current, current.next().withResume(current.resume().with(report.copy())));
  }

  /// The epoch counts as forced: another copy's checkpoint may show frames that this log lacks
  /// (I9).
  private static Outcome resume(GroupConfig current, Resume resume) {
    if (!ResumeRule.isBack(current, resume.primary())) {
      return new Rejected(current, Refusal.NOT_VOUCHED);
    }
    if (ResumeRule.obstacle(current, resume.proposer()) != null) {
      return new Rejected(current, Refusal.OUT_OF_TURN);
    }
    GroupConfig next = alone(current, current.epoch() + 1, resume.primary());
    return committed(
        current,
        next.forced()
            .withFloor(ResumeRule.floor(current))
            .withResume(new ResumeState(next.epoch(), List.of())));
  }

  private static GroupConfig alone(GroupConfig current, int epoch, Member primary) {
    return current.withEpoch(begun(current, epoch), primary.node(), InSyncSet.of(primary));
  }

  /// The version with which that epoch begins.
  static ConfigVersion begun(GroupConfig current, int epoch) {
    return new ConfigVersion(epoch, current.at().version() + 1);
  }

  private static boolean mayKeep(GroupConfig current, InSyncSet kept) {
    return current.epoch() == 0
        ? kept.size() == 1
        : kept.members().stream().allMatch(current::vouchesFor);
  }

  private static Outcome shrink(GroupConfig current, Shrink shrink) {
    if (current.isPrimary(shrink.removed())) {
      return new Rejected(current, Refusal.PRIMARY_MISSING);
    }
    if (!current.inSync().contains(shrink.removed())) {
      return new Rejected(current, Refusal.NO_CHANGE);
    }
    InSyncSet smaller = current.inSync().without(shrink.removed());
    return sameEpoch(current, current.next().withInSync(smaller), shrink.floor());
  }

  private static Outcome admit(GroupConfig current, Admit admit) {
    Member admitted = admit.admitted();
    if (current.inSync().contains(admitted.node())
        || current.inSync().size() == InSyncSet.MAX_MEMBERS) {
      return new Rejected(current, Refusal.NO_CHANGE);
    }
    if (!current.mayHoldCopy(admitted.node())) {
      return new Rejected(current, Refusal.NOT_A_COPY);
    }
    InSyncSet larger = current.inSync().with(admitted);
    return sameEpoch(current, current.next().withInSync(larger), admit.floor());
  }

  private static Outcome release(GroupConfig current, Release release) {
    NodeId successor = release.successor();
    if (successor != null && current.peerVersion() < PeerVersions.WITH_ROSTER) {
      return new Rejected(current, Refusal.UNSUPPORTED);
    }
    if (successor != null && !current.inSync().contains(successor)) {
      return new Rejected(current, Refusal.NOT_VOUCHED);
    }
    return sameEpoch(current, current.next().released(successor), release.floor());
  }

  private static Outcome raisePeerVersion(GroupConfig current, RaisePeerVersion raise) {
    if (raise.peerVersion() <= current.peerVersion()) {
      return new Rejected(current, Refusal.NO_CHANGE);
    }
    return sameEpoch(current, current.next().withPeerVersion(raise.peerVersion()), raise.floor());
  }

  /// Commits the next version of this epoch with the proposal's floor, unless that is invalid.
  static Outcome sameEpoch(GroupConfig current, GroupConfig next, LogPosition floor) {
    if (floor.compareTo(current.floor()) < 0 || floor.epoch() > current.epoch()) {
      return new Rejected(current, Refusal.BAD_FLOOR);
    }
    return committed(current, next.withFloor(floor));
  }

  /// Commits a configuration after [LegalStep] has checked it.
  static Outcome committed(GroupConfig before, GroupConfig after) {
    LegalStep.check(before, after);
    return new Committed(after);
  }
}
