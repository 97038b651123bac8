package io.trivet.cli.cluster;

import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.SideBySide;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.raft.map.FirstMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.PlacementException;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The cluster that a single node or a standalone group is to become. Making it changes nothing.
///
/// @param isBegun whether an earlier command has prepared it
/// @param notes what the operator should know before agreeing, a sentence each
record ConversionPlan(
    ConversionSurvey survey, ClusterMap map, boolean isBegun, List<String> notes) {
  private static final int ID_BYTES = 20;

  /// The settings of the map that come from the sources alone, so that their clients keep access.
  private static final List<String> OF_SOURCES = List.of("users", "configured-users");

  /// Checks the nodes and plans, or finds the plan that was begun.
  ///
  /// @param copies null for the default, or for those of the group
  /// @param zones of the sources; empty to use what they are configured with
  /// @throws IOException with a line for each obstacle
  static ConversionPlan of(ConversionSurvey survey, @Nullable Integer copies, List<String> zones)
      throws IOException {
    ClusterMap begun = survey.begun();
    ConversionPlan plan;
    if (begun == null) {
      requireNone(ConversionChecks.ofNodes(survey));
      plan = fresh(survey, Objects.requireNonNullElse(copies, ClusterMap.DEFAULT_COPIES), zones);
      requireNone(ConversionChecks.ofDisks(survey, plan.map()));
    } else {
      requireNone(ConversionChecks.ofContinuation(survey, begun));
      plan = new ConversionPlan(survey, begun, true, List.of());
    }
    if (copies != null && copies != plan.map().copies()) {
      throw new IOException(
          "this conversion keeps %d copies. Leave out --copies, and run kv cluster set-copies later"
              .formatted(plan.map().copies()));
    }
    return plan;
  }

  private static void requireNone(List<String> obstacles) throws IOException {
    if (!obstacles.isEmpty()) {
      throw new IOException(String.join("\n", obstacles));
    }
  }

  private static ConversionPlan fresh(ConversionSurvey survey, int copies, List<String> zones)
      throws IOException {
    List<Founder> founders = founders(survey, zones);
    ConversionNode source = survey.sources().getFirst();
    GroupSurvey group = survey.group();
    SortedMap<String, String> settings = SharedSettings.of(founders);
    settings.put(
        ConvertedFrom.SETTING,
        group == null
            ? ConvertedFrom.node(source.id())
            : ConvertedFrom.group(source.field("group-identity")));
    byte[] id = new byte[ID_BYTES];
    new SecureRandom().nextBytes(id);
    List<MapNode> nodes = founders.stream().map(Founder::node).toList();
    FirstMap first =
        new FirstMap(HexFormat.of().formatHex(id), nodes, settings, Founder.refusing(founders));
    ClusterMap map;
    try {
      map = group == null ? first.fromNode(source.id(), copies) : ofGroup(first, survey, group);
    } catch (PlacementException e) {
      throw new IOException("this cluster is not valid: " + e.getMessage() + hint(nodes), e);
    }
    String conflict = Ports.conflict(map);
    if (conflict != null) {
      throw new IOException("this cluster is not valid: " + conflict);
    }
    return new ConversionPlan(survey, map, false, notes(survey, founders));
  }

  private static String hint(List<MapNode> nodes) {
    if (nodes.size() < MapShard.MEMBERS) {
      return ". Start empty nodes with cluster-enabled yes, and name them too";
    }
    boolean lacksZone = nodes.stream().map(node -> node.zone().isEmpty()).distinct().count() > 1;
    return lacksZone ? ". Set zone on the new nodes, and use --zones for the converted ones" : "";
  }

  /// The sources come first: so they are metadata voters, and their users win.
  private static List<Founder> founders(ConversionSurvey survey, List<String> zones)
      throws IOException {
    List<ConversionNode> sources = survey.sources();
    if (!zones.isEmpty() && zones.size() != sources.size()) {
      throw new IOException(
          "--zones needs one zone for each of %s, in this order".formatted(sources));
    }
    ConversionNode primary =
        sources.size() == 1
            ? sources.getFirst()
            : GroupReadiness.of(sources).inOrder(sources).getLast();
    List<Founder> founders = new ArrayList<>();
    for (int i = 0; i < sources.size(); i++) {
      ConversionNode source = sources.get(i);
      String zone = zones.isEmpty() ? source.field("zone") : zones.get(i);
      founders.add(
          new Founder(
              source.port(),
              node(source, zone, survey.group()),
              withDirectivesOf(primary, source.settings()),
              null,
              /* refusesPromotion= */ false));
    }
    founders.addAll(SideBySide.require(survey.added(), added -> founder(added, primary)));
    return founders;
  }

  private static MapNode node(ConversionNode source, String zone, @Nullable GroupSurvey group) {
    String host = source.port().address().host();
    String announced = source.field("host").replaceFirst("^\\[(.*)]$", "$1");
    NodeAddress client =
        new NodeAddress(announced.isEmpty() ? host : announced, (int) source.number("port"));
    NodeAddress peer =
        group == null
            ? new NodeAddress(host, (int) source.number("peer-port"))
            : Objects.requireNonNull(NodeAddress.parse(source.field("peer")));
    return new MapNode(source.id(), zone, client, peer)
        .withShardPorts((int) source.number("shard-ports"));
  }

  private static Founder founder(ConversionNode added, ConversionNode source) throws IOException {
    Founder asked = Founder.ask(added.port());
    Map<String, String> settings = withDirectivesOf(source, asked.settings());
    OF_SOURCES.forEach(settings::remove);

    MapNode node = asked.node().withShardPorts((int) added.number("shard-ports"));
    return new Founder(added.port(), node, settings, null, asked.refusesPromotion());
  }

  /// Clients keep the behaviour of the node that serves them now.
  private static Map<String, String> withDirectivesOf(
      ConversionNode primary, Map<String, String> own) {
    Map<String, String> settings = new TreeMap<>(own);
    primary.settings().entrySet().stream()
        .filter(each -> SharedSettings.isDirective(each.getKey()))
        .forEach(each -> settings.put(each.getKey(), each.getValue()));
    return settings;
  }

  private static ClusterMap ofGroup(FirstMap first, ConversionSurvey survey, GroupSurvey group)
      throws IOException, PlacementException {
    GroupReadiness readiness = GroupReadiness.of(survey.sources());
    MemberView primary = group.primary();
    if (primary == null || !readiness.obstacle().isEmpty()) {
      throw new IOException(
          "the group cannot spare a member now: "
              + (primary == null ? "it has no primary" : readiness.obstacle()));
    }
    String version = primary.field("peer_version");
    if (!version.matches("\\d{1,3}") || Integer.parseInt(version) < PeerVersions.WITH_ROSTER) {
      throw new IOException(
          "the group has not agreed on peer version 3 yet. Check it with kv group upgrade-check");
    }
    List<NodeId> ids =
        readiness.inOrder(survey.sources()).reversed().stream().map(ConversionNode::id).toList();
    return first.fromGroup(primary.field("group_id"), ids.subList(0, 2), ids.subList(2, 3));
  }

  private static List<String> notes(ConversionSurvey survey, List<Founder> founders) {
    ConversionNode source = survey.sources().getFirst();
    List<String> notes = new ArrayList<>();
    // The added nodes have no users by now, which is no difference to report.
    SharedSettings.overruled(founders).stream()
        .filter(line -> !line.contains("users"))
        .forEach(notes::add);
    survey.sources().stream()
        .filter(node -> node.settings().containsKey("users"))
        .findFirst()
        .ifPresent(node ->
            notes.add(
                "All nodes get the users that %s has now. Save later changes before its restart."
                    .formatted(node.id())));
    if (!source.isGroupMember()) {
      notes.add("%s serves as before until its restart, and keeps its address.".formatted(source));
      return notes;
    }
    notes.add("The group serves throughout, apart from one planned failover.");
    notes.add(
        "Afterwards SENTINEL names the shard port, port + 1, which clients must be able to reach.");
    if (source.number("port") != source.port().address().port()) {
      notes.add(
          "SENTINEL will name ports above %d, not %d. With TLS, set port 0 or use the node ports."
              .formatted(source.number("port"), source.port().address().port()));
    }
    return notes;
  }

  /// Whether the sources are a group.
  boolean isOfGroup() {
    return ConvertedFrom.groupIdentity(map) != null;
  }

  /// The directives that a source needs at its restart.
  List<String> directives(ConversionNode source) {
    List<String> directives = new ArrayList<>(source.all("directive"));
    String tls = survey.all().getLast().field("tls-replication");
    if (!source.isClusterNode() && !tls.equals(source.field("tls-replication"))) {
      directives.add("tls-replication " + tls);
    }
    return directives;
  }

  /// The size of the data; 0 once all sources are converted.
  long dataBytes() {
    return survey.sources().stream().mapToLong(node -> node.number("data-bytes")).max().orElse(0);
  }

  /// What is sent over the network to make the other copies.
  long transferBytes() {
    return isOfGroup() ? 0 : dataBytes() * (map.copies() - 1);
  }

  /// The sources that have yet to restart, in that order.
  List<ConversionNode> restarts() {
    List<ConversionNode> left =
        survey.sources().stream()
            .filter(node -> !node.isClusterNode() || node.map() == null)
            .toList();
    return isOfGroup() ? GroupReadiness.of(survey.sources()).inOrder(left) : left;
  }

  /// The plan for people.
  String text() {
    List<String> lines = new ArrayList<>(List.of(PlanText.of(map)));
    List<ConversionNode> restarts = restarts();
    if (!restarts.isEmpty()) {
      lines.add(
          "The data (%s on disk) becomes shard 1; at most %s will be sent to new copies."
              .formatted(
                  Amounts.bytes((double) dataBytes()), Amounts.bytes((double) transferBytes())));
      lines.add(
          "To restart, when told: "
              + String.join(", then ", restarts.stream().map(ConversionNode::toString).toList()));
    }
    lines.addAll(notes);
    return String.join("\n", lines);
  }

  /// The plan for `--json`.
  JsonObject json() {
    return PlanText.json(map)
        .with("from", isOfGroup() ? "group" : "node")
        .with("data_bytes", dataBytes())
        .with("transfer_bytes", transferBytes())
        .with("restarts", restarts().stream().map(this::json).toList())
        .with("notes", notes);
  }

  private JsonObject json(ConversionNode source) {
    return new JsonObject()
        .with("id", source.id().text())
        .with("set", directives(source))
        .with("remove", isOfGroup() ? List.of("group-member") : List.of());
  }
}
