package io.trivet.server.cluster.leader;

import io.trivet.server.view.ChangeReply;
import java.util.List;
import java.util.stream.Collectors;

/// What the map's leader and the other nodes say to each other inside the gossip, from peer version
/// 3 on. Each is a first line, and perhaps more:
///
/// | first line | further lines | who |
/// |---|---|---|
/// | `poll` | | the leader, each second, and more often to the primaries of changing shards |
/// | `report CAPACITY` | one [ShardReport] each | a node, after each poll |
/// | `request ID` | the user, then one argument each | any node, to the node that polled it last |
/// | `answer ID KIND` | the text | the leader |
///
/// On the wire: never change, never reuse.
sealed interface ControlMessage {
  /// The sender leads the map's quorum, and wants a report.
  record Poll() implements ControlMessage {}

  /// The sender's capacity, and the shards whose primary it is.
  record Report(Capacity capacity, List<ShardReport> shards) implements ControlMessage {
    public Report {
      shards = List.copyOf(shards);
    }
  }

  /// An operator's request; neither the user nor an argument has a line break.
  record Request(long id, String user, List<String> arguments) implements ControlMessage {
    public Request {
      arguments = List.copyOf(arguments);
    }
  }

  /// The answer to the request with that id.
  record Answer(long id, ChangeReply reply) implements ControlMessage {}

  /// The text of a message.
  static String encode(ControlMessage message) {
    return switch (message) {
      case Poll _ -> "poll";
      case Report(Capacity capacity, List<ShardReport> shards) ->
          shards.stream()
              .map(shard -> "\n" + shard.encode())
              .collect(Collectors.joining("", "report " + capacity.encode(), ""));
      case Request(long id, String user, List<String> arguments) ->
          "request " + id + "\n" + user + "\n" + String.join("\n", arguments);
      case Answer(long id, ChangeReply reply) ->
          "answer " + id + " " + reply.kind() + "\n" + reply.text();
    };
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws IllegalArgumentException if it did not
  static ControlMessage decode(String text) {
    List<String> lines = List.of(text.split("\n", -1));
    Fields first = Fields.of(lines.getFirst());
    List<String> rest = lines.subList(1, lines.size());
    String kind = first.word();
    ControlMessage message =
        switch (kind) {
          case "poll" -> new Poll();
          case "report" ->
              new Report(Capacity.decode(first), rest.stream().map(ShardReport::decode).toList());
          case "request" ->
              new Request(first.number(), new Fields(rest).word(), rest.subList(1, rest.size()));
          case "answer" ->
              new Answer(
                  first.number(),
                  new ChangeReply(ChangeReply.Kind.valueOf(first.word()), String.join("\n", rest)));
          default -> throw new IllegalArgumentException("unknown message '" + kind + "'");
        };
    first.end();
    return message;
  }
}
