package io.trivet.cli.tier;

import io.trivet.cli.backup.Origin;
import io.trivet.cli.bench.process.InfoFields;
import io.trivet.cli.cluster.Lookout;
import io.trivet.cli.group.NodeView;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.node.AddressOptions;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.node.TimeoutOption;
import io.trivet.cli.resp.RespValue;
import io.trivet.server.BackupPlace;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The options that name a deployment, and the requests to its nodes.
final class TierNodes {
  private static final int TIMEOUT_MS = 30_000;
  private static final String PREFIX = "trivet_tier_";

  @Parameters(
      arity = "0..1",
      paramLabel = "HOST:PORT",
      description = "Address or URL of any node (default: 127.0.0.1:6379).")
  private @Nullable String address;

  @Mixin private AddressOptions server = new AddressOptions();
  @Mixin private TimeoutOption timeout = new TimeoutOption();
  @Mixin private LoginOptions login = new LoginOptions(timeout);

  /// A node with `tier-to`.
  ///
  /// @param fields those of INFO, without their common prefix
  record Node(ClientPort port, Map<String, String> fields) {
    String text(String field) {
      return fields.getOrDefault(field, "");
    }

    long number(String field) {
      return Long.parseLong(fields.getOrDefault(field, "0"));
    }

    List<String> ask(String... request) throws IOException {
      return ask(TIMEOUT_MS, request);
    }

    List<String> ask(int timeoutMs, String... request) throws IOException {
      return Words.strings(call(port, timeoutMs, request)).stream().map(Bytes::toString).toList();
    }

    /// With the credentials of this process.
    ObjectStore store() throws IOException {
      return BackupPlace.tierStore(text("to"));
    }
  }

  /// @param tiered at least one
  /// @param unknown a line for each node that may have holders but cannot tell
  record Found(List<Node> tiered, List<String> unknown) {
    /// The reference lists that their checkpoints may have published.
    Set<String> ownLists() throws IOException {
      Set<String> ids = new HashSet<>();
      for (Node node : tiered) {
        ids.addAll(node.ask("TIER", "HOLDERS"));
      }
      return ids;
    }
  }

  Found find(Consumer<String> lines) throws IOException {
    List<Node> tiered = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (ClientPort port : ports(server.port(address, login), lines)) {
      try {
        Map<String, String> fields = new TreeMap<>();
        InfoFields.parse(call(port, "INFO", "persistence").text())
            .fields()
            .forEach((name, value) -> {
              if (name.startsWith(PREFIX)) {
                fields.put(name.substring(PREFIX.length()), value);
              }
            });
        var _ =
            fields.isEmpty()
                ? unknown.add(port.address() + " has no tier-to")
                : tiered.add(new Node(port, fields));
      } catch (IOException e) {
        unknown.add(String.valueOf(e.getMessage()));
      }
    }
    if (tiered.isEmpty()) {
      throw new IOException(String.join("; ", unknown));
    }
    return new Found(tiered, unknown);
  }

  /// Those of a cluster also while a shard is down.
  private static List<ClientPort> ports(ClientPort named, Consumer<String> lines)
      throws IOException {
    return NodeInfo.ask(named).field("cluster_enabled").equals("1")
        ? Lookout.through(named).overview().nodes().stream().map(NodeView::port).toList()
        : Origin.at(named, lines).nodes();
  }

  static RespValue call(ClientPort port, String... request) throws IOException {
    return call(port, TIMEOUT_MS, request);
  }

  private static RespValue call(ClientPort port, int timeoutMs, String... request)
      throws IOException {
    RespValue reply = port.call(timeoutMs, request);
    if (reply instanceof RespValue.Failure(String error)) {
      throw new IOException(port.address() + " answers: " + error);
    }
    return reply;
  }
}
