package io.trivet.cli.group;

import io.trivet.cli.group.Overview.Part;
import io.trivet.cli.node.Columns;
import io.trivet.cli.node.JsonObject;
import io.trivet.raft.PeerVersions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which node may be stopped now, and in which order an upgrade takes them. A function of what the
/// nodes say.
///
/// A node may be stopped if each of its groups has a primary, and without it still has two votes
/// that hear each other and as many copies in sync as it needs; and if most keepers of the map are
/// left. No node may be stopped while another one runs without one of its votes, or while a copy is
/// corrupt. Nor may a member of a shard that is changing, whose majority may need every vote.
record UpgradePlan(Overview view) {

  /// Why a node must not be stopped now, even after a hand-over; a sentence each.
  List<String> obstacles(String node) {
    List<String> found = new ArrayList<>(view.corruptCopies());
    for (Part part : view.parts()) {
      String lack = part.members().contains(node) ? lack(part, node) : "";
      if (!lack.isEmpty()) {
        found.add(part.name() + " " + lack);
      }
    }
    long left =
        view.keepers().stream()
            .filter(keeper -> !keeper.equals(node) && view.node(keeper).votesIn("map"))
            .count();
    if (view.keepers().contains(node) && left <= view.keepers().size() / 2) {
      found.add(
          "the map would have %d of its %d metadata voters".formatted(left, view.keepers().size()));
    }
    if (found.isEmpty()) {
      for (NodeView other : view.nodes()) {
        if (other.isUp() && !other.id().equals(node) && !view.missingVotes(other).isEmpty()) {
          found.add(other.id() + " has no vote in " + view.missingVotes(other) + " yet");
        }
      }
    }
    return found;
  }

  private String lack(Part part, String node) {
    if (part.isChanging()) {
      return "is being moved, split or repaired: see kv cluster status";
    }
    List<NodeView> others =
        part.members().stream().filter(id -> !id.equals(node)).map(view::node).toList();
    for (NodeView other : others) {
      if (!other.votesIn(Integer.toString(part.number()))) {
        return "would have no majority: %s %s"
            .formatted(other.id(), other.isUp() ? "has no vote in it yet" : absence(other));
      }
    }
    NodeView first = others.getFirst();
    NodeView last = others.getLast();
    if (!first.hears(last) || !last.hears(first)) {
      return "would have no majority: %s and %s cannot reach each other"
          .formatted(first.id(), last.id());
    }
    MemberView primary = part.survey().primary();
    if (primary == null) {
      return "has no primary";
    }
    return part.voters().contains(node) ? "" : lackOfCopies(part, primary, node);
  }

  private static String absence(NodeView node) {
    return node.info().refusesUser() ? "refuses this user or password" : "is down";
  }

  /// Whether a node refuses the login. Waiting does not change that, and repeated attempts make the
  /// node delay all logins from this machine.
  boolean isRefused() {
    return view.nodes().stream().anyMatch(node -> node.info().refusesUser());
  }

  private static String lackOfCopies(Part part, MemberView primary, String node) {
    List<MemberView> others =
        part.copies().stream().filter(copy -> !copy.member().id().equals(node)).toList();
    if (others.isEmpty()) {
      return "would have no copy: it has only one. Run kv cluster set-copies first";
    }
    long left =
        others.stream().filter(copy -> copy.equals(primary) || follows(copy, primary)).count();
    if (left == 0) {
      return "would have no copy: the copy on "
          + others.getFirst().member().id()
          + " is not in sync";
    }
    return left == 1 && primary.field("min_in_sync").equals("2")
        ? "would refuse writes: CONFIG SET min-in-sync 1 during the upgrade"
        : "";
  }

  private static boolean follows(MemberView copy, MemberView primary) {
    return primary.inSync().contains(copy.member().id())
        && copy.field("master_link_status").equals("up");
  }

  /// What [#obstacles] takes for granted, as a sentence; empty if nothing.
  ///
  /// @param stopped the node that is to be stopped; null for any one
  String caveat(@Nullable String stopped) {
    String silent =
        view.nodes().stream()
            .filter(node -> !node.id().equals(stopped))
            .filter(node -> node.isUp() && !node.tellsWhomItHears())
            .map(NodeView::id)
            .collect(Collectors.joining(", "));
    return silent.isEmpty()
        ? ""
        : "not checked, because they do not report it: whether %s can reach the other peer ports"
            .formatted(silent);
  }

