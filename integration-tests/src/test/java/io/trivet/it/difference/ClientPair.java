package io.trivet.it.difference;

import io.trivet.it.difference.Documentation.Syntax;
import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares the commands about a server's clients and its command log. Each server gets the same
/// connections, and requests name their IDs and addresses through placeholders such as `<id 1>`.
final class ClientPair {
  static final List<String> COMMANDS =
      List.of(
          "client|list",
          "client|kill",
          "client|setname",
          "client|setinfo",
          "client|no-evict",
          "client|no-touch",
          "client|capa",
          "client|import-source",
          "commandlog|get",
          "commandlog|len",
          "commandlog|reset");

  /// What makes each connection different. The first one sends the compared requests.
  private static final List<List<String>> CLIENTS =
      List.of(
          List.of("CLIENT SETNAME caller"),
          List.of("CLIENT SETNAME a", "SELECT 1", "CLIENT SETINFO LIB-NAME a", "MULTI"),
          List.of("CLIENT SETNAME b", "AUTH a password", "CLIENT SETINFO LIB-VER b"),
          List.of("CLIENT SETINFO LIB-NAME b", "CLIENT NO-TOUCH ON", "SUBSCRIBE a"));

  private static final List<String> SETUP =
      List.of(
          "ACL SETUSER a on >password +@all",
          "CONFIG SET slowlog-log-slower-than -1",
          "CONFIG SET commandlog-request-larger-than 3000 commandlog-reply-larger-than 6000",
          "COMMANDLOG RESET SLOW",
          "COMMANDLOG RESET LARGE-REQUEST",
          "COMMANDLOG RESET LARGE-REPLY",
          "ECHO " + "q".repeat(4000),
          "ECHO " + "r".repeat(8000));

  private static final String SHARED_FIELDS = "(name|db|user|flags|resp|lib-name|lib-ver)=.*";
  private static final int REQUESTS_BEFORE_KILLS = 15;

  private final Reference reference;
  private final int redisPort;
  private final int ourPort;
  private final Map<String, String> differences = new TreeMap<>();

  ClientPair(Reference reference, int redisPort, int ourPort) {
    this.reference = reference;
    this.redisPort = redisPort;
    this.ourPort = ourPort;
  }

  /// Sends requests on new connections, ending with CLIENT KILL until that has closed a client.
  /// Then compares who is left.
  void run(List<Syntax> commands, long seed, String protocol, Coverage coverage)
      throws IOException {
    Random random = new Random(seed * seed);
    Vocabulary vocabulary = new Vocabulary(random);
    vocabulary.isTame(random.nextInt(4) > 0);
    RequestWriter writer = new RequestWriter(random, vocabulary, reference);
    Map<Boolean, List<Syntax>> byKill =
        commands.stream()
            .flatMap(each -> Collections.nCopies(1 + each.options().size() / 2, each).stream())
            .collect(Collectors.partitioningBy(each -> each.name().equals("client|kill")));
    try (Side redis = new Side(redisPort, protocol);
        Side ours = new Side(ourPort, protocol)) {
      for (int i = 0; i < 2 * REQUESTS_BEFORE_KILLS; i++) {
        List<Syntax> from = byKill.get(i >= REQUESTS_BEFORE_KILLS);
        Exchange exchange =
            exchange(writer.request(from.get(random.nextInt(from.size()))), redis, ours);
        if (!isSame(exchange, coverage)) {
          return;
        }
        if (exchange.word(1).equals("KILL") && exchange.ours().text().matches("OK|[1-9]")) {
          break;
        }
      }
      isSame(exchange(List.of("CLIENT", "LIST"), redis, ours), new Coverage());
    }
  }

  /// One for each kind.
  List<String> differences() {
    return List.copyOf(differences.values());
  }

  private Exchange exchange(List<String> request, Side redis, Side ours) throws IOException {
    return new Exchange(reference, request, redis.call(request), ours.call(request), List.of());
  }

  private boolean isSame(Exchange exchange, Coverage coverage) {
    if (exchange.redis().equals(exchange.ours())) {
      coverage.count(exchange);
      return true;
    }
    Reviewed reviewed = Reviewed.ofClients(exchange);
    if (reviewed == null) {
      Difference difference = Difference.of(exchange);
      differences.putIfAbsent(difference.kind(), difference.text());
    } else {
      coverage.count(reviewed, exchange);
    }
    return reviewed != null && !reviewed.parts();
  }

  /// The connections to one server.
  private final class Side implements AutoCloseable {
    private final List<Wire> wires = new ArrayList<>();
    private final Map<String, String> placeholders = new TreeMap<>();

    Side(int port, String protocol) throws IOException {
      Wire caller = connect(port);
      caller.call("CLIENT", "KILL", "SKIPME", "YES"); // the last round's may still be closing
      caller.call("HELLO", protocol);
      for (String line : SETUP) {
        caller.call(line.split(" ", -1));
      }
      for (int i = 0; i < CLIENTS.size(); i++) {
        Wire wire = i == 0 ? caller : connect(port);
        if (i == 2 && reference == Reference.VALKEY) {
          wire.call("CLIENT", "CAPA", "redirect");
        }
        for (String line : CLIENTS.get(i)) {
          wire.call(line.split(" ", -1));
        }
      }
    }

    private Wire connect(int port) throws IOException {
      Wire wire = Wire.connect(port);
      for (String field : wire.call("CLIENT", "INFO").text().replace("txt:", "").split(" ", -1)) {
        String[] parts = field.split("=", 2);
        if (parts[0].matches("id|addr|laddr")) {
          placeholders.put("<%s %d>".formatted(parts[0], wires.size()), parts[1]);
        }
      }
      wires.add(wire);
      return wire;
    }

    /// The reply without what is true of one server only.
    WireReply call(List<String> request) throws IOException {
      Wire caller = wires.getFirst();
      WireReply reply;
      try {
        caller.send(request.stream().map(word -> placeholders.getOrDefault(word, word)).toList());
        reply = caller.read();
      } catch (EOFException | SocketException killed) {
        return new WireReply.Leaf('-', "the caller is closed");
      }
      if (reply.text().matches("(?s)(txt:)?id=.*")) {
        return new WireReply.Leaf(reply.type(), clients(reply.text().replace("txt:", "")));
      }
      return reply instanceof WireReply.Aggregate log ? logged(log) : reply;
    }

    private String clients(String list) {
      return list.lines()
          .map(line -> Stream.of(line.split(" ")).filter(field -> field.matches(SHARED_FIELDS)))
          .map(fields -> fields.sorted().toList().toString())
          .sorted()
          .toList()
          .toString();
    }

    /// The size, the arguments and the client's name of each entry.
    private WireReply logged(WireReply.Aggregate log) {
      List<WireReply> kept = new ArrayList<>();
      for (WireReply entry : log.elements()) {
        kept.addAll(entry.children().subList(2, 4));
        kept.add(entry.children().getLast());
      }
      return new WireReply.Aggregate(log.type(), kept);
    }

    @Override
    public void close() throws IOException {
      for (Wire wire : wires) {
        wire.close();
      }
    }
  }
}
