package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;

import io.trivet.server.history.ListAccess;
import io.trivet.server.history.RecordedTransaction.Result;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A request of a simulated client, and what came of it: one RPUSH or LRANGE, or several in a
/// MULTI. A key that [#isString] gets APPEND and GET instead, and several such reads are one MGET.
final class SimRequest {
  /// Elements of a string are padded to this length.
  private static final int ELEMENT_BYTES = 10;

  /// The reads have their elements once it is acknowledged.
  final List<ListAccess> accesses;

  /// The length of the list after each access, as the reply states it.
  final int[] lengths;

  /// Whether a WATCH of its first key precedes its MULTI.
  boolean watches;

  /// Whether it has written to several shards, and so may never be lost (T12).
  boolean spansShards;

  int connection;
  long sentNs;
  long invokedAt;
  long completedAt;
  Result result = Result.UNKNOWN;

  /// The first error among its replies; empty if there is none.
  String error = "";

  /// Runs at the moment when the server sends the last reply.
  Runnable whenAnswered = () -> {};

  /// Whether it is answered, or its connection has ended.
  boolean isOver;

  SimRequest(List<ListAccess> accesses) {
    this.accesses = new ArrayList<>(accesses);
    this.lengths = new int[accesses.size()];
  }

  SimRequest(ListAccess access) {
    this(List.of(access));
  }

  static ListAccess read(Bytes key) {
    return new ListAccess.Read(key.toString(), List.of());
  }

  Bytes firstKey() {
    return Bytes.utf8(accesses.getFirst().key());
  }

  boolean isAcknowledged() {
    return result == Result.ACKNOWLEDGED;
  }

  /// How many commands it has, and so how many replies.
  int commands() {
    return accesses.size() == 1 || isMget() ? 1 : accesses.size() + (watches ? 3 : 2);
  }

  /// Whether a key stores its elements in a string.
  static boolean isString(String key) {
    return key.endsWith(":string");
  }

  private boolean isMget() {
    return accesses.size() > 1
        && accesses.stream()
            .allMatch(each -> each instanceof ListAccess.Read && isString(each.key()));
  }

  void encode(StringBuilder out) {
    if (isMget()) {
      encode(
          out,
          Stream.concat(Stream.of("MGET"), accesses.stream().map(ListAccess::key))
              .toArray(String[]::new));
      return;
    }
    if (accesses.size() > 1) {
      if (watches) {
        encode(out, "WATCH", accesses.getFirst().key());
      }
      encode(out, "MULTI");
    }
    for (ListAccess access : accesses) {
      switch (access) {
        case ListAccess.Append(String key, String element) when isString(key) ->
            encode(out, "APPEND", key, element + ".".repeat(ELEMENT_BYTES - element.length()));
        case ListAccess.Read(String key, _) when isString(key) -> encode(out, "GET", key);
        case ListAccess.Append(String key, String element) -> encode(out, "RPUSH", key, element);
        case ListAccess.Read(String key, _) -> encode(out, "LRANGE", key, "0", "-1");
      }
    }
    if (accesses.size() > 1) {
      encode(out, "EXEC");
    }
  }

  static void encode(StringBuilder out, String... arguments) {
    out.append('*').append(arguments.length).append("\r\n");
    for (String argument : arguments) {
      out.append('$').append(argument.length()).append("\r\n").append(argument).append("\r\n");
    }
  }

  /// Takes its last reply, which is no error.
  void acknowledge(Object reply) {
    List<?> replies = accesses.size() > 1 && reply instanceof List<?> all ? all : List.of(reply);
    SimWatch.check(replies.size() == accesses.size(), "I29: %s is answered with %s", this, reply);
    for (int i = 0; i < replies.size(); i++) {
      ListAccess access = accesses.get(i);
      switch (isString(access.key()) ? asListReply(replies.get(i)) : replies.get(i)) {
        case Integer length when access instanceof ListAccess.Append -> lengths[i] = length;
        case List<?> elements when access instanceof ListAccess.Read -> {
          lengths[i] = elements.size();
          accesses.set(
              i, new ListAccess.Read(access.key(), Arrays.asList(elements.toArray(String[]::new))));
        }
        default -> throw new AssertionError("I29: " + this + " is answered with " + reply);
      }
    }
    result = Result.ACKNOWLEDGED;
  }

  private static Object asListReply(Object reply) {
    return switch (reply) {
      case Integer bytes -> bytes / ELEMENT_BYTES;
      case String value -> ClientHistory.elementsIn(value);
      default -> reply.equals(SimReplies.NIL) ? List.of() : reply;
    };
  }

  @Override
  public String toString() {
    return accesses.stream()
        .map(access ->
            access instanceof ListAccess.Append append
                ? "RPUSH " + access.key() + " " + append.element()
                : "LRANGE " + access.key())
        .collect(
            Collectors.joining(
                ", ", "[connection " + connection + " at " + sentNs / MS + " ms: ", "]"));
  }
}
