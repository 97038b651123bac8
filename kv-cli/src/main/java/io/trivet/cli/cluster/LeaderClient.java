package io.trivet.cli.cluster;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Polling;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.raft.map.ClusterMap;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// Sends requests to the leader of the cluster map, through any node that can reach it.
///
/// It starts with the node that the operator named, and learns the others from each newer map, so
/// it outlives that node. A port gets a request only after it has shown this cluster's map: the
/// address of a dead node may belong to another cluster by now.
///
/// Threads: one.
final class LeaderClient {
  /// The server gives up on the leader before this.
  private static final int TIMEOUT_MS = 15_000;

  /// What one attempt at each node came to.
  private sealed interface Attempt {}

  private record Answered(String text) implements Attempt {}

  /// @param isSilent whether no node of the cluster answered at all
  private record Failed(String problem, boolean isSilent) implements Attempt {}

  /// No node of the cluster answers.
  static final class SilenceException extends IOException {
    private static final long serialVersionUID = 1;

    SilenceException(String message) {
      super(message);
    }
  }

  private final Lookout lookout;

  /// The one that answered last comes first.
  private final List<ClientPort> ports;

  private ClusterMap map;

  /// @throws IOException if the named node does not answer, or is in no cluster
  LeaderClient(Lookout lookout) throws IOException {
    this.lookout = lookout;
    this.map = lookout.map();
    this.ports = new ArrayList<>(lookout.ports());
  }

  /// The newest map that it has seen.
  ClusterMap map() {
    return map;
  }

  /// The node that answered last.
  ClientPort port() {
    return ports.getFirst();
  }

  /// Asks for the plan of a request, which changes nothing.
  ///
  /// @throws IOException if the request is refused, or the leader is not reached in time
  ChangePlan plan(List<String> request, long timeoutMs) throws IOException {
    return switch (repeat(words("PLAN", request), timeoutMs)) {
      case Answered(String text) -> ChangePlan.parse(text);
      case Failed(String problem, _) ->
          throw new IOException(
              "the leader of the cluster map cannot be reached: %s\nNothing has been changed. See kv cluster status %s"
                  .formatted(problem, port().address()));
    };
  }

  /// Commits a request, at most once however often it has to be sent.
  ///
  /// @throws IOException if the request is refused, or its outcome is still unknown after the time
  ChangePlan apply(List<String> request, ChangePlan plan, long timeoutMs) throws IOException {
    List<String> once = new ArrayList<>(request);
    once.addAll(List.of("AFTER", Long.toString(plan.after())));
    return switch (repeat(words("APPLY", once), timeoutMs)) {
      case Answered(String text) -> ChangePlan.parse(text);
      case Failed(String problem, _) ->
          throw new IOException(
              "it is unknown whether the cluster accepted the request: %s\nSee kv cluster status %s before you repeat the command"
                  .formatted(problem, port().address()));
    };
  }

  /// What the leader reports now, or else what the newest map tells.
  ///
  /// @throws SilenceException if no node answers
  Activity activity() throws IOException {
    return switch (attempt(words("PROGRESS", List.of()))) {
      case Answered(String text) -> Activity.parse(text, map);
      case Failed(String problem, boolean isSilent) when isSilent ->
          throw new SilenceException(problem);
      case Failed(String problem, _) -> Activity.of(map, problem);
    };
  }

  /// Whether the leader has a report of a node, and so can plan with it.
  ///
  /// @param mapVersion of a map that lists the node
  boolean hasReportOf(String node, long mapVersion) throws IOException {
    if (!(attempt(words("PROGRESS", List.of())) instanceof Answered(String text))) {
      return false;
    }
    ReplyFields fields = ReplyFields.ofLines(text);
    return fields.number("map_version") >= mapVersion && !fields.list("unreported").contains(node);
  }

  private static String[] words(String subcommand, List<String> arguments) {
    return Stream.concat(Stream.of("CLUSTER", subcommand), arguments.stream())
        .toArray(String[]::new);
  }

  private Attempt repeat(String[] words, long timeoutMs) throws IOException {
    return Polling.await(() -> attempt(words), Answered.class::isInstance, timeoutMs);
  }

  /// @throws IOException if the answer is a refusal, which another node would repeat
  private Attempt attempt(String[] words) throws IOException {
    Failed failed = new Failed("", true);
    for (ClientPort port : List.copyOf(ports)) {
      RespValue reply;
      try {
        reply = call(port, words);
      } catch (IOException e) {
        failed = failed.isSilent() ? new Failed(String.valueOf(e.getMessage()), true) : failed;
        continue;
      }
      Collections.swap(ports, 0, ports.indexOf(port));
      if (!(reply instanceof RespValue.Failure failure)) {
        return new Answered(reply.text());
      }
      if (!failure.code().equals("TRYAGAIN") && !failure.code().equals("INDOUBT")) {
        throw refusal(port, failure);
      }
      failed = new Failed(failure.message(), false);
    }
    return failed;
  }

  private RespValue call(ClientPort port, String[] words) throws IOException {
    ClusterMap shown = Founder.map(port);
    if (shown == null || !shown.clusterId().equals(map.clusterId())) {
      throw new IOException(port.address() + " is not a node of this cluster");
    }
    if (shown.version() > map.version()) {
      map = shown;
      lookout.nodes(shown).stream().filter(node -> !ports.contains(node)).forEach(ports::add);
    }
    try (RespClient client = port.connect(TIMEOUT_MS)) {
      return client.call(words);
    }
  }

  /// An error reply, in words for the operator.
  static IOException refusal(ClientPort port, RespValue.Failure failure) {
    String message = failure.message();
    if (message.startsWith("ERR unknown subcommand")) {
      return new IOException(
          port.address() + " runs a release that cannot change a cluster. Upgrade all nodes");
    }
    return new IOException(
        failure.code().equals("NOPERM")
            ? port.address() + ": " + message + "; name another with --user"
            : message.replaceFirst("^ERR ", ""));
  }
}
