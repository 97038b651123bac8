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

  String txnCommand() throws IOException, Refused {
    return text(ask(command(call.value())));
  }

  String txnExec() throws IOException, Refused {
    return join(Requests.transaction(wire, steps().map(this::command).toList()));
  }

  String txnScript() throws IOException, Refused {
    long declared = call.verb() == Verb.TXN_UNDECLARED ? 1 : KeyGroup.MEMBERS.size();
    List<String> keys = steps().map(group::key).distinct().limit(declared).toList();
    List<String> arguments =
        steps().flatMap(step -> Stream.of(group.key(step), element(step))).toList();
    return join(eval(TXN_SCRIPT, keys, arguments).children());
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

  String mset() throws IOException, Refused {
    List<String> request = new ArrayList<>(List.of("MSET"));
    group.keys().forEach(key -> request.addAll(List.of(key, call.value())));
    return ask(request).text();
  }

  String mget() throws IOException, Refused {
    return join(ask(Command.behind(List.of("MGET"), group.keys())).children());
  }

  String delAll() throws IOException, Refused {
    return ask(Command.behind(List.of("DEL"), group.keys())).text();
  }

  String getMember() throws IOException, Refused {
    return text(ask(List.of("GET", group.key(call.value()))));
  }

  String payWatched() throws IOException, Refused {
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

  String payByScript() throws IOException, Refused {
    Payment payment = Payment.of(call);
    List<String> keys = List.of(group.key(payment.from()), group.key(payment.to()));
    return eval(PAY_SCRIPT, keys, List.of(Long.toString(payment.amount()))).text();
  }

  private WireReply eval(String script, List<String> keys, List<String> arguments)
      throws IOException, Refused {
    List<String> request = new ArrayList<>(List.of("EVAL", script, Integer.toString(keys.size())));
    request.addAll(keys);
    request.addAll(arguments);
    return ask(request);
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
