package io.trivet.cli.cluster;

import io.trivet.cli.resp.ScriptedServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;

/// The node ports of a cluster of n1 to n3 and of an empty n4, with scripted replies of the map's
/// leader.
final class FakeLeader implements AutoCloseable {
  /// A scripted reply with which the node that was asked dies.
  static final String DIES = "";

  static final int EMPTY_NODE = 4;

  private static final String ID = "00112233445566778899aabbccddeeff00112233";

  private final List<ScriptedServer> servers = new ArrayList<>();
  private final Map<String, Deque<String>> scripts = new ConcurrentHashMap<>();
  private final List<String> requests = new CopyOnWriteArrayList<>();
  private final Set<Integer> dead = ConcurrentHashMap.newKeySet();
  private final Set<Integer> foreign = ConcurrentHashMap.newKeySet();
  private final String map;
  private volatile boolean isJoining;
  private volatile boolean isApplied;

  FakeLeader() throws IOException {
    for (int node = 1; node <= EMPTY_NODE; node++) {
      int self = node;
      servers.add(new ScriptedServer(words -> reply(self, words)));
    }
    map =
        """
        trivet-map 2
        cluster %s 7
        keepers n1 n2 n3
        wanted-keepers n1 n2 n3
        copies 2
        last-shard 1
        node n1 %s 127.0.0.1:1 127.0.0.1:1 1 active
        node n2 %s 127.0.0.1:2 127.0.0.1:2 1 active
        node n3 %s 127.0.0.1:3 127.0.0.1:3 1 active
        shard 1 0-16383 active 0 n1:1:copy:copy,n2:1:copy:copy,n3:1:voter:voter n1 1:1:0:0
        setting peer-version 3
        """
            .formatted(ID, address(1), address(2), address(3));
  }

  /// @param node from 1
  String address(int node) {
    return "127.0.0.1:" + servers.get(node - 1).port();
  }

  /// Scripts the replies to a subcommand of CLUSTER; the last one is repeated. An error begins with
  /// a dash, and `|` separates lines.
  FakeLeader on(String subcommand, String... replies) {
    scripts.put(subcommand, new ConcurrentLinkedDeque<>(List.of(replies)));
    return this;
  }

  /// Gives a node's address to a node of another cluster.
  void reassign(int node) {
    foreign.add(node);
  }

  /// Those that plan or change something, each after the name of the node that got it.
  List<String> requests() {
    return requests;
  }

  @Override
  public void close() throws IOException {
    for (ScriptedServer server : servers) {
      server.close();
    }
  }

  private String reply(int node, List<String> words) {
    if (dead.contains(node)) {
      return DIES;
    }
    if (!words.getFirst().equals("CLUSTER")) {
      return bulk("process_id:" + node);
    }
    return switch (words.get(1)) {
      case "SELF" -> bulk("n%d %s *:%d".formatted(node, address(node), node));
      case "MAP" -> map(node);
      case "JOIN" -> join(words);
      default -> scripted(node, words);
    };
  }

  private String map(int node) {
    if (node == EMPTY_NODE && !(isJoining && isApplied)) {
      return "$-1\r\n";
    }
    return bulk(foreign.contains(node) ? map.replace(ID, "f".repeat(ID.length())) : map);
  }

  private String join(List<String> words) {
    boolean isDryRun = words.contains("DRYRUN");
    requests.add("n4 JOIN " + words.get(2) + (isDryRun ? " DRYRUN" : ""));
    isJoining = !isDryRun;
    return bulk("n4 offer");
  }

  private String scripted(int node, List<String> words) {
    String subcommand = words.get(1);
    if (!subcommand.equals("PROGRESS")) {
      requests.add("n" + node + " " + String.join(" ", words.subList(1, words.size())));
    }
    if (subcommand.equals("APPLY")) {
      isApplied = true;
    }
    Deque<String> script = scripts.get(subcommand);
    String reply = script.size() > 1 ? script.removeFirst() : script.getFirst();
    if (reply.equals(DIES)) {
      dead.add(node);
      return DIES;
    }
    return reply.startsWith("-") ? reply + "\r\n" : bulk(reply.replace("|", "\r\n"));
  }

  private static String bulk(String text) {
    return "$%d\r\n%s\r\n".formatted(text.length(), text);
  }
}
