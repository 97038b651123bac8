package io.trivet.cli.cluster;

import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.SideBySide;
import java.util.Comparator;
import java.util.List;

/// Whether a group that is being converted can spare a member, and which goes next. A converted
/// member answers on its node port as it did before, so both kinds are asked alike.
///
/// @param infos of the members, in the same order
record GroupReadiness(List<ConversionNode> members, List<NodeInfo> infos) {
  /// The primary goes last, so that there is one failover, and to a converted member.
  private static final List<String> ORDER = List.of("voter", "standby", "primary");

  /// Asks the members.
  static GroupReadiness of(List<ConversionNode> members) {
    return new GroupReadiness(members, SideBySide.ask(members, node -> NodeInfo.ask(node.port())));
  }

  /// Why no member may stop now; empty if any one may.
  String obstacle() {
    for (ConversionNode member : members) {
      if (!info(member).isAnswer()) {
        return info(member).problem();
      }
      if (!info(member).field("group_has_vote").equals("1")) {
        return member + " has no vote yet";
      }
    }
    NodeInfo primary = infos.stream().filter(GroupReadiness::serves).findFirst().orElse(null);
    if (primary == null) {
      return "the group has no primary";
    }
    if (!primary.field("standby0").contains(",in_sync=1,")) {
      return "the standby is not in sync";
    }
    return primary.field("min_in_sync").equals("2")
        ? "with min-in-sync 2 a restart would stop writes. Run CONFIG SET min-in-sync 1 on the"
            + " primary, and set it back after the conversion"
        : "";
  }

  private static boolean serves(NodeInfo info) {
    return info.field("member_role").equals("primary") && info.field("primary_serves").equals("1");
  }

  /// `voter`, `standby` or `primary`; empty if the member does not answer.
  String role(ConversionNode member) {
    return info(member).field("member_role");
  }

  /// Some of the members, in the order of their restarts.
  List<ConversionNode> inOrder(List<ConversionNode> some) {
    return some.stream()
        .sorted(Comparator.comparingInt(node -> ORDER.indexOf(role(node))))
        .toList();
  }

  private NodeInfo info(ConversionNode member) {
    return infos.get(members.indexOf(member));
  }
}
