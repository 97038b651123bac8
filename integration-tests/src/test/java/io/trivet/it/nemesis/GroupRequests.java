package io.trivet.it.nemesis;

import io.trivet.it.history.Call;
import io.trivet.it.history.KeyGroup;
import io.trivet.it.history.Payment;
import io.trivet.it.history.Verb;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The [Requests] on the keys of a [KeyGroup].
///
/// Transfers read balances and then overwrite them, so that a lack of isolation changes the total.
final class GroupRequests {
  /// Takes pairs of a key and an element; an empty element means a read.
  private static final String TXN_SCRIPT =
      """
      local replies = {}
      for i = 1, #ARGV, 2 do
        if ARGV[i + 1] == '' then
          replies[#replies + 1] = redis.call('LRANGE', ARGV[i], 0, -1)
        else
          replies[#replies + 1] = redis.call('RPUSH', ARGV[i], ARGV[i + 1])
        end
      end
      return replies
      """;

  private static final String PAY_SCRIPT =
      """
      local from = redis.call('GET', KEYS[1]) or 0
      local to = redis.call('GET', KEYS[2]) or 0
      redis.call('SET', KEYS[1], from - ARGV[1])
      redis.call('SET', KEYS[2], to + ARGV[1])
      return 1
      """;

  private final Wire wire;
  private final Call call;
  private final KeyGroup group;

  GroupRequests(Wire wire, Call call) {
    this.wire = wire;
    this.call = call;
    this.group = new KeyGroup(call.key());
  }

  /// Sends each request after the reply to the one before.
  String perform() throws IOException, Refused {
    return switch (call.verb()) {
      case PAY_WATCHED -> payWatched();
      case TXN_EXEC -> join(Requests.transaction(wire, commands()));
      default -> result(ask(request()));
    };
  }

  /// Whether all requests of a call can be sent before any reply is read.
  static boolean canBePipelined(Call call) {
    return call.isOnGroup() && call.verb() != Verb.PAY_WATCHED;
  }

  /// Adds the call to a pipeline.
  void send() throws IOException {
    if (call.verb() != Verb.TXN_EXEC) {
      wire.send(request());
      return;
    }
    wire.send(List.of("MULTI"));
    for (List<String> command : commands()) {
      wire.send(command);
    }
    wire.send(List.of("EXEC"));
  }

  /// Reads all replies to what [#send] has sent.
  String receive() throws IOException, Refused {
    if (call.verb() == Verb.TXN_EXEC) {
      WireReply opened = wire.read();
      if (opened.isError()) { // the commands behind it run alone
        throw new StrangeReplyException("a pipelined MULTI answered " + opened.text());
      }
      for (int left = commands().size(); left > 0; left--) {
        wire.read(); // after an error here, EXEC answers EXECABORT
      }
    }
    return result(Requests.accepted(call.verb().name(), wire.read()));
  }

  private List<String> request() {
    return switch (call.verb()) {
      case TXN_COMMAND -> command(call.value());
      case TXN_SCRIPT, TXN_UNDECLARED -> txnScript();
      case MSET -> mset();
      case MGET -> Command.behind(List.of("MGET"), group.keys());
      case DEL_ALL -> Command.behind(List.of("DEL"), group.keys());
      case GET_MEMBER -> List.of("GET", group.key(call.value()));
      case PAY_SCRIPT -> payScript();
      default -> throw new IllegalArgumentException(call + " is not a single request");
    };
  }

  private String result(WireReply reply) throws StrangeReplyException {
    return switch (call.verb()) {
      case TXN_EXEC, TXN_SCRIPT, TXN_UNDECLARED, MGET -> join(reply.children());
      default -> text(reply);
    };
  }

  private List<List<String>> commands() {
    return steps().map(this::command).toList();
  }

  private List<String> txnScript() {
    long declared = call.verb() == Verb.TXN_UNDECLARED ? 1 : KeyGroup.MEMBERS.size();
    List<String> keys = steps().map(group::key).distinct().limit(declared).toList();
    List<String> arguments =
        steps().flatMap(step -> Stream.of(group.key(step), element(step))).toList();
    // Under one text, the undeclared keys would keep both verbs from sharing transactions.
    return eval(TXN_SCRIPT + "-- " + call.verb(), keys, arguments);
  }

  private Stream<String> steps() {
    return Stream.of(call.value().split(",", -1));
  }

  private List<String> command(String step) {
    return element(step).isEmpty()
        ? List.of("LRANGE", group.key(step), "0", "-1")
        : List.of("RPUSH", group.key(step), element(step));
  }

  private static String element(String step) {
    return step.contains("+") ? step.substring(step.indexOf('+') + 1) : "";
  }

  private List<String> mset() {
    List<String> request = new ArrayList<>(List.of("MSET"));
    group.keys().forEach(key -> request.addAll(List.of(key, call.value())));
    return request;
  }

  private String payWatched() throws IOException, Refused {
    Payment payment = Payment.of(call);
    String from = group.key(payment.from());
    String to = group.key(payment.to());
    ask(List.of("WATCH", from, to));
    List<String> debit = List.of("SET", from, Long.toString(balance(from) - payment.amount()));
    List<String> credit = List.of("SET", to, Long.toString(balance(to) + payment.amount()));
    return Requests.watchedTransaction(wire, List.of(debit, credit)).isNil() ? "0" : "1";
  }

  private long balance(String key) throws IOException, Refused {
    WireReply reply = ask(List.of("GET", key));
    return reply.isNil() ? 0 : Long.parseLong(reply.text());
  }

  private List<String> payScript() {
    Payment payment = Payment.of(call);
    List<String> keys = List.of(group.key(payment.from()), group.key(payment.to()));
    return eval(PAY_SCRIPT, keys, List.of(Long.toString(payment.amount())));
  }

  private static List<String> eval(String script, List<String> keys, List<String> arguments) {
    List<String> request = new ArrayList<>(List.of("EVAL", script, Integer.toString(keys.size())));
    request.addAll(keys);
    request.addAll(arguments);
    return request;
  }

  private WireReply ask(List<String> request) throws IOException, Refused {
    return Requests.ask(wire, request.toArray(String[]::new));
  }

  private static String join(List<WireReply> replies) throws StrangeReplyException {
    if (replies.stream().anyMatch(WireReply::isError)) {
      throw new StrangeReplyException("an array contains an error: " + replies);
    }
    return replies.stream().map(GroupRequests::text).collect(Collectors.joining("|"));
  }

  private static String text(WireReply reply) {
    if (reply instanceof WireReply.Aggregate) {
      return Requests.list(reply);
    }
    return reply.isNil() ? "nil" : reply.text();
  }
}
