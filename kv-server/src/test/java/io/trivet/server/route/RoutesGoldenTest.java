package io.trivet.server.route;

import static io.trivet.server.route.RouterFixture.COMMANDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.map.ClusterMap;
import io.trivet.server.cluster.Maps;
import io.trivet.server.command.ExampleRequest;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigSetException;
import io.trivet.server.config.Rewrite;
import io.trivet.server.config.Setting;
import io.trivet.server.session.Entrance;
import io.trivet.server.session.Signpost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The route of every command, on every port and at every peer version, is that in a file. Commands
/// with the same routes share a table. `-Drewrite` regenerates the file.
final class RoutesGoldenTest {
  private static final Path GOLDEN = Path.of("src/test/resources/routes.golden");
  private static final String LEGEND =
      """
      # Each row has a command's route alone, and after the bar that of an EXEC which contains it.
      # Four routes are for keys in shard 1 (local), in shard 2, in 1 and 2, and in 2 and 3.
      # A node port is left out if it routes like "node v4". Busy: a request to shard 2 is in flight.
      """;
  private static final String NEWEST = "node v4";
  private static final List<List<String>> KEYS =
      List.of(List.of("bar", "hello"), List.of("c", "c"), List.of("bar", "c"), List.of("c", "foo"));

  /// Requests whose options change their route.
  private static final List<String> VARIANTS =
      List.of(
          "CONFIG GET write-policy",
          "CONFIG SET write-policy primary",
          "COPY K1 K2 DB 1",
          "EVAL x 0",
          "MIGRATE h 1  0 1 KEYS K1 K2",
          "MSET K1 1 K2",
          "MSETEX 2 K1 1 K2 1 NX",
          "SORT K1 BY w*",
          "SORT K1 STORE K2");

  private final Map<String, String> requests = requests();

  /// By command, then by port.
  private final Map<String, Map<String, String>> routes = new TreeMap<>();

  @Test
  void routesAreThoseOfTheGoldenFile() throws IOException, ConfigSetException {
    recordNodePorts();
    recordMemberPorts();
    String now = LEGEND + tables();
    if (Rewrite.isAsked()) {
      Files.writeString(GOLDEN, now);
    }
    assertThat(now).isEqualTo(Files.readString(GOLDEN));
  }

  private static Map<String, String> requests() {
    Map<String, String> all = new TreeMap<>();
    IntStream.range(0, COMMANDS.size())
        .mapToObj(COMMANDS::byId)
        .filter(spec -> !spec.isContainer())
        .forEach(spec -> all.put(spec.name(), ExampleRequest.of(spec)));
    VARIANTS.forEach(line -> all.put("[" + line + "]", line));
    return all;
  }

  private void recordNodePorts() throws ConfigSetException {
    for (int version = 4; version >= 1; version--) {
      record("node v" + version, cluster(3, version, version >= 3)::nodePort);
    }
    record("node v3 upgrading", cluster(3, 3, false)::nodePort);
    record("node one shard", cluster(1, 4, true)::nodePort);
    RouterFixture node = cluster(3, 4, true);
    record("node non-atomic", node::nodePort, "atomic-multi-key-commands", "no", "yes");
    node.inFlight.shard = 2;
    record("node busy", node::nodePort);
    record("node busy strict", node::nodePort, "forward-ordering", "strict", "shard");
  }

  private void recordMemberPorts() {
    for (String role : List.of("primary", "standby")) {
      RouterFixture node = cluster(3, 4, true);
      node.first.become(role);
      record(
          "group " + role, new Signpost(node.first, null, node.clock, node.loop, Entrance.MEMBER));
      record("shard " + role, node.port(1, node.first, Entrance.MEMBER));
      record("peer " + role, node.port(1, node.first, Entrance.PEER));
    }
  }

  private static RouterFixture cluster(int shards, int peerVersion, boolean hasTransactions) {
    RouterFixture node = new RouterFixture(shards);
    if (hasTransactions) {
      Maps.allowCrossShard(node.table);
      node.startCoordinator(1);
    }
    ClusterMap map = Objects.requireNonNull(node.table.facts().map());
    node.table.adopt(map.nextWith(ClusterMap.PEER_VERSION, Integer.toString(peerVersion)));
    return node;
  }

  private void record(
      String port, Supplier<Signpost> clients, String directive, String value, String normal)
      throws ConfigSetException {
    Config shared = clients.get().session().server().config();
    shared.set(List.of(new Setting(directive, value)), ConfigAccess.LOCAL);
    try {
      record(port, clients);
    } finally {
      shared.set(List.of(new Setting(directive, normal)), ConfigAccess.LOCAL);
    }
  }

  private void record(String port, Signpost client) {
    record(
        port,
        () -> {
          client.session().transaction().close();
          return client;
        });
  }

  private void record(String port, Supplier<Signpost> clients) {
    requests.forEach((name, line) ->
        routes
            .computeIfAbsent(name, _ -> new LinkedHashMap<>())
            .put(
                port,
                byKeys(clients, line) + " | " + byKeys(clients, "MULTI; " + line + "; EXEC")));
  }

  private static String byKeys(Supplier<Signpost> clients, String lines) {
    List<String> all = new ArrayList<>();
    for (List<String> keys : lines.contains("K1") ? KEYS : KEYS.subList(0, 1)) {
      String route =
          RouterFixture.route(
              clients.get(), lines.replace("K1", keys.get(0)).replace("K2", keys.get(1)));
      all.add(route.startsWith("redirect") ? "MOVED" : route.replace(", ", " "));
    }
    return Set.copyOf(all).size() == 1 ? all.getFirst() : String.join(", ", all);
  }

  private String tables() {
    Map<String, List<String>> commands = new LinkedHashMap<>();
    routes.forEach(
        (name, rows) -> commands.computeIfAbsent(table(rows), _ -> new ArrayList<>()).add(name));
    StringBuilder text = new StringBuilder();
    commands.forEach((table, names) ->
        text.append('\n')
            .append(String.join(" ", names).replaceAll("(.{1,100})( |$)", "$1\n"))
            .append(table));
    return text.toString();
  }

  private static String table(Map<String, String> rows) {
    Map<String, String> ports = new LinkedHashMap<>();
    rows.forEach((port, row) -> {
      if (port.equals(NEWEST) || !port.startsWith("node") || !row.equals(rows.get(NEWEST))) {
        ports.merge(row, port, (first, next) -> first + ", " + next);
      }
    });
    StringBuilder text = new StringBuilder();
    ports.forEach(
        (row, names) -> text.append("  ").append(names).append(": ").append(row).append('\n'));
    return text.toString();
  }
}
