package io.trivet.cli.cluster;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.Polling;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.resp.RespValue;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Carries a [ConversionPlan] out: prepares the nodes, leads the operator through their restarts,
/// and waits until the cluster serves. Every step may be repeated.
///
/// Threads: one.
final class ConversionRun {
  private static final String CONTINUE = " Run the same command again to continue.";
  private static final int REPLY_MS = 2_000;

  private final ConversionPlan plan;
  private final PrintWriter out;
  private final int timeoutSeconds;

  /// The run of each source that was last seen, to notice a restart that did not convert it.
  private final Map<NodeId, String> runs = new HashMap<>();

  /// What was last wrong with each source.
  private final Map<NodeId, String> problems = new HashMap<>();

  /// @param timeoutSeconds for each step
  ConversionRun(ConversionPlan plan, PrintWriter out, int timeoutSeconds) {
    this.plan = plan;
    this.out = out;
    this.timeoutSeconds = timeoutSeconds;
    sources().forEach(source -> runs.put(source.id(), source.field("run-id")));
  }

  /// Returns when every node sees all slots served, and all copies are in sync.
  ///
  /// @throws IOException if a step fails or times out; the message says how to go on
  void run() throws IOException {
    prepare();
    List<ConversionNode> left = new ArrayList<>(plan.restarts());
    while (!left.isEmpty()) {
      ConversionNode next = next(left);
      say(instructions(next));
      ConversionNode converted = awaitConversion(left, next);
      say(
          converted.equals(next)
              ? converted + " is converted."
              : "%s is converted, out of turn. Nothing is lost; restart no node until told to."
                  .formatted(converted));
      left.remove(converted);
    }
    await("the cluster to serve", this::unserved);
    await("the copies to be in sync; the cluster serves meanwhile", this::unreplicated);
  }

  /// The sources come first: only their markers show that the map is this conversion's.
  private void prepare() throws IOException {
    try {
      for (ConversionNode source : sources()) {
        if (source.map() == null && !source.isClusterNode()) {
          source.prepare(plan.map());
        }
      }
      for (ConversionNode added : plan.survey().added()) {
        if (added.map() == null) {
          var _ = Founder.ask(added.port()).adopt(plan.map());
        }
      }
    } catch (IOException e) {
      throw new IOException(e.getMessage() + "\nThe data is not affected." + CONTINUE, e);
    }
  }

  private ConversionNode next(List<ConversionNode> left) throws IOException {
    if (!plan.isOfGroup()) {
      await("the new nodes; do not restart yet", this::unconnected);
      return left.getFirst();
    }
    await("the group; restart no node yet", () -> GroupReadiness.of(sources()).obstacle());
    return GroupReadiness.of(sources()).inOrder(left).getFirst();
  }

  /// A single node serves again only with the new ones, which first use their peer ports,
  /// certificates and passwords when they have the map.
  private String unconnected() {
    for (ConversionNode added : plan.survey().added()) {
      try {
        RespValue links =
            ConversionChecks.asUserOf(sources().getFirst(), added)
                .call(REPLY_MS, "CLUSTER", "LINKS");
        if (!(links instanceof RespValue.Array(List<RespValue> all)) || all.isEmpty()) {
          return added + " is connected to no other node";
        }
      } catch (IOException e) {
        return String.valueOf(e.getMessage());
      }
    }
    return "";
  }

  private String instructions(ConversionNode node) {
    if (node.isClusterNode()) {
      return ConversionSurvey.emptySource(node) + ".";
    }
    List<String> directives = plan.directives(node);
    String flags =
        directives.stream()
            .map(directive -> "--" + directive.replaceFirst(" ", "="))
            .collect(Collectors.joining(" "));
    List<String> lines = new ArrayList<>(List.of("", "Restart " + node + " now."));
    lines.add(
        plan.isOfGroup()
            ? "  1. In its configuration, remove the group-member lines, keep dir, and set:"
            : "  1. In its configuration, keep dir, and set:");
    directives.forEach(directive -> lines.add("       " + directive));
    lines.add("  2. Stop it cleanly, and start it again:");
    lines.add("       plain:    send SIGTERM, wait for its exit, run kv server FILE");
    lines.add("       systemd:  edit /etc/trivet/kv.conf, then sudo systemctl restart trivet");
    lines.add("       Compose:  add " + flags + " to its command,");
    lines.add("                 publish its shard ports, then docker compose up -d SERVICE");
    lines.add("Waiting for " + node.id() + " ...");
    return String.join("\n", lines);
  }