  /// The nodes whose software is older than another's, or all if there is no such difference. Those
  /// with fewer primaries come first, so that a standby is upgraded before its primary.
  List<NodeView> order() {
    List<NodeView> up = view.nodes().stream().filter(NodeView::isUp).toList();
    List<NodeView> behind =
        up.stream()
            .filter(node -> up.stream().anyMatch(other -> NodeView.BY_AGE.compare(node, other) < 0))
            .toList();
    return (behind.isEmpty() ? up : behind)
        .stream().sorted(Comparator.comparingInt(node -> view.ledBy(node.id()).size())).toList();
  }

  /// Whether all nodes run, and each one could be stopped after its hand-over.
  boolean isClear() {
    return view.nodes().stream().allMatch(node -> node.isUp() && obstacles(node.id()).isEmpty());
  }

  /// The nodes, what stands in the way, and the order.
  String picture() {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("node", "version", "peer versions", "primary of", "may stop"));
    view.nodes().forEach(node -> lines.add(line(node)));
    List<String> notes = new ArrayList<>(List.of(Columns.render(lines)));
    for (NodeView node : view.nodes()) {
      if (node.isUp()) {
        obstacles(node.id()).forEach(obstacle -> notes.add(node.id() + ": " + obstacle));
      } else {
        notes.add(node.id() + ": " + node.info().problem());
      }
    }
    if (!caveat(null).isEmpty()) {
      notes.add(caveat(null));
    }
    notes.add("peer version in force: " + inForce());
    if (view.mapPeerVersion() == PeerVersions.PREVIOUS_RELEASE
        && view.nodes().stream()
            .allMatch(node -> node.peerVersions().newest() > view.mapPeerVersion())) {
      notes.add(
          "the upgrade can be rolled back until kv finalize-upgrade or finalize-upgrade-after");
    }
    notes.add(order().stream().map(NodeView::id).collect(Collectors.joining(" ", "order: ", "\n")));
    return String.join("\n", notes);
  }

  /// The same for `--json`.
  JsonObject json() {
    return new JsonObject()
        .with("peer_version", view.peerVersion())
        .with("nodes", view.nodes().stream().map(this::json).toList())
        .with("order", order().stream().map(NodeView::id).toList())
        .withText("not_checked", caveat(null));
  }

  private JsonObject json(NodeView node) {
    return new JsonObject()
        .with("id", node.id())
        .with("state", node.isUp() ? "up" : node.info().absence())
        .withText("version", node.release())
        .with("peer_versions", node.isUp() ? node.peerVersions().toString() : null)
        .with("primary_of", view.ledBy(node.id()).stream().map(Part::number).toList())
        .with("obstacles", obstacles(node.id()))
        .withText("problem", node.info().problem());
  }

  /// The lowest peer version, and the highest if there is another: each group goes on by itself,
  /// and from there is no way back.
  private String inForce() {
    int highest =
        view.parts().stream().mapToInt(Part::peerVersion).reduce(view.mapPeerVersion(), Math::max);
    if (highest == view.peerVersion()) {
      return Integer.toString(highest);
    }
    Stream<String> map = view.mapPeerVersion() == highest ? Stream.of("the map") : Stream.empty();
    Stream<String> groups =
        view.parts().stream().filter(part -> part.peerVersion() == highest).map(Part::name);
    return "%d, but %d in %s"
        .formatted(
            view.peerVersion(),
            highest,
            Stream.concat(map, groups).collect(Collectors.joining(", ")));
  }

  /// The groups whose primary is on a node, for people.
  String primaries(String node) {
    return view.ledBy(node).stream().map(Part::name).collect(Collectors.joining(", "));
  }

  private List<String> line(NodeView node) {
    if (!node.isUp()) {
      return List.of(node.id(), "-", "-", "-", absence(node));
    }
    String primaries = primaries(node.id());
    String verdict = primaries.isEmpty() ? "yes" : "after a hand-over";
    return List.of(
        node.id(),
        node.release(),
        node.peerVersions().toString(),
        primaries.isEmpty() ? "-" : primaries,
        obstacles(node.id()).isEmpty() ? verdict : "no");
  }
}
