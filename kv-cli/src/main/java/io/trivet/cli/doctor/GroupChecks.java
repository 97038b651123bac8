package io.trivet.cli.doctor;

import io.trivet.cli.group.MemberView;
import io.trivet.cli.group.NodeView;
import io.trivet.cli.group.Overview;
import io.trivet.cli.node.Amounts;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.PeerVersions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// What can be wrong between nodes that run: versions, placement, lag.
final class GroupChecks {
  private static final int LAG_MS = 1_000;
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\..*|::1");

  private final Overview view;
  private final List<NodeView> up;
  private final List<Finding> found = new ArrayList<>();

  /// Nodes with too many primaries: each is told of one shard to hand over.
  private final Set<String> burdened = new TreeSet<>();

  /// Nodes that refuse promotion, which a rebalance avoids.
  private final List<String> unpromotable;

  /// The nodes in `primary-zone`.
  private final List<String> preferred;

  private GroupChecks(Overview view, List<Patient> nodes) {
    this.unpromotable = nodes.stream().filter(Patient::refusesPromotion).map(Patient::id).toList();
    this.preferred = nodes.stream().filter(Patient::isInPrimaryZone).map(Patient::id).toList();
    this.view = view;
    this.up = view.nodes().stream().filter(NodeView::isUp).toList();
  }

  static List<Finding> of(Overview view, List<Patient> nodes) {
    GroupChecks checks = new GroupChecks(view, nodes);
    checks.versions();
    checks.nodes();
    checks.keepers();
    checks.copies();
    view.parts().forEach(checks::part);
    return checks.found;
  }

  /// Members on loopback are on one machine on purpose, and reached from no other.
  ///
  /// @param hosts of the members of one group
  static List<Finding> ofHosts(String group, List<String> hosts) {
    return hosts.stream()
        .filter(host -> Collections.frequency(hosts, host) > 1 && !LOOPBACK.matcher(host).matches())
        .limit(1)
        .map(host ->
            Finding.warning(
                "placement",
                "%s has %d members on %s"
                    .formatted(group, Collections.frequency(hosts, host), host),
                "It stops serving if that machine fails. Run each member on a separate machine."))
        .toList();
  }

  private void versions() {
    int highest = up.stream().mapToInt(node -> node.peerVersions().newest()).max().orElse(0);
    if (up.stream().map(GroupChecks::version).distinct().count() > 1) {
      String all =
          up.stream()
              .map(node -> node.id() + " " + version(node))
              .collect(Collectors.joining(", "));
      found.add(
          Finding.warning(
              "versions",
              "they differ: " + all,
              "Finish the upgrade, and remove max-peer-version: kv %s upgrade-check."
                  .formatted(view.keepers().isEmpty() ? "group" : "cluster")));
    } else if (view.mapPeerVersion() == PeerVersions.PREVIOUS_RELEASE
        && highest > PeerVersions.PREVIOUS_RELEASE) {
      found.add(
          Finding.advice(
              "versions",
              "the upgrade is not finalized, so it can be rolled back and some features are off",
              "Run kv finalize-upgrade, or wait for finalize-upgrade-after."));
    } else if (up.size() == view.nodes().size() && view.peerVersion() < highest) {
      found.add(
          Finding.warning(
              "versions",
              "all nodes support peer version %d, but %d is in force"
                  .formatted(highest, view.peerVersion()),
              "It rises seconds after all nodes can reach each other. If not, check for a firewall between their peer ports."));
    }
  }

  private static String version(NodeView node) {
    return node.release() + " (" + node.peerVersions() + ")";
  }

  private void nodes() {
    for (NodeView node : up) {
      String unheard =
          up.stream()
              .filter(other -> !other.equals(node) && !node.hears(other))
              .map(NodeView::id)
              .collect(Collectors.joining(", "));
      if (!unheard.isEmpty()) {
        found.add(
            Finding.problem(
                "placement",
                node.id() + " cannot reach " + unheard,
                "Check the network between their peer ports, and their logs."));
      }
      String missing = view.missingVotes(node);
      if (!missing.isEmpty()) {
        found.add(
            Finding.problem(
                "placement",
                node.id() + " has no vote in " + missing,
                "Stop no other node. If it has not just started, its log says why."));
      }
    }
  }

  private void keepers() {
    if (!view.keeperZone().isEmpty()) {
      found.add(
          Finding.warning(
              "placement",
              "zone %s has a majority of the map's voters (%s)"
                  .formatted(view.keeperZone(), String.join(", ", view.keepers())),
              "If that zone fails, shards keep serving but users cannot be changed until it returns."
                  + " The cluster spreads them once all nodes run and peer version 3 is in force."));
    }
  }

