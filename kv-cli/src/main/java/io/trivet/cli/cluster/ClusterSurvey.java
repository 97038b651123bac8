package io.trivet.cli.cluster;

import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.MemberView;
import io.trivet.cli.group.NodeView;
import io.trivet.cli.group.Overview;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Columns;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.SlotRange;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.Placement;
import io.trivet.raft.map.RestoredShards;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What all nodes of a cluster say of it.
///
/// @param nodes on their own ports, in the order of the map
/// @param shards in the order of the map, and then the children of open splits that already own
///   slots
public record ClusterSurvey(
    ClusterMap map, List<NodeInfo> nodes, List<ShardView> shards, Activity activity) {
  /// Ends the problem of a node that has no map.
  static final String NO_MAP =
      " has lost its data and has no cluster map. If shards are down, run kv cluster recover."
          + " Otherwise check its log and cluster-seeds, or repeat kv cluster create or restore";

  public ClusterSurvey {
    nodes = List.copyOf(nodes);
    shards = List.copyOf(shards);
  }

  /// One that knows of the cluster's activity only what the map tells.
  public ClusterSurvey(ClusterMap map, List<NodeInfo> nodes, List<ShardView> shards) {
    this(map, nodes, shards, Activity.of(map));
  }

  /// Asks the nodes of a map.
  ///
  /// @param source the port that told the map
  /// @param ports of the nodes, in the order of the map
  /// @param login how the tools log in to each
  static ClusterSurvey of(
      ClusterMap map, ClientPort source, List<ClientPort> ports, Function<NodeId, Login> login) {
    List<NodeInfo> nodes = SideBySide.ask(ports, ClusterSurvey::ask);
    List<ShardView> shards =
        SideBySide.ask(
            map.allShards(),
            shard -> new ShardView(shard, GroupSurvey.of(ShardView.copies(map, shard, login))));
    boolean isQuiet = map.isSettled() && nodes.stream().allMatch(node -> node.problem().isEmpty());
    Activity activity = map.isElastic() && !isQuiet ? Activity.ask(source, map) : Activity.of(map);
    return new ClusterSurvey(map, nodes, owners(shards), activity);
  }

  /// The child of a split owns its slots as soon as its parent has given them up, before the map
  /// says so.
  static List<ShardView> owners(List<ShardView> all) {
    List<ShardView> owners =
        all.stream()
            .filter(view ->
                !view.shard().isChild()
                    || view.group().primary() != null
                    || all.stream().anyMatch(parent -> hasSplitOff(parent, view.shard())))
            .toList();
    return owners.stream().map(view -> withoutChild(view, owners)).toList();
  }

  private static boolean hasSplitOff(ShardView parent, MapShard child) {
    String keptEnd = "-" + (child.range().first() - 1);
    return parent.shard().number() == child.parent()
        && parent.group().members().stream()
            .anyMatch(copy -> copy.field("slot_range").endsWith(keptEnd));
  }

  private static ShardView withoutChild(ShardView parent, List<ShardView> owners) {
    MapShard shard = parent.shard();
    for (ShardView child : owners) {
      if (child.shard().parent() == shard.number()) {
        SlotRange kept = new SlotRange(shard.range().first(), child.shard().range().first() - 1);
        return new ShardView(shard.withRange(kept), parent.group());
      }
    }
    return parent;
  }

  /// Whether shards are being moved, split or repaired, or are about to be.
  public boolean isChanging() {
    return map.openOperation() != null
        || !map.pending().isEmpty()
        || shards.stream().anyMatch(ShardView::isChanging);
  }

  /// The node port of a node.
  static ClientPort port(MapNode node, Login login) {
    return new ClientPort(new ServerAddress(node.client().host(), node.client().port()), login);
  }

  /// The same, as what a cluster has in common with a group.
  Overview overview(Function<NodeId, Login> login) {
    List<NodeView> views = new ArrayList<>();
    for (MapNode node : map.nodes()) {
      views.add(
          new NodeView(
              node.id().text(), port(node, login.apply(node.id())), nodes.get(views.size())));
    }
    return new Overview(
        views,
        shards.stream()
            .map(view ->
                view.part(view.shard().isChild() || map.childOf(view.shard().number()) != null))
            .toList(),
        map.keepers().stream().map(NodeId::text).toList(),
        map.peerVersion(),
        Placement.zoneWithKeeperMajority(map));
  }

  /// Whether all nodes answer, all slots are served, each standby is in sync, each member has its
  /// vote, and no copy is corrupt. What a change is adding or removing does not count.
  boolean isWhole() {
    return areNodesUp() && shards.stream().allMatch(ShardView::isWhole) && problems().isEmpty();
  }

  /// A repair leaves a dead node without members, but clients may still use its node port.
  private boolean areNodesUp() {
    return IntStream.range(0, nodes.size())
        .allMatch(i -> nodes.get(i).problem().isEmpty() || map.nodes().get(i).isDraining());
  }

  private List<String> problems() {
    return overview(_ -> Login.NONE).memberProblems();
  }

  /// The shard with this number.
  ///
  /// @throws IOException if there is none
  ShardView shard(int number) throws IOException {
    return shards.stream()
        .filter(view -> view.shard().number() == number)
        .findFirst()
        .orElseThrow(() ->
            new IOException(
                "the cluster has no shard %d, only %s".formatted(number, numbers(_ -> true))));
  }

  /// Checks that the cluster has a node with this ID.
  ///
  /// @throws IOException if it has none
  void requireNode(String id) throws IOException {
    List<String> ids = map.nodes().stream().map(node -> node.id().text()).toList();
    if (!ids.contains(id)) {
      throw new IOException("the cluster has no node " + id + ", only " + String.join(", ", ids));
    }
  }

  /// The cluster as `kv cluster status` draws it.
  String picture() {
    StringBuilder text = new StringBuilder();
    text.append(
        "cluster %s, map %d%n%d of %d slots served, %d of %d standbys in sync%n%n"
            .formatted(
                map.clusterId(),
                map.version(),
                servedSlots(),
                SlotRange.SLOTS,
                shards.stream().mapToInt(ShardView::standbysInSync).sum(),
                shards.stream().mapToInt(shard -> shard.requiredCopies() - 1).sum()));
    if (shards.stream().anyMatch(shard -> shard.group().hidesPrimary())) {
      text.append("That is what this user sees: nodes that refuse it may serve more.\n\n");
    }
    text.append(nodeTable()).append('\n').append(shardTable());
    activity.lines().forEach(line -> text.append('\n').append(line));
    notes().forEach(line -> text.append('\n').append(line));
    return text.toString().stripTrailing() + "\n";
  }

  /// The same for `--json`.
  JsonObject json() {
    JsonObject result =
        new JsonObject()
            .with("healthy", isWhole())
            .with("cluster_id", map.clusterId())
            .with("map_version", map.version())
            .with("slots_served", servedSlots())
            .with("copies", map.copies())
            .with("nodes", IntStream.range(0, nodes.size()).mapToObj(this::nodeJson).toList())
            .with("shards", shards.stream().map(ShardView::json).toList())
            .with("problems", notes());
    return activity.addTo(result);
  }

  private JsonObject nodeJson(int index) {
    MapNode node = map.nodes().get(index);
    NodeInfo info = nodes.get(index);
    return new JsonObject()
        .with("id", node.id().text())
        .with("address", node.client().toString())
        .withText("zone", node.zone())
        .with("state", info.isAnswer() ? "up" : info.absence())
        .with("draining", node.isDraining())
        .withText("version", info.field("trivet_version"))
        .withNumber("process_id", info.field("process_id"))
        .withText("problem", info.problem());
  }

  private int servedSlots() {
    return shards.stream()
        .filter(shard -> shard.group().primary() != null)
        .flatMap(shard -> shard.shard().slots().stream())
        .mapToInt(SlotRange::count)
        .sum();
  }

  /// What is wrong and what to do, a line each.
  private List<String> notes() {
    List<String> notes = new ArrayList<>();
    shards.forEach(shard -> notes.add(wayOut(shard)));
    if (shards.stream().anyMatch(shard -> shard.group().primary() == null)) {
      notes.add(
          "Start every node that still has its disk. If a disk is lost for good, or the shards"
              + " still wait: kv cluster recover "
              + answeringNode());
    }
    notes.addAll(problems());
    shards.forEach(shard -> notes.add(shard.failoverWarning()));
    for (int i = 0; i < nodes.size(); i++) {
      for (String problem : List.of(nodes.get(i).problem(), nodes.get(i).tierWarning())) {
        if (!problem.isEmpty()) {
          notes.add("%s: %s".formatted(map.nodes().get(i).id(), problem));
        }
      }
    }
    notes.add(TlsPorts.difference(map.nodes(), nodes));
    notes.removeIf(String::isEmpty);
    return notes;
  }

  private String wayOut(ShardView view) {
    int number = view.shard().number();
    NodeId awaited = RestoredShards.awaitedNode(map, number);
    return awaited == null || view.leader() != null
        ? view.wayOut(answeringNode().toString())
        : "shard %d: waits for its restored data from %s. If that node lacks the data, %s"
            .formatted(number, awaited, RestoredShards.remedy(map, awaited));
  }

  private NodeAddress answeringNode() {
    int index =
        IntStream.range(0, nodes.size())
            .filter(i -> nodes.get(i).isAnswer() && nodes.get(i).problem().isEmpty())
            .findFirst()
            .orElse(0);
    return map.nodes().get(index).client();
  }

  /// Asks a node of the cluster. One that has lost its disk does not know that it is one.
  private static NodeInfo ask(ClientPort port) {
    NodeInfo info = NodeInfo.ask(port);
    try {
      return info.isAnswer() && Founder.map(port) == null
          ? new NodeInfo(info.fields(), port.address() + NO_MAP)
          : info;
    } catch (IOException e) {
      return new NodeInfo(info.fields(), String.valueOf(e.getMessage()));
    }
  }

  private String nodeTable() {
    List<List<String>> lines = new ArrayList<>();
    lines.add(
        List.of("node", "clients", "zone", "process", "primary of", "standby of", "votes in"));
    for (int i = 0; i < nodes.size(); i++) {
      MapNode node = map.nodes().get(i);
      NodeInfo info = nodes.get(i);
      lines.add(
          List.of(
              node.id().text(),
              node.client().toString(),
              node.zone().isEmpty() ? "-" : node.zone(),
              info.isAnswer() ? info.field("process_id") : info.absence(),
              numbers(shard -> shard.isPrimary(node)),
              numbers(shard -> shard.isStandby(node)),
              numbers(shard -> info.isAnswer() && shard.shard().voters().contains(node.id()))));
    }
    return Columns.render(lines);
  }

  private String numbers(Predicate<ShardView> isOf) {
    List<MapShard> found = shards.stream().filter(isOf).map(ShardView::shard).toList();
    return PlanText.numbers(found);
  }

  private String shardTable() {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("shard", "slots", "epoch", "primary", "standby", "in sync", "lag"));
    for (ShardView shard : shards) {
      MemberView primary = shard.group().primary();
      List<String> head =
          List.of(
              Integer.toString(shard.shard().number()),
              PlanText.slots(shard.shard()),
              primary == null ? "-" : primary.field("epoch"),
              place(primary));
      for (List<String> standby : standbyCells(shard)) {
        lines.add(Stream.concat(head.stream(), standby.stream()).toList());
        head = Collections.nCopies(head.size(), "");
      }
    }
    return Columns.render(lines);
  }

  /// The ends of a shard's lines: one line for each standby, and one if it has none.
  private static List<List<String>> standbyCells(ShardView shard) {
    GroupSurvey group = shard.group();
    return shard.standbys().isEmpty()
        ? List.of(List.of(place(null), "-", "-"))
        : shard.standbys().stream()
            .map(standby -> List.of(place(standby), group.inSync(standby), group.lag(standby)))
            .toList();
  }

  private static String place(@Nullable MemberView view) {
    return view == null ? "none" : view.member().id() + " " + view.member().client();
  }
}
