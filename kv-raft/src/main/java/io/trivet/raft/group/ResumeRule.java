package io.trivet.raft.group;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CopyReport;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.LogPosition;
import io.trivet.raft.Member;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.group.NominationRule.Verdict;
import io.trivet.raft.group.ResumeWait.Reason;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// How a group resumes when no copy is eligible for promotion, as after a power cut of all machines
/// (I38, ADR 0041).
///
/// Every acknowledged write that still exists is on the disk of an in-sync member. Each of them
/// reports the end of its log, and the most complete copy begins a new epoch. The primary reports
/// first: that proves its epoch to be over, so no log can grow after its report.
public final class ResumeRule {

  /// What a member does next.
  public sealed interface Step permits Action, ResumeWait {}

  /// A step that is not a wait.
  public enum Action implements Step {
    /// Nothing: its copy is eligible for promotion, or the group has not been bootstrapped.
    NONE,
    /// It stops following, syncs its log and proposes its report.
    REPORT,
    /// It requests promotion: its copy is the most complete one.
    RESUME
  }

  private ResumeRule() {}

  /// Decides for a member that is not primary of the epoch in this process.
  ///
  /// @param own this member as it now is
  /// @param isWhole whether its copy can serve (I14)
  /// @param isEnabled whether the operator allows it to take part
  public static Step next(
      GroupConfig committed, Member own, Lineage log, boolean isWhole, boolean isEnabled) {
    boolean isEligible = committed.vouchesFor(own) && isWhole && log.has(committed.floor());
    return committed.epoch() == 0 || isEligible
        ? Action.NONE
        : exchange(committed, own, log, isWhole, isEnabled);
  }

  /// Decides for an eligible copy that compares its log with the others' before it stands. It takes
  /// part in the reports; if its own is the most complete copy, it is promoted the ordinary way.
  public static Step compare(GroupConfig committed, Member own, Lineage log) {
    if (committed.inSync().size() < 2 || committed.peerVersion() < PeerVersions.WITH_RECOVERY) {
      return Action.NONE;
    }
    Step step = exchange(committed, own, log, true, true);
    return step == Action.RESUME ? Action.NONE : step;
  }

  private static Step exchange(
      GroupConfig committed, Member own, Lineage log, boolean isWhole, boolean isEnabled) {
    NodeId self = own.node();
    if (committed.inSync().contains(self)) {
      ResumeWait unable = inability(committed, own, log, isEnabled);
      if (unable != null) {
        return unable;
      }
      CopyReport told = committed.resume().reportOf(self);
      boolean isTold = told != null && told.end().equals(end(log)) && told.isWhole() == isWhole;
      if (isTurnOf(committed, self) && !isTold) {
        return Action.REPORT;
      }
    }
    ResumeWait obstacle = obstacle(committed, self);
    if (obstacle != null) {
      return obstacle;
    }
    return log.has(floor(committed)) ? Action.RESUME : waitFor(Reason.BELOW_FLOOR, self);
  }

  /// Judges a nomination for [Action#RESUME] just before it is proposed.
  public static Verdict judge(
      GroupConfig committed, Member own, EpochFence fence, Lineage log, boolean isWhole) {
    if (next(committed, own, log, isWhole, true) != Action.RESUME) {
      return Verdict.NOT_VOUCHED;
    }
    return fence.admits(committed.epoch() + 1) ? Verdict.MAY_STAND : Verdict.FENCED;
  }

  /// The report of a copy whose log is synced.
  public static CopyReport report(NodeId node, Lineage log, boolean isWhole) {
    return new CopyReport(node, end(log), isWhole);
  }

  /// The position by which a log ranks among the copies.
  ///
  /// If the epoch of the last frame has been pruned, it names the newest epoch that it can have
  /// been, so that the copy still ranks above every log that is a prefix of its own.
  static LogPosition end(Lineage log) {
    long end = log.endSequence();
    int epoch = log.epochOf(end);
    if (epoch == 0 && log.isPruned()) {
      epoch = log.starts().getFirst().epoch() - 1;
    }
    return new LogPosition(epoch, end);
  }

  /// Whether the member has the disk that the in-sync set names for it.
  static boolean isBack(GroupConfig committed, Member member) {
    Member entry = committed.inSync().find(member.node());
    return entry != null && member.incarnation().isOnDiskOf(entry.incarnation());
  }

  /// Whether the node may report: a standby's log can grow until the primary has reported.
  static boolean isTurnOf(GroupConfig committed, NodeId node) {
    return committed.isPrimary(node) || committed.resume().reportOf(primary(committed)) != null;
  }

  /// Why the reports do not let this node resume; null if they do.
  static @Nullable ResumeWait obstacle(GroupConfig committed, NodeId node) {
    List<NodeId> awaited =
        committed.inSync().members().stream()
            .map(Member::node)
            .filter(each -> isTurnOf(committed, each) && committed.resume().reportOf(each) == null)
            .toList();
    if (!awaited.isEmpty()) {
      return new ResumeWait(Reason.MISSING_COPY, awaited);
    }
    CopyReport best = mostComplete(committed);
    if (!best.isWhole()) {
      return waitFor(Reason.UNFINISHED_RESYNC, best.node());
    }
    boolean wasSynced = committed.ackLevel() == AckLevel.SYNCED && !best.isVolatile();
    if (wasSynced && best.end().compareTo(committed.floor()) < 0) {
      return waitFor(Reason.BELOW_FLOOR, best.node());
    }
    return best.node().equals(node) ? null : waitFor(Reason.MISSING_COPY, best.node());
  }

  /// The floor of the resumed epoch. It falls only if no copy has it any more (I20).
  static LogPosition floor(GroupConfig committed) {
    return Collections.min(List.of(committed.floor(), mostComplete(committed).end()));
  }

  private static @Nullable ResumeWait inability(
      GroupConfig committed, Member own, Lineage log, boolean isEnabled) {
    if (!isBack(committed, own) || log.lastEpoch() > committed.epoch()) {
      return waitFor(Reason.LOST_COPY, own.node());
    }
    if (!isEnabled) {
      return waitFor(Reason.DISABLED, own.node());
    }
    return committed.peerVersion() < PeerVersions.WITH_RECOVERY
        ? new ResumeWait(Reason.OLD_PEER_VERSION, List.of())
        : null;
  }

  /// Of equal copies the primary's wins, which keeps a cluster's primaries spread as they were.
  private static CopyReport mostComplete(GroupConfig committed) {
    return Collections.max(
        committed.resume().reports(),
        Comparator.comparing(CopyReport::isWhole)
            .thenComparing(CopyReport::end)
            .thenComparing(report -> committed.isPrimary(report.node())));
  }

  private static NodeId primary(GroupConfig committed) {
    return Objects.requireNonNull(committed.primary(), "primary");
  }

  private static ResumeWait waitFor(Reason reason, NodeId node) {
    return new ResumeWait(reason, List.of(node));
  }
}
