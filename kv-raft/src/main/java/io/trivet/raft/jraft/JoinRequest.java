package io.trivet.raft.jraft;

import com.google.protobuf.StringValue;
import io.trivet.raft.MemberStatus;
import io.trivet.raft.NodeAddress;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// What one member asks another one outside of the library's protocol, most of it on the way into
/// the group: the body of a JOIN message.
///
/// ```
/// ASK GROUP HOST PORT ATTEMPT
/// ADMIT GROUP HOST PORT GENERATION PRIORITY
/// REACHES GROUP
/// HEARTBEAT GROUP HOST PORT STATUS
/// PROGRESS GROUP HOST PORT GENERATION OWN YOURS
/// POLL GROUP
/// MEMBERSHIP GROUP
/// ```
///
/// On the wire: never change, never reuse a word. READS was one, and VERSIONS is the [RpcGreeting].
/// ENDS belongs to [LogEndExchange].
sealed interface JoinRequest {

  /// Name of the group.
  String groupId();

  /// Was the group formed, and with me?
  ///
  /// @param attempt of the asker to enter the group ([UnfinishedDirectory])
  record Ask(String groupId, String host, int port, UUID attempt) implements JoinRequest {}

  /// Take me in, in the place of whoever had my address.
  ///
  /// @param member who asks, under a generation that was never used
  record Admit(String groupId, PeerAddress member) implements JoinRequest {}

  /// Does your leader answer what you ask it? EHOSTDOWN says no; another error says nothing.
  record Reaches(String groupId) implements JoinRequest {}

  /// This is how far I have come, and how far I saw you come. From peer version 3 on.
  record Progress(String groupId, PeerAddress member, RaftProgress own, RaftProgress yours)
      implements JoinRequest {}

  /// This is my status; tell me yours. From peer version 3 on.
  ///
  /// @param member the peer port of the sender
  record Heartbeat(String groupId, NodeAddress member, MemberStatus status)
      implements JoinRequest {}

  /// Which generation are you, and how far have you come? Only in a group with a roster.
  record Poll(String groupId) implements JoinRequest {}

  /// Leader, does the membership match the roster? Only in a group with a roster.
  record Membership(String groupId) implements JoinRequest {}

  /// As it is on the wire.
  default StringValue encode() {
    return StringValue.of(
        switch (this) {
          case Ask ask -> "ASK %s %s %d %s".formatted(ask.groupId, ask.host, ask.port, ask.attempt);
          case Admit(String groupId, PeerAddress it) ->
              "ADMIT %s %s %d %d %d"
                  .formatted(groupId, it.host(), it.port(), it.generation(), it.priority());
          case Reaches reaches -> "REACHES " + reaches.groupId;
          case Poll poll -> "POLL " + poll.groupId;
          case Membership membership -> "MEMBERSHIP " + membership.groupId;
          case Heartbeat(String groupId, NodeAddress it, MemberStatus status) ->
              "HEARTBEAT " + groupId + " " + it.host() + " " + it.port() + " " + status.encode();
          case Progress(String groupId, PeerAddress it, RaftProgress own, RaftProgress yours) ->
              "PROGRESS %s %s %d %d %s %s"
                  .formatted(groupId, it.host(), it.port(), it.generation(), own, yours);
        });
  }

  /// Reads what encode() wrote; null if it is something else.
  static @Nullable JoinRequest decode(StringValue body) {
    String[] words = body.getValue().split(" ", -1);
    try {
      if (words.length == 5 && words[0].equals("ASK")) {
        return new Ask(words[1], words[2], Integer.parseInt(words[3]), UUID.fromString(words[4]));
      }
      if (words.length == 6 && words[0].equals("ADMIT")) {
        return new Admit(
            words[1],
            new PeerAddress(
                words[2],
                Integer.parseInt(words[3]),
                Integer.parseInt(words[4]),
                Integer.parseInt(words[5])));
      }
      if (words.length == 7 && words[0].equals("PROGRESS")) {
        return new Progress(
            words[1],
            new PeerAddress(words[2], Integer.parseInt(words[3]), Integer.parseInt(words[4]), 1),
            RaftProgress.parse(words[5]),
            RaftProgress.parse(words[6]));
      }
      if (words.length == 5 && words[0].equals("HEARTBEAT")) {
        return new Heartbeat(
            words[1],
            new NodeAddress(words[2], Integer.parseInt(words[3])),
            MemberStatus.decode(words[4]));
      }
      return switch (words.length == 2 ? words[0] : "") {
        case "REACHES" -> new Reaches(words[1]);
        case "POLL" -> new Poll(words[1]);
        case "MEMBERSHIP" -> new Membership(words[1]);
        default -> null;
      };
    } catch (IllegalArgumentException e) {
      return null;
    }
  }
}
