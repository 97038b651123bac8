package io.trivet.cli.console;

import io.trivet.cli.cluster.Activity;
import io.trivet.cli.cluster.ClusterSurvey;
import io.trivet.cli.group.GroupMember;
import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.node.NodeInfo;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.MapNode;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the nodes say at one moment, in one form for a single node, a group and a cluster.
///
/// @param kind `single`, `group` or `cluster`
/// @param activity null without a cluster
record Picture(String kind, List<Node> nodes, List<Part> shards, @Nullable Activity activity) {
  private static final List<SlotRange> ALL_SLOTS = List.of(new SlotRange(0, SlotRange.SLOTS - 1));

  /// A process.
  ///
  /// @param address for clients
  record Node(String id, String address, String zone, NodeInfo info) {}

  /// A shard; a group and a single node are one.
  ///
  /// @param group its members that have a port
  /// @param primary null while none serves
  /// @param voters the nodes that only vote
  /// @param requiredCopies how many are in sync when nothing has failed
  /// @param advice what to do if none serves; may be empty
  record Part(
      int number,
      List<SlotRange> slots,
      GroupSurvey group,
      @Nullable MemberView primary,
      List<String> voters,
      int requiredCopies,
      String advice) {

    /// The members with data.
    List<MemberView> copies() {
      return group.members().stream().filter(each -> !each.member().isVoter()).toList();
    }
  }

  static Picture ofSingle(GroupSurvey alone) {
    MemberView only = alone.members().getFirst();
    Part part = new Part(1, ALL_SLOTS, alone, only.answers() ? only : null, List.of(), 1, "");
    return new Picture("single", nodes(alone), List.of(part), null);
  }

  static Picture ofGroup(GroupSurvey group) {
    List<String> voters =
        group.members().stream()
            .map(MemberView::member)
            .filter(GroupMember::isVoter)
            .map(GroupMember::id)
            .toList();
    int copies = group.members().size() - voters.size();
    Part part = new Part(1, ALL_SLOTS, group, group.primary(), voters, copies, "");
    return new Picture("group", nodes(group), List.of(part), null);
  }

  static Picture ofCluster(ClusterSurvey survey) {
    List<Node> nodes = new ArrayList<>();
    for (MapNode node : survey.map().nodes()) {
      nodes.add(
          new Node(
              node.id().text(),
              node.client().toString(),
              node.zone(),
              survey.nodes().get(nodes.size())));
    }
    List<Part> parts =
        survey.shards().stream()
            .map(view ->
                new Part(
                    view.shard().number(),
                    view.shard().slots(),
                    view.group(),
                    view.group().primary(),
                    view.voters(),
                    view.requiredCopies(),
                    view.wayOut()))
            .toList();
    return new Picture("cluster", nodes, parts, survey.activity());
  }

  /// A shard as people call it; empty if there can be no other.
  String name(Part part) {
    return kind.equals("cluster") ? "shard " + part.number() : "";
  }

  private static List<Node> nodes(GroupSurvey group) {
    return group.members().stream()
        .map(view ->
            new Node(view.member().id(), view.member().client().toString(), "", view.info()))
        .toList();
  }
}