  private void copies() {
    String single =
        view.parts().stream()
            .filter(part -> part.requiredCopies() == 1 && !part.isChanging())
            .map(Overview.Part::name)
            .collect(Collectors.joining(", "));
    if (!single.isEmpty()) {
      found.add(
          Finding.warning(
              "placement",
              "no standby is configured for " + single,
              "Such a shard is down while its node is, and a lost disk loses its data. To add a copy: kv cluster set-copies %s 2"
                  .formatted(anyAddress())));
    }
    boolean hasMoreToGive = view.nodes().stream().anyMatch(node -> copiesOn(node) > 1);
    boolean isChanging = view.parts().stream().anyMatch(Overview.Part::isChanging);
    for (NodeView node : up) {
      if (hasMoreToGive
          && !isChanging
          && canRebalance()
          && copiesOn(node) == 0
          && !unpromotable.contains(node.id())) {
        found.add(
            Finding.warning(
                "placement",
                node.id() + " has no copy of any shard",
                "To use it: kv cluster rebalance " + anyAddress()));
      }
    }
  }

  private long copiesOn(NodeView node) {
    return view.parts().stream()
        .flatMap(part -> part.copies().stream())
        .filter(copy -> copy.member().id().equals(node.id()))
        .count();
  }

  private boolean canRebalance() {
    return !view.keepers().isEmpty() && view.mapPeerVersion() >= PeerVersions.WITH_ROSTER;
  }

  private ServerAddress anyAddress() {
    return (up.isEmpty() ? view.nodes() : up).getFirst().port().address();
  }

  private void part(Overview.Part part) {
    found.addAll(
        ofHosts(
            part.name(),
            part.members().stream()
                .filter(id -> !part.inTransit().contains(id))
                .map(id -> view.node(id).port().address().host())
                .toList()));
    if (part.survey().hidesPrimary()) {
      return; // that a node refuses the user is a finding of its own
    }
    MemberView primary = part.survey().primary();
    if (primary == null) {
      String reason = part.survey().waitReason();
      found.add(
          Finding.problem(
              "placement",
              part.name() + " has no primary that serves" + (reason.isEmpty() ? "" : ": " + reason),
              "Start its nodes. If they run, or a disk is lost for good, run kv %s recover."
                  .formatted(part.number() == 0 ? "group" : "cluster")));
      return;
    }
    found.addAll(
        SettingChecks.ofPolicy(
            part.name(), primary.field("write_policy"), primary.field("min_in_sync")));
    part.copies().stream()
        .filter(copy -> !copy.equals(primary))
        .forEach(copy -> standby(part, primary, copy));
  }

  private void standby(Overview.Part part, MemberView primary, MemberView standby) {
    String id = standby.member().id();
    String primaryId = primary.member().id();
    boolean isInSync = primary.inSync().contains(id);
    if (!isInSync && part.isWhole()) {
      return; // a move is filling or dropping it
    }
    if (!isInSync) {
      int count = part.survey().copiesInSync();
      found.add(
          Finding.problem(
              "placement",
              "%s has %s: the copy on %s is not in sync"
                  .formatted(part.name(), count > 1 ? count + " copies" : "one copy", id),
              "Do not stop %s. Start %s, or wait while it catches up.".formatted(primaryId, id)));
    } else if (view.ledBy(primaryId).size() > view.ledBy(id).size() + 1
        && !unpromotable.contains(id)
        && (preferred.contains(id) || !preferred.contains(primaryId))
        && burdened.add(primaryId)) {
      found.add(
          Finding.warning(
              "placement",
              "%s has %d primaries, and %s has %d"
                  .formatted(primaryId, view.ledBy(primaryId).size(), id, view.ledBy(id).size()),
              canRebalance()
                  ? "Primaries return a minute after their preferred node is in sync. Otherwise: kv cluster rebalance "
                      + anyAddress()
                  : "To rebalance: kv cluster failover %s --shard %d"
                      .formatted(view.node(primaryId).port().address(), part.number())));
    }
    double lagMs = Patient.number(part.survey().ofStandby(standby, "lag_ms"));
    if (lagMs > LAG_MS) {
      found.add(
          Finding.warning(
              "lag",
              "%s is %s behind in %s".formatted(id, Amounts.time(lagMs / 1000), part.name()),
              "If it is not catching up after a start, check its disk and the network to "
                  + primaryId
                  + "."));
    }
  }
}
