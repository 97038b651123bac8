package io.trivet.raft.group;

import io.trivet.raft.NodeId;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Why a group without an eligible copy does not resume, as far as one member can tell.
///
/// @param nodes that the reason concerns; empty if it concerns the whole group
public record ResumeWait(Reason reason, List<NodeId> nodes) implements ResumeRule.Step {

  /// The reasons. Their codes appear in INFO: never change them.
  public enum Reason {
    /// An in-sync copy has not come back.
    MISSING_COPY("the in-sync copy on %s is not back, and may hold writes that no other copy has"),
    /// An in-sync member has come back without the data that it had.
    LOST_COPY("the in-sync copy on %s is lost: the node came back with an empty or another disk"),
    /// The operator has chosen to decide.
    DISABLED("no copy is known to hold all acknowledged writes, and group-auto-resume is no on %s"),
    /// The group's peer version has no reports.
    OLD_PEER_VERSION(
        "no copy is known to hold all acknowledged writes, and automatic resume needs every member"
            + " to run a release with peer version 3"),
    /// Writes that every in-sync copy had synced are gone, which a power cut does not explain.
    BELOW_FLOOR(
        "the most complete copy, on %s, lacks writes that it had synced: its disk is corrupt or was"
            + " rolled back"),
    /// No in-sync member has a copy that can serve.
    UNFINISHED_RESYNC("the only copy, on %s, is an unfinished full resync"),
    /// With `persistence none`, resuming empty would wipe a copy outside the in-sync set.
    STALE_COPY(
        "all in-sync copies have restarted empty, and the copy on %s is down or still has older"
            + " data; once it has restarted too, the group resumes empty");

    private final String explanation;

    Reason(String explanation) {
      this.explanation = explanation;
    }

    /// The name for INFO and for logs, as in `missing-copy`.
    public String code() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  public ResumeWait {
    nodes = List.copyOf(nodes);
  }

  /// The reason as a clause for an operator.
  public String explanation() {
    String names = nodes.stream().map(NodeId::text).collect(Collectors.joining(" and "));
    return reason.explanation.replace("%s", names);
  }
}
