package io.trivet.cli.node;

import io.trivet.cli.bench.process.InfoFields;
import io.trivet.cli.resp.RespClient;
import io.trivet.raft.peer.RoundTrip;
import java.io.IOException;
import java.util.Map;
import java.util.stream.Stream;

/// What is said in INFO on a port of a node.
///
/// @param fields none if it does not answer
/// @param problem why it does not answer, or what else is wrong with it; empty if nothing
public record NodeInfo(Map<String, String> fields, String problem) {
  /// The field that tells how far `tls-port` is above the port that the map has of a node.
  public static final String TLS_DISTANCE = "cluster_tls_port_distance";

  /// A node port's INFO waits for the other nodes, which may be distant or down.
  private static final int TIMEOUT_MS =
      1_000 + RoundTrip.allowanceMs(RoundTrip.MAX_MS) + RoundTrip.MAX_MS;

  public NodeInfo {
    fields = Map.copyOf(fields);
  }

  /// Whether it answers.
  public boolean isAnswer() {
    return !fields.isEmpty();
  }

  /// Whether it runs, and tells this user nothing: what it does is unknown then.
  public boolean refusesUser() {
    return !isAnswer()
        && (problem.contains(Login.MISSING) || problem.contains(PasswordRefusedException.WORDS));
  }

  /// What stands in a table for a node that tells nothing.
  public String absence() {
    return refusesUser() ? "refuses-user" : "down";
  }

  /// A field; empty if it is not there.
  public String field(String name) {
    return fields.getOrDefault(name, "");
  }

  /// What keeps the node from using its object store; empty if nothing does.
  public String tierWarning() {
    if (!field("trivet_tier_problem").isEmpty()) {
      return "tiering has a problem, for which moves, splits and resyncs may wait: "
          + field("trivet_tier_problem");
    }
    return Stream.of("trivet_tier_deferred_keys", "trivet_tier_missing_packs")
            .map(this::field)
            .allMatch(count -> count.isEmpty() || count.equals("0"))
        ? ""
        : "some remote values are unreadable. See kv tier status";
  }

  /// Asks; waits for a few seconds at most, unless the login has its own timeout.
  public static NodeInfo ask(ClientPort port) {
    try (RespClient client = port.connect(TIMEOUT_MS)) {
      Map<String, String> fields;
      try {
        fields = InfoFields.ask(client).fields();
      } catch (IOException e) {
        throw port.silent(e);
      }
      return new NodeInfo(fields, fields.isEmpty() ? Login.MISSING : "");
    } catch (IOException e) {
      return new NodeInfo(Map.of(), String.valueOf(e.getMessage()));
    }
  }
}
