package io.trivet.cli.doctor;

import io.trivet.cli.cluster.ClusterSurvey;
import io.trivet.cli.cluster.Lookout;
import io.trivet.cli.group.GroupSurvey;
import io.trivet.cli.group.NodeView;
import io.trivet.cli.group.Overview;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.RoundTrips;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.gc.ReferenceList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Asks nodes that run, on their ports for clients, with commands that change nothing.
final class LiveExam {
  private static final int TIMEOUT_MS = 5_000;
  private static final double US_PER_SECOND = 1e6;

  private LiveExam() {}

  /// The node on a port, with the group or cluster that it is part of.
  static Checkup around(ClientPort port) throws IOException {
    NodeInfo info = NodeInfo.ask(port);
    if (info.isAnswer() && info.field("trivet_version").isEmpty()) {
      throw new IOException(port.address() + " is not a Trivet server");
    }
    if (info.field("cluster_enabled").equals("1")) {
      return of(Lookout.through(port));
    }
    if (!info.field("group_id").isEmpty()) {
      return of(Overview.of(GroupSurvey.around(port.address(), port.login())));
    }
    return checkup("a single node", List.of(new NodeView("the node", port, info)), null);
  }

  /// A cluster.
  static Checkup of(Lookout lookout) throws IOException {
    ClusterSurvey survey = lookout.look();
    return of(lookout.overview(survey)).with(survey.activity());
  }

  static Checkup of(Overview view) {
    int shards = view.parts().size();
    String what =
        view.keepers().isEmpty()
            ? "a group"
            : "a cluster of %d nodes and %d shard%s"
                .formatted(view.nodes().size(), shards, shards == 1 ? "" : "s");
    return checkup(what + ", peer version " + view.peerVersion(), view.nodes(), view);
  }

  private static Checkup checkup(String title, List<NodeView> nodes, @Nullable Overview view) {
    return new Checkup(
        title,
        SideBySide.ask(nodes, LiveExam::examine),
        view,
        "",
        System.currentTimeMillis() / 1000);
  }

  private static Patient examine(NodeView node) {
    String problem = node.info().problem();
    if (node.isUp()) {
      try (RespClient client = node.port().connect(TIMEOUT_MS)) {
        return examine(node, client);
      } catch (IOException e) {
        problem = String.valueOf(e.getMessage());
      }
    }
    return Patient.unknown(
        node.id(),
        node.port().address().toString(),
        Finding.problem(
            "node",
            node.id() + " cannot be examined: " + problem,
            node.info().refusesUser()
                ? "It is running. Give a valid user and password: in a group each member has its own users."
                : "If it is down, start it. To check its files, run kv doctor FILE on its machine."));
  }

  private static Patient examine(NodeView node, RespClient client) throws IOException {
    RespValue settings =
        client.call(
            Stream.concat(Stream.of("CONFIG", "GET"), SettingChecks.READ.stream())
                .toArray(String[]::new));
    RespValue metrics = client.call("METRICS");
    long askedMs = System.currentTimeMillis();
    RespValue time = client.call("TIME");
    Patient.ClockOffset clock = offset(time, askedMs, System.currentTimeMillis());
    List<Finding> refused = new ArrayList<>();
    for (RespValue answer : List.of(settings, metrics, time)) {
      if (answer instanceof RespValue.Failure(String message)) {
        refused.add(
            Finding.warning(
                "node",
                node.id() + " was only partly examined: " + message.strip(),
                "Upgrade it, or name a --user who may run INFO, CONFIG GET, METRICS and TIME."));
      }
    }
    Map<String, String> fields = new HashMap<>(node.info().fields());
    if (node.info().field("cluster_enabled").equals("1")
        && pairs(settings).containsKey(RoundTrips.DIRECTIVE)) {
      RoundTrips.parse(client.call("CLUSTER", "ROUND-TRIP"))
          .ifPresent(ms -> fields.put(SiteChecks.MEASURED_MS, Integer.toString(ms)));
    }
    if (!node.info().field("trivet_tier_to").isEmpty()
        && node.info().field("trivet_tier_problem").isEmpty()) {
      addHolders(client, fields);
    }
    return new Patient(
        node.id(),
        node.port().address().toString(),
        fields,
        pairs(settings),
        metrics instanceof RespValue.Failure ? Samples.NONE : Samples.parse(metrics.text()),
        clock,
        refused);
  }

  private static void addHolders(RespClient client, Map<String, String> fields) {
    try {
      if (client.call("TIER", "LISTS") instanceof RespValue.Array(List<RespValue> stored)
          && client.call("TIER", "HOLDERS") instanceof RespValue.Array(List<RespValue> own)) {
        fields.put(TierChecks.STORED_HOLDERS, holders(stored));
        fields.put(TierChecks.OWN_HOLDERS, holders(own));
      }
    } catch (IOException _) {
      // A slow store does not make the node count as down.
    }
  }

  private static String holders(List<RespValue> lists) throws IOException {
    List<String> ids = new ArrayList<>();
    for (RespValue list : lists) {
      ids.add(ReferenceList.holderOf(list.text().split(" ", 2)[0]));
    }
    return String.join(" ", ids);
  }

  private static Patient.ClockOffset offset(RespValue time, long askedMs, long answeredMs)
      throws IOException {
    if (!(time instanceof RespValue.Array(List<RespValue> parts)) || parts.size() != 2) {
      return Patient.ClockOffset.UNKNOWN;
    }
    double there =
        Patient.number(parts.getFirst().text())
            + Patient.number(parts.getLast().text()) / US_PER_SECOND;
    return new Patient.ClockOffset(
        there - (askedMs + answeredMs) / 2000.0, (answeredMs - askedMs) / 2000.0);
  }

  private static Map<String, String> pairs(RespValue reply) throws IOException {
    Map<String, String> pairs = new HashMap<>();
    if (reply instanceof RespValue.Array(List<RespValue> items)) {
      for (int i = 0; i + 1 < items.size(); i += 2) {
        pairs.put(items.get(i).text(), items.get(i + 1).text());
      }
    }
    return pairs;
  }
}
