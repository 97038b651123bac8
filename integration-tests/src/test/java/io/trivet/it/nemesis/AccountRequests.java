package io.trivet.it.nemesis;

import io.trivet.it.history.Call;
import io.trivet.it.wire.Sha1;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.List;

/// The [Requests] that move amounts by Lua, and look at them.
///
/// The cache of scripts may be lost at any time. The library is loaded once in a run: if FCALL
/// misses it later, that is a strange reply.
final class AccountRequests {
  private static final String BODY =
      """
      local amount = string.match(ARGV[1], ':(%d+)')
      redis.call('DECRBY', KEYS[1], amount)
      local length = redis.call('RPUSH', KEYS[3], ARGV[1])
      redis.call('INCRBY', KEYS[2], amount)
      return length
      """;
  private static final String SHA1 = Sha1.of(BODY);
  private static final String LIBRARY =
      "#!lua name=accounts\nredis.register_function('transfer', function(KEYS, ARGV) "
          + BODY
          + " end)";

  private AccountRequests() {}

  static String load(Wire wire) throws IOException, Refused {
    return Requests.ask(wire, "FUNCTION", "LOAD", "REPLACE", LIBRARY).text();
  }

  static String byScript(Wire wire, Call call) throws IOException, Refused {
    WireReply reply = wire.call(words("EVALSHA", SHA1, call));
    return reply.text().startsWith("NOSCRIPT ")
        ? Requests.ask(wire, words("EVAL", BODY, call)).text()
        : Requests.accepted("EVALSHA", reply).text();
  }

  static String byFunction(Wire wire, Call call) throws IOException, Refused {
    return Requests.ask(wire, words("FCALL", "transfer", call)).text();
  }

  static String read(Wire wire, String key) throws IOException, Refused {
    String tag = "{" + key + "}";
    List<WireReply> replies =
        Requests.transaction(
            wire,
            List.of(
                List.of("LRANGE", tag + "list", "0", "-1"),
                List.of("GET", tag + "source"),
                List.of("GET", tag + "target")));
    return String.join(
        "|", Requests.list(replies.get(0)), amount(replies.get(1)), amount(replies.get(2)));
  }

  private static String[] words(String command, String script, Call call) {
    String tag = "{" + call.key() + "}";
    return new String[] {
      command, script, "3", tag + "source", tag + "target", tag + "list", call.value()
    };
  }

  private static String amount(WireReply reply) {
    return reply.isNil() ? "0" : reply.text();
  }
}
