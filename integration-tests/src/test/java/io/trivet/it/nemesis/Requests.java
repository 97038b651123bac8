package io.trivet.it.nemesis;

import io.trivet.it.history.Call;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The calls of a history as requests to a server, and its replies as the history writes them.
///
/// A transaction is sent word by word: were MULTI refused while the rest is on its way, that would
/// be done without it.
final class Requests {
  private static final int DATABASES = 15;

  /// With this a node of a cluster says that a connection behind it broke.
  private static final String IN_DOUBT = "INDOUBT ";

  private Requests() {}

  /// Sends one call and reads its reply.
  ///
  /// @throws Refused if nothing happened and nothing will
  /// @throws IOException if it may have happened
  static String perform(Wire wire, Call call) throws IOException, Refused {
    String key = call.key();
    return switch (call.verb()) {
      case APPEND -> text(wire, "RPUSH", key, call.value());
      case READ -> list(ask(wire, "LRANGE", key, "0", "-1"));
      case APPEND_BOTH -> {
        List<WireReply> both = onBoth(wire, key, "RPUSH", call.value());
        yield both.get(0).text() + "|" + both.get(1).text();
      }
      case READ_BOTH -> {
        List<WireReply> both = onBoth(wire, key, "LRANGE", "0", "-1");
        yield list(both.get(0)) + "|" + list(both.get(1));
      }
      case SWAP -> inDatabase(wire, key, "SET", key, call.value(), "GET");
      case GET ->
          isField(key) ? text(wire, "HGET", key, "mortal") : inDatabase(wire, key, "GET", key);
      case INCR -> text(wire, "INCR", key);
      case DEL -> text(wire, "DEL", key);
      case FLUSH -> inDatabase(wire, key, "FLUSHDB");
      case MORTAL -> mortal(wire, key, call.value().split(":"));
      case ENQUEUE -> text(wire, "XADD", key, "*", "element", call.value());
      case TAKE -> QueueRequests.take(wire, key);
      case SETTLE -> text(wire, "XACK", key, QueueRequests.GROUP, call.value());
      case READ_QUEUE -> QueueRequests.read(wire, key);
      case LOAD -> AccountRequests.load(wire);
      case TRANSFER -> AccountRequests.byScript(wire, call);
      case TRANSFER_BY_FUNCTION -> AccountRequests.byFunction(wire, call);
      case READ_ACCOUNTS -> AccountRequests.read(wire, key);
      case OBSERVE, OBSERVE_AGAIN -> text(wire, ("PFADD," + key + "," + call.value()).split(","));
      case TXN_EXEC,
          TXN_SCRIPT,
          TXN_UNDECLARED,
          TXN_COMMAND,
          MSET,
          MGET,
          DEL_ALL,
          GET_MEMBER,
          PAY_WATCHED,
          PAY_SCRIPT ->
          new GroupRequests(wire, call).perform();
    };
  }

  private static boolean isField(String key) {
    return key.startsWith("field:");
  }

  /// Every other hash has a field that stays; the others go with their only one.
  private static String mortal(Wire wire, String key, String[] textAndMs)
      throws IOException, Refused {
    if (!isField(key)) {
      return text(wire, "SET", key, textAndMs[0], "PX", textAndMs[1]);
    }
    transaction(
        wire,
        List.of(
            List.of(
                "HSET",
                key,
                key.hashCode() % 2 == 0 ? "lasting" : "mortal",
                "-",
                "mortal",
                textAndMs[0]),
            List.of("HPEXPIRE", key, textAndMs[1], "FIELDS", "1", "mortal")));
    return "OK";
  }

  /// Keys named `flush:N` stand alone in the database N modulo 15, plus 1.
  private static String inDatabase(Wire wire, String key, String... words)
      throws IOException, Refused {
    if (!key.startsWith("flush:")) {
      return text(wire, words);
    }
    long number = Long.parseLong(key.substring(key.indexOf(':') + 1));
    ask(wire, "SELECT", Long.toString(1 + number % DATABASES));
    String reply = text(wire, words);
    ask(wire, "SELECT", "0");
    return reply;
  }

  private static List<WireReply> onBoth(Wire wire, String key, String verb, String... more)
      throws IOException, Refused {
    List<List<String>> requests = new ArrayList<>();
    for (String half : List.of("a", "b")) {
      List<String> words = new ArrayList<>(List.of(verb, "{" + key + "}" + half));
      words.addAll(List.of(more));
      requests.add(words);
    }
    return transaction(wire, requests);
  }

  /// The replies of requests in MULTI/EXEC, none of which is an error.
  static List<WireReply> transaction(Wire wire, List<List<String>> requests)
      throws IOException, Refused {
    WireReply reply = watchedTransaction(wire, requests);
    if (reply.isNil()) {
      throw new StrangeReplyException("EXEC answered nil without WATCH");
    }
    return reply.children();
  }

  /// The reply of EXEC: nil, or the replies of the requests, none of which is an error.
  static WireReply watchedTransaction(Wire wire, List<List<String>> requests)
      throws IOException, Refused {
    ask(wire, "MULTI");
    for (List<String> request : requests) {
      ask(wire, request.toArray(String[]::new));
    }
    WireReply reply = ask(wire, "EXEC");
    List<WireReply> replies = reply.children();
    if (!reply.isNil()
        && (replies.size() != requests.size() || replies.stream().anyMatch(WireReply::isError))) {
      throw new StrangeReplyException("EXEC answered " + replies);
    }
    return reply;
  }

  /// Sends one request and reads its reply, which is no error.
  static WireReply ask(Wire wire, String... words) throws IOException, Refused {
    return accepted(words[0], wire.call(words));
  }

  /// A reply that is no error; throws what an error means.
  static WireReply accepted(String command, WireReply reply) throws IOException, Refused {
    if (reply.isError() && Refused.isDefinite(reply.text())) {
      throw new Refused(reply.text());
    }
    if (reply.isError() && reply.text().startsWith(IN_DOUBT)) {
      throw new IOException(reply.text());
    }
    if (reply.isError()) {
      throw new StrangeReplyException(command + " answered " + reply.text());
    }
    return reply;
  }

  /// Whether the server has answered that the outcome is unknown, so that further replies follow.
  static boolean isInDoubt(IOException e) {
    return String.valueOf(e.getMessage()).startsWith(IN_DOUBT);
  }

  private static String text(Wire wire, String... words) throws IOException, Refused {
    WireReply reply = ask(wire, words);
    return reply.isNil() ? "nil" : reply.text();
  }

  /// The elements as `[a,b,c]`.
  static String list(WireReply reply) {
    return reply.children().stream()
        .map(WireReply::text)
        .collect(Collectors.joining(",", "[", "]"));
  }
}
