package io.trivet.cli.cluster;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.JsonObject;
import io.trivet.cli.node.JsonOption;
import io.trivet.cli.node.Polling;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.raft.map.MapNode;
import io.trivet.storage.disk.FileFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ExitCode;

/// `kv cluster create --from`: a single node or a standalone group becomes a cluster, with its data
/// (ADR 0073).
///
/// @param from the node with the data, or any member of its group
/// @param others the nodes that begin empty
record Conversion(ClientPort from, List<ClientPort> others, boolean isDryRun, JsonOption json) {
  /// How long a step may take unless the operator says otherwise: a person restarts the nodes.
  static final int TIMEOUT_SECONDS = 3_600;

  private static final String UNCHANGED = "Nothing has been changed.";

  /// Plans the conversion or finds it begun, and carries it out.
  ///
  /// @param copies null for the default
  /// @param agreement asks the operator
  /// @return the exit code
  int create(
      @Nullable Integer copies,
      List<String> zones,
      Polling.Question<Boolean> agreement,
      int timeoutSeconds)
      throws IOException {
    PrintWriter out = json.text();
    ConversionPlan plan =
        checked(() -> ConversionPlan.of(ConversionSurvey.of(from, others), copies, zones));
    out.println(plan.text());
    JsonObject result = plan.json();
    if (isDryRun || !(plan.isBegun() || agreement.ask())) {
      out.println(UNCHANGED);
      json.print(result.with("result", isDryRun ? "planned" : "declined"));
      return isDryRun ? ExitCode.OK : ExitCode.SOFTWARE;
    }
    if (plan.isBegun()) {
      out.println("This conversion was begun before, and continues.");
    }
    new ConversionRun(plan, out, timeoutSeconds).run();
    out.println("Cluster " + plan.map().clusterId() + " serves all slots, with the data.");
    out.println(
        "Take a new backup now with kv backup: earlier backups and the WAL archive end at the"
            + " conversion.");
    out.println("To use all nodes, run kv cluster reshard, then kv cluster rebalance.");
    json.print(result.with("restarts", List.of()).with("result", "done"));
    return ExitCode.OK;
  }

  /// Takes a preparation back, unless a node is converted already.
  ///
  /// @return the exit code
  int cancel() throws IOException {
    PrintWriter out = json.text();
    List<ConversionNode> sources = checked(this::unconvertedSources);
    ClusterMap map =
        sources.stream().map(ConversionNode::map).filter(Objects::nonNull).findFirst().orElse(null);
    List<String> left = new ArrayList<>();
    if (map == null) {
      out.println("No conversion is prepared. " + UNCHANGED);
    } else if (isDryRun) {
      out.println("The conversion can be cancelled. " + UNCHANGED);
    } else {
      for (ConversionNode source : sources) {
        source.cancel();
      }
      out.println("The conversion is cancelled. Keep the configuration without cluster-enabled.");
      for (MapNode node : added(map)) {
        try {
          String outcome =
              release(node, map, sources.getFirst())
                  ? " is stopping, and is empty when it starts again."
                  : " does not have the map of this conversion, and stays as it is.";
          out.println(node.id() + outcome);
        } catch (IOException e) {
          left.add(node.id().text());
          out.printf(
              "%s was not reset: %s. Unless it has been reused since, stop it and empty its dir.%n",
              node.id(), e.getMessage());
        }
      }
    }
    String result = map == null ? "unchanged" : isDryRun ? "planned" : "cancelled";
    json.print(new JsonObject().with("result", result).with("nodes_to_empty", left));
    return ExitCode.OK;
  }

  private List<ConversionNode> unconvertedSources() throws IOException {
    List<ConversionNode> sources = ConversionSurvey.of(from, List.of()).sources();
    for (ConversionNode source : sources) {
      if (source.isClusterNode()) {
        throw new IOException(
            "%s is converted already, which cannot be undone. Finish the conversion: run the command without --cancel"
                .formatted(source));
      }
    }
    return sources;
  }

  private static List<MapNode> added(ClusterMap map) {
    List<NodeId> sources = ConvertedFrom.sources(map);
    return map.nodes().stream().filter(node -> !sources.contains(node.id())).toList();
  }

  /// Stops a new node, and has it forget the map. It has the users of the node with the data.
  ///
  /// @return false if the node at its address does not have that map, and may have other data
  private boolean release(MapNode node, ClusterMap map, ConversionNode source) throws IOException {
    ClientPort port =
        new ClientPort(
            new ServerAddress(node.client().host(), node.client().port()),
            from.login().withTlsDistance(source.field("tls-distance")));
    ConversionNode added = ConversionNode.ask(port, node.id());
    ClusterMap own = added.map();
    if (own == null || !own.clusterId().equals(map.clusterId())) {
      return false;
    }
    added.cancel();
    added.stop();
    return true;
  }

  private static <T> T checked(Polling.Question<T> question) throws IOException {
    try {
      return question.ask();
    } catch (IOException | IllegalArgumentException e) {
      throw new IOException(FileFailure.text(e) + "\n" + UNCHANGED, e);
    }
  }
}
