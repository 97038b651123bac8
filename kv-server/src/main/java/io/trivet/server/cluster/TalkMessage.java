package io.trivet.server.cluster;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.PeerVersions;
import io.trivet.storage.key.PlacementRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What one node says to another about the cluster, as text in ASCII but for the map:
///
/// | words | who | when |
/// |---|---|---|
/// | `hello FORMAT CLUSTER NODE` | who connected | first, once |
/// | `want 1-2` | the other one | at once, with its peer versions. A node of version 1 does not say it, and takes it for `want` |
/// | `versions 1-2` | who connected | after that, with its own: both go on in the highest that they share |
/// | `state VERSION SHARD:EPOCH... SHARD... ^SHARD... +SHARD... !SHARD:EPOCH... ?NODE... @HOST:PORT =RULES` | who connected | at once, at each change, and each second |
/// | `beat NODE=SHARD:EPOCH...` | the same | every 125 ms; each second with the tenures that others tell it. From peer version 3 on only to nodes that share a quorum, and tenures only in answer to `?NODE` |
/// | `pause 1`, `pause 0` | the same | from peer version 4 on: with each beat while it expects long pauses, and once when that ends |
/// | `control`, a line end, a text | the same | from peer version 3 on, between the map's leader and the nodes |
/// | `want` | the other one | after `state`, if its map is older than that VERSION |
/// | `map`, a line end, the text of the map | who connected | after `want` |
/// | the same | the other one | after `state`, if its map is newer than that VERSION |
/// | `propose`, a line end, the text of a map | who connected, and is no keeper | to keepers, for a change of the users |
/// | `seek FORMAT NODE` | who connected, and has no map ([Seeds]) | in the place of `hello` |
/// | `map` as above, or `withheld REASON` | the other one | after `seek`; then it closes |
///
/// `state` names the version of the sender's map, all shards that it serves as primary, with the
/// epoch of each, those whose standby can be read there, those whose primary it asks for as their
/// preferred node and the children whose split is committed (both from peer version 3 on), tenures
/// of others whose port the sender does not reach ([PortWatch]), and where clients reach it, if its
/// map says otherwise ([AddressWatch]). See [GossipCodec] for how messages lie in a connection.
///
/// Persistent: never change, never reuse. FORMAT stays 1: the greeting is the same in all peer
/// versions.
sealed interface TalkMessage {
  /// That of the greeting.
  int FORMAT = 1;

  /// Before a tenure whose port is not reached.
  String UNREACHED = "!";

  /// Before a shard whose primary the sender asks for.
  String WANTED = "^";

  /// Before a node that the sender does not hear, and whose tenures it asks for.
  String UNHEARD = "?";

  /// Before a child whose split is committed.
  String SPLIT_OFF = "+";

  /// Before the address at which clients reach the sender.
  String MOVED = "@";

  /// Before the placement rules of the sender's primaries, if they have any (peer version 4).
  String RULES = "=";

  /// Who speaks, and the cluster of its map.
  record Hello(String clusterId, NodeId node) implements TalkMessage {}

  /// The answer to the greeting: the peer versions of who was connected to.
  record Welcome(PeerVersions versions) implements TalkMessage {}

  /// The answer to that: those of who connected.
  record Versions(PeerVersions versions) implements TalkMessage {}

  /// The version of the sender's map, all that it serves, whose ports it does not reach, and where
  /// clients reach it; null if the map is right.
  ///
  /// @param unheard empty below peer version 3
  record State(
      long mapVersion,
      Served served,
      List<Tenure> unreached,
      List<NodeId> unheard,
      @Nullable NodeAddress moved)
      implements TalkMessage {
    public State {
      unreached = List.copyOf(unreached);
      unheard = List.copyOf(unheard);
    }
  }

  /// The sender is there.
  ///
  /// @param reports for nodes that do not hear those primaries themselves
  record Beat(List<Report> reports) implements TalkMessage {
    public Beat {
      reports = List.copyOf(reports);
    }
  }

  /// Whether the sender expects garbage collection pauses that delay its beats (ADR 0123).
  record PauseWarning(boolean isActive) implements TalkMessage {}

  /// The sender hears from a third node that it serves.
  record Report(NodeId node, Tenure tenure) {}

  /// The state has come, and the map that it names is wanted.
  record Want() implements TalkMessage {}

  /// The sender's map.
  record Newest(String text) implements TalkMessage {}

  /// What the sender would have the next map be.
  record Proposal(String text) implements TalkMessage {}

  /// A message of the control plane, which the gossip only carries.
  record Control(String text) implements TalkMessage {}

  /// Who asks for the map, because it has none.
  record Seek(NodeId node) implements TalkMessage {}

  /// Why it does not get it.
  record Withheld(String reason) implements TalkMessage {}

