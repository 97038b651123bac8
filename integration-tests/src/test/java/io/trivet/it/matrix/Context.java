package io.trivet.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// How a client sends its calls.
enum Context {
  PLAIN,
  PIPELINE,
  MULTI,
  WATCH,
  SCRIPT,
  FUNCTION,
  /// A blocking command waits for its key. Any other is pipelined behind a waiting BLPOP.
  BLOCKED;

  /// Stands for the nil with which EXEC reports a changed key.
  static final WireReply WATCH_FAILED = new WireReply.Leaf('-', "WATCHFAILED EXEC returned nil");

  private static final int MAX_SHARED_KEYS = 32;

  /// Runs the calls in ARGV, each preceded by its length.
  private static final String BODY =
      """
      local replies, at = {}, 1
      while at <= #ARGV do
        local last = at + tonumber(ARGV[at])
        replies[#replies + 1] = redis.pcall(unpack(ARGV, at + 1, last))
        at = last + 1
      end
      return replies
      """;

  /// Must be loaded for [#FUNCTION].
  static final String LIBRARY =
      "#!lua name=matrix\nredis.register_function('run', function(KEYS, ARGV)\n" + BODY + "end)";

  /// Whether the calls take effect together or not at all.
  boolean isAtomic() {
    return this != PLAIN && this != PIPELINE && this != BLOCKED;
  }

  /// Sends the calls, and adds one reply for each as it arrives. If a whole transaction or script
  /// fails, that error is the reply of every call.
  void run(ClientConnection client, List<Call> calls, List<WireReply> replies) throws IOException {
    switch (this) {
      case PLAIN -> {
        for (Call call : calls) {
          replies.add(client.call(call.arguments()));
        }
      }
      case PIPELINE, BLOCKED -> {
        for (Call call : calls) {
          client.send(call.arguments());
        }
        for (int i = 0; i < calls.size(); i++) {
          replies.add(client.read());
        }
      }
      case MULTI, WATCH -> replies.addAll(unpack(transaction(client, calls), calls));
      case SCRIPT -> replies.addAll(unpack(eval(client, calls), calls));
      case FUNCTION ->
          replies.addAll(
              unpack(client.call(script("FCALL", "run", Call.keysOf(calls), calls)), calls));
    }
  }

  /// Most scripts declare only their last key, and find the rest as they run. A third of those with
  /// few keys declare all, under a text that home knows as small, and so start in a shared
  /// transaction (ADR 0133).
  private static WireReply eval(ClientConnection client, List<Call> calls) throws IOException {
    List<String> keys = Call.keysOf(calls);
    int hash = keys.hashCode() + calls.getFirst().arguments().getFirst().hashCode();
    if (keys.size() > MAX_SHARED_KEYS || hash % 3 != 0) {
      return client.call(script("EVAL", BODY, List.of(keys.getLast()), calls));
    }
    String text = BODY + "-- " + hash;
    var _ = client.call(script("EVAL", text, List.of("{a}unused", "{b}unused"), List.of()));
    return client.call(script("EVAL", text, keys, calls));
  }

  private WireReply transaction(ClientConnection client, List<Call> calls) throws IOException {
    if (this == WATCH) {
      WireReply watched =
          client.call(Stream.concat(Stream.of("WATCH"), Call.keysOf(calls).stream()).toList());
      assertThat(Replies.isOverLimit(watched)).as("WATCH needs no values: %s", watched).isFalse();
      if (watched.isError()) {
        return watched;
      }
    }
    List<WireReply> queued = new ArrayList<>(List.of(client.call(List.of("MULTI"))));
    PIPELINE.run(client, calls, queued);
    WireReply result = client.call(List.of("EXEC"));
    return queued.stream()
        .filter(WireReply::isError)
        .findFirst()
        .orElse(result.isNil() ? WATCH_FAILED : result);
  }

  private static List<String> script(
      String command, String code, List<String> declared, List<Call> calls) {
    List<String> request = new ArrayList<>(List.of(command, code, "" + declared.size()));
    request.addAll(declared);
    for (Call call : calls) {
      request.add("" + call.arguments().size());
      request.addAll(call.arguments());
    }
    return request;
  }

  private static List<WireReply> unpack(WireReply reply, List<Call> calls) {
    if (reply.isError()) {
      return Collections.nCopies(calls.size(), reply);
    }
    assertThat(reply.children().size()).as("the number of replies").isEqualTo(calls.size());
    return reply.children();
  }
}
