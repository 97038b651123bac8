package io.trivet.cli.group;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.resp.ServerAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What the nodes of a cluster say, to be changed by a test. At first all is well: shard K has its
/// primary on node K, its standby on the next node, and its voter on the one after.
public final class FakeOverview {
  private final Map<String, Map<String, String>> nodes = new TreeMap<>();
  private final Map<String, Map<String, String>> members = new HashMap<>();
  private final Map<String, String> hosts = new HashMap<>();
  private final Map<String, String> problems = new HashMap<>();
  private final int shards;
  private int copies = 2;
  private boolean isChanging;
  private int mapPeerVersion = 2;
  private String keeperZone = "";

  /// The first three nodes keep the map.
  public FakeOverview(int nodeCount, int shards) {
    this.shards = shards;
    for (int i = 1; i <= nodeCount; i++) {
      nodes.put(
          "n" + i, new HashMap<>(Map.of("trivet_version", "1.9.0", "trivet_peer_versions", "1-2")));
      hosts.put("n" + i, "host" + i + ".invalid");
    }
    for (int shard = 1; shard <= shards; shard++) {
      serve(shard, id(shard), id(shard + 1));
    }
  }

  /// Changes a field of INFO on a node's own port.
  public FakeOverview node(String id, String field, String value) {
    nodes.get(id).put(field, value);
    return this;
  }

  /// The same on the port of a member.
  public FakeOverview member(int shard, String id, String field, String value) {
    members.get(shard + id).put(field, value);
    return this;
  }

  public FakeOverview host(String id, String host) {
    hosts.put(id, host);
    return this;
  }

  public FakeOverview mapPeerVersion(int version) {
    mapPeerVersion = version;
    return this;
  }

  public FakeOverview keeperZone(String zone) {
    keeperZone = zone;
    return this;
  }

  /// Gives each shard so many copies, all in sync.
  public FakeOverview copies(int count) {
    copies = count;
    for (int shard = 1; shard <= shards; shard++) {
      serve(shard, id(shard), id(shard + 2));
      member(shard, id(shard), "in_sync", String.join(",", ids(shard).subList(0, count)));
    }
    return this;
  }

  /// Lets all shards be in a split.
  public FakeOverview changing() {
    isChanging = true;
    return this;
  }

  public FakeOverview down(String id) {
    nodes.get(id).clear();
    return this;
  }

  /// Lets a node refuse the login.
  public FakeOverview refusing(String id) {
    problems.put(id, Login.MISSING);
    return down(id);
  }

  /// Makes one copy of a shard its primary, and the other one its standby.
  public FakeOverview serve(int shard, String primary, String standby) {
    members.put(
        shard + standby,
        new HashMap<>(Map.of("member_role", "standby", "master_link_status", "up")));
    members.put(
        shard + primary,
        new HashMap<>(
            Map.of("member_role", "primary", "primary_serves", "1", "peer_version", "2")));
    return member(shard, primary, "in_sync", primary + "," + standby);
  }

  /// What a survey would find.
  public Overview view() {
    List<Overview.Part> parts = new ArrayList<>();
    for (int shard = 1; shard <= shards; shard++) {
      int number = shard;
      List<String> ids = ids(shard);
      GroupSurvey survey =
          new GroupSurvey(ids.stream().limit(copies).map(id -> copy(number, id)).toList());
      parts.add(
          new Overview.Part(shard, survey, ids.subList(copies, 3), copies, List.of(), isChanging));
    }
    List<NodeView> all =
        nodes.keySet().stream()
            .map(id ->
                new NodeView(
                    id,
                    new ClientPort(address(id, 0), Login.NONE),
                    new NodeInfo(nodes.get(id), problem(id))))
            .toList();
    return new Overview(all, parts, List.of("n1", "n2", "n3"), mapPeerVersion, keeperZone);
  }

  private MemberView copy(int shard, String id) {
    GroupMember member = new GroupMember(id, false, address(id, shard), address(id, 10_000));
    return new MemberView(
        member, problem(id).isEmpty() ? members.get(shard + id) : Map.of(), problem(id));
  }

  private ServerAddress address(String id, int above) {
    return new ServerAddress(hosts.get(id), 7000 + above);
  }

  private String problem(String id) {
    return nodes.get(id).isEmpty() ? problems.getOrDefault(id, "does not answer") : "";
  }

  private List<String> ids(int shard) {
    return List.of(id(shard), id(shard + 1), id(shard + 2));
  }

  private String id(int number) {
    return "n" + ((number - 1) % nodes.size() + 1);
  }
}
