package io.trivet.it.nemesis;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The [Requests] to the consumer group of a stream.
///
/// Whoever needs the group makes it if it is not there, as workers do. One that was lost so begins
/// anew, and delivers its entries a second time.
final class QueueRequests {
  static final String GROUP = "workers";

  private QueueRequests() {}

  /// Waits a moment for an entry, so that some are delivered by the XADD of another client.
  static String take(Wire wire, String key) throws IOException, Refused {
    makeGroup(wire, key);
    WireReply streams =
        Requests.ask(
            wire,
            "XREADGROUP",
            "GROUP",
            GROUP,
            "c",
            "COUNT",
            "1",
            "BLOCK",
            "20",
            "STREAMS",
            key,
            ">");
    return streams.isNil()
        ? "nil"
        : entry(streams.children().getFirst().children().getLast().children().getFirst());
  }

  static String read(Wire wire, String key) throws IOException, Refused {
    makeGroup(wire, key);
    List<WireReply> replies =
        Requests.transaction(
            wire,
            List.of(
                List.of("XRANGE", key, "-", "+"),
                List.of("XPENDING", key, GROUP, "-", "+", "1000000"),
                List.of("XINFO", "GROUPS", key)));
    List<String> group =
        replies.get(2).children().getFirst().children().stream().map(WireReply::text).toList();
    return String.join(
        "|",
        list(replies.get(0), QueueRequests::entry),
        list(replies.get(1), pending -> pending.children().getFirst().text()),
        group.get(group.indexOf("last-delivered-id") + 1));
  }

  private static void makeGroup(Wire wire, String key) throws IOException, Refused {
    WireReply reply = wire.call("XGROUP", "CREATE", key, GROUP, "0", "MKSTREAM");
    if (!reply.text().startsWith("BUSYGROUP ")) {
      Requests.accepted("XGROUP", reply);
    }
  }

  private static String entry(WireReply entry) {
    return entry.children().getFirst().text()
        + "="
        + entry.children().getLast().children().getLast().text();
  }

  private static String list(WireReply reply, Function<WireReply, String> text) {
    return reply.children().stream().map(text).collect(Collectors.joining(",", "[", "]"));
  }
}
