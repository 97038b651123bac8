package io.trivet.cli.group;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.NodeInfo;
import io.trivet.raft.PeerVersions;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/// What a node says of itself on its own port.
///
/// A node of the first release tells neither where it votes nor whom it hears: that it answers is
/// all that is known then.
public record NodeView(String id, ClientPort port, NodeInfo info) {
  /// Older software first.
  static final Comparator<NodeView> BY_AGE =
      Comparator.comparing(NodeView::ordered)
          .thenComparingInt(node -> node.peerVersions().newest());

  /// Whether it answers, and nothing is wrong with the answer.
  public boolean isUp() {
    return info.isAnswer() && info.problem().isEmpty();
  }

  /// The version of its software; empty if it is down.
  public String release() {
    return info.field("trivet_version");
  }

  /// Those that it offers.
  public PeerVersions peerVersions() {
    return Objects.requireNonNullElse(
        PeerVersions.parse(info.field("trivet_peer_versions")), PeerVersions.UNTOLD);
  }

  /// Whether its vote counts now.
  ///
  /// @param quorum the number of a shard, `map`, or 0 for the group of the member that answered,
  ///   which may be a shard
  public boolean votesIn(String quorum) {
    boolean isInCluster = !quorum.equals("0") && info.fields().containsKey("cluster_votes");
    return isUp() && (isInCluster ? lists("cluster_votes", quorum) : lists("group_has_vote", "1"));
  }

  /// Whether it hears another node.
  public boolean hears(NodeView other) {
    return lists("cluster_hears", other.id) && lists("group_hears", other.id);
  }

  /// Whether [#hears] is its word, and not just taken for granted.
  boolean tellsWhomItHears() {
    return info.fields().containsKey("cluster_hears") || info.fields().containsKey("group_hears");
  }

  private boolean lists(String field, String word) {
    return !info.fields().containsKey(field)
        || List.of(info.field(field).split(",", -1)).contains(word);
  }

  private Version ordered() {
    return Version.parse(release().matches("\\d+(\\.\\d+)*(-\\w+)?") ? release() : "0");
  }
}