  /// The first of the sources that is seen to be converted, which need not be the expected one.
  private ConversionNode awaitConversion(List<ConversionNode> left, ConversionNode expected)
      throws IOException {
    List<ConversionNode> converted =
        Polling.await(() -> converted(left), found -> !found.isEmpty(), timeoutMs());
    if (converted.isEmpty()) {
      throw new IOException(
          "%s is not converted after %d s: %s. The conversion stays prepared."
                  .formatted(expected.id(), timeoutSeconds, problems.get(expected.id()))
              + CONTINUE);
    }
    return converted.contains(expected) ? expected : converted.getFirst();
  }

  private List<ConversionNode> converted(List<ConversionNode> left) throws IOException {
    List<ConversionNode> converted = new ArrayList<>();
    for (ConversionNode source : left) {
      ConversionNode now = askAgain(source);
      if (now != null && isConverted(now)) {
        converted.add(source);
      }
    }
    return converted;
  }

  /// Null while the node is down. Repeating a refused login would make it delay all logins.
  private @Nullable ConversionNode askAgain(ConversionNode source) throws IOException {
    try {
      return ConversionNode.ask(source.port(), source.id());
    } catch (IOException e) {
      String problem = String.valueOf(e.getMessage());
      if (new NodeInfo(Map.of(), problem).refusesUser()) {
        throw new IOException(problem + "\nThe conversion stays prepared." + CONTINUE, e);
      }
      problems.put(source.id(), problem + "; see its log");
      return null;
    }
  }

  private boolean isConverted(ConversionNode now) throws IOException {
    ClusterMap map = now.map();
    boolean isOurs = map != null && map.clusterId().equals(plan.map().clusterId());
    if (!now.isClusterNode() && !isOurs) {
      throw new IOException(
          now + " is no longer prepared: the conversion was cancelled, or it has another dir");
    }
    boolean isRestarted = !now.field("run-id").equals(runs.put(now.id(), now.field("run-id")));
    String problem =
        now.isClusterNode()
            ? ConversionSurvey.emptySource(now)
            : now + " runs without cluster-enabled yes, as before";
    boolean isConverted = now.isClusterNode() && isOurs;
    problems.put(now.id(), problem);
    if (isRestarted && !isConverted) {
      say(problem + ". Nothing is lost. Correct its configuration, and restart it again.");
    }
    return isConverted;
  }

  private String unserved() {
    List<ConversionNode> all = plan.survey().all();
    List<Boolean> serves = SideBySide.ask(all, this::seesAllServed);
    return serves.contains(false)
        ? "%s does not see all slots served yet".formatted(all.get(serves.indexOf(false)))
        : "";
  }

  private boolean seesAllServed(ConversionNode node) {
    ClientPort port = ConversionChecks.asUserOf(sources().getFirst(), node);
    try {
      return Founder.ask(port).servesAll();
    } catch (IOException _) {
      return false;
    }
  }

  private String unreplicated() {
    String inSync = NodeInfo.ask(sources().getFirst().port()).field("in_sync");
    int count = inSync.isEmpty() ? 0 : inSync.split(",", -1).length;
    int copies = plan.map().copies();
    return count >= copies ? "" : "%d of %d copies are in sync".formatted(count, copies);
  }

  /// Waits until there is no obstacle.
  private void await(String what, Polling.Question<String> obstacle) throws IOException {
    String last =
        Polling.await(
            obstacle,
            String::isEmpty,
            timeoutMs(),
            first -> say("Waiting for %s (%s) ...".formatted(what, first)));
    if (!last.isEmpty()) {
      throw new IOException(
          ("after %d s: %s. Check the nodes' logs, that they reach each other's peer ports, and"
                      + " that each runs with its original dir.")
                  .formatted(timeoutSeconds, last)
              + CONTINUE);
    }
  }

  private List<ConversionNode> sources() {
    return plan.survey().sources();
  }

  private long timeoutMs() {
    return TimeUnit.SECONDS.toMillis(timeoutSeconds);
  }

  private void say(String text) {
    out.println(text);
    out.flush();
  }
}