  /// The text of a message.
  static String encode(TalkMessage message) {
    return switch (message) {
      case Hello(String clusterId, NodeId node) ->
          String.join(" ", "hello", Integer.toString(FORMAT), clusterId, node.text());
      case State(long mapVersion, Served served, List<Tenure> unreached, var unheard, var moved) ->
          Stream.of(
                  served.tenures().stream().map(TalkMessage::word),
                  served.copies().stream().map(shard -> Integer.toString(shard)),
                  served.wanted().stream().map(shard -> WANTED + shard),
                  served.splitOff().stream().map(shard -> SPLIT_OFF + shard),
                  unreached.stream().map(tenure -> UNREACHED + word(tenure)),
                  unheard.stream().map(node -> UNHEARD + node),
                  Stream.ofNullable(moved).map(client -> MOVED + client),
                  Stream.of(served.rules())
                      .filter(rules -> !rules.equals(PlacementRules.NONE))
                      .map(rules -> RULES + rules))
              .flatMap(words -> words)
              .map(" "::concat)
              .collect(Collectors.joining("", "state " + mapVersion, ""));
      case Beat(List<Report> reports) ->
          reports.stream()
              .map(report -> " " + report.node() + "=" + word(report.tenure()))
              .collect(Collectors.joining("", "beat", ""));
      case Welcome(PeerVersions versions) -> "want " + versions;
      case Versions(PeerVersions versions) -> "versions " + versions;
      case Want() -> "want";
      case PauseWarning(boolean isActive) -> isActive ? "pause 1" : "pause 0";
      case Seek(NodeId node) -> "seek " + FORMAT + " " + node.text();
      case Withheld(String reason) -> "withheld " + reason;
      case Proposal(String text) -> "propose\n" + text;
      case Control(String text) -> "control\n" + text;
      case Newest(String text) -> "map\n" + text;
    };
  }

  /// Reads what [#encode] wrote.
  ///
  /// @throws IllegalArgumentException if it did not
  static TalkMessage decode(String text) {
    if (text.startsWith("map\n")) {
      return new Newest(text.substring("map\n".length()));
    }
    if (text.startsWith("propose\n")) {
      return new Proposal(text.substring("propose\n".length()));
    }
    if (text.startsWith("control\n")) {
      return new Control(text.substring("control\n".length()));
    }
    List<String> words = Arrays.asList(text.split(" ", -1));
    return switch (words.getFirst()) {
      case "hello" -> {
        require(words.size() == 4 && words.get(1).equals(Integer.toString(FORMAT)), text);
        yield new Hello(words.get(2), new NodeId(words.get(3)));
      }
      case "state" -> {
        require(words.size() >= 2, text);
        yield state(Long.parseLong(words.get(1)), words.subList(2, words.size()));
      }
      case "beat" -> new Beat(words.stream().skip(1).map(TalkMessage::report).toList());
      case "want" -> words.size() == 1 ? new Want() : new Welcome(versions(words.get(1)));
      case "pause" -> {
        require(text.equals("pause 0") || text.equals("pause 1"), text);
        yield new PauseWarning(text.equals("pause 1"));
      }
      case "versions" -> new Versions(versions(words.getLast()));
      case "seek" -> {
        require(words.size() == 3 && words.get(1).equals(Integer.toString(FORMAT)), text);
        yield new Seek(new NodeId(words.get(2)));
      }
      case "withheld" -> new Withheld(String.join(" ", words.subList(1, words.size())));
      default -> throw new IllegalArgumentException(text);
    };
  }

  private static State state(long mapVersion, List<String> words) {
    List<Tenure> tenures = new ArrayList<>();
    List<Integer> copies = new ArrayList<>();
    List<Integer> wanted = new ArrayList<>();
    List<Integer> splitOff = new ArrayList<>();
    List<Tenure> unreached = new ArrayList<>();
    List<NodeId> unheard = new ArrayList<>();
    NodeAddress moved = null;
    PlacementRules rules = PlacementRules.NONE;
    for (String word : words) {
      if (word.startsWith(UNREACHED)) {
        unreached.add(tenure(word.substring(UNREACHED.length())));
      } else if (word.startsWith(WANTED)) {
        wanted.add(positive(word.substring(WANTED.length())));
      } else if (word.startsWith(UNHEARD)) {
        unheard.add(new NodeId(word.substring(UNHEARD.length())));
      } else if (word.startsWith(SPLIT_OFF)) {
        splitOff.add(positive(word.substring(SPLIT_OFF.length())));
      } else if (word.startsWith(RULES)) {
        rules = PlacementRules.parse(word.substring(RULES.length()));
      } else if (word.startsWith(MOVED)) {
        moved = NodeAddress.parse(word.substring(MOVED.length()));
        require(moved != null, word);
      } else if (word.indexOf(':') < 0) {
        copies.add(positive(word));
      } else {
        tenures.add(tenure(word));
      }
    }
    return new State(
        mapVersion,
        new Served(tenures, copies, wanted, splitOff, rules),
        unreached,
        unheard,
        moved);
  }

  private static PeerVersions versions(String word) {
    PeerVersions versions = PeerVersions.parse(word);
    if (versions == null) {
      throw new IllegalArgumentException(word);
    }
    return versions;
  }

  private static Report report(String word) {
    int sign = word.indexOf('=');
    require(sign > 0, word);
    return new Report(new NodeId(word.substring(0, sign)), tenure(word.substring(sign + 1)));
  }

  private static String word(Tenure tenure) {
    return tenure.shard() + ":" + tenure.epoch();
  }

  private static Tenure tenure(String word) {
    int colon = word.indexOf(':');
    require(colon > 0, word);
    return new Tenure(positive(word.substring(0, colon)), positive(word.substring(colon + 1)));
  }

  private static int positive(String word) {
    int number = Integer.parseInt(word);
    require(number > 0, word);
    return number;
  }

  private static void require(boolean holds, String text) {
    if (!holds) {
      throw new IllegalArgumentException(text);
    }
  }
}
