package io.trivet.cli.group;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.resp.RespValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the nodes of a cluster or group say that matters for a recovery. Asking changes nothing.
///
/// @param withoutMap the nodes of a cluster that run with an empty directory and have no map yet
/// @param quorums as each of their members sees them; a release before peer version 3 tells none
/// @param copies of the shards that no primary serves
public record RecoverySurvey(
    Overview overview, List<String> withoutMap, List<Quorum> quorums, List<Copy> copies) {

  /// Longer than a node takes to find that it has no majority.
  private static final int TIMEOUT_MS = 10_000;

  /// One line of a node's CLUSTER QUORUMS.
  ///
  /// @param voters 0 if the node does not tell
  /// @param shard 0 for the map and for a standalone group
  /// @param copies that a rebuilt quorum continues with; empty if the node does not tell
  /// @param isUnfinishedSplit whether it is a split's child that owns its slots and is not active
  record Quorum(
      String node,
      String groupId,
      boolean hasMajority,
      long rejoining,
      long version,
      List<String> inSync,
      long voters,
      int shard,
      List<String> copies,
      boolean isUnfinishedSplit) {}

  /// What a data member answers to FAILOVER FORCE.
  ///
  /// @param lastFrameEpoch the epoch that wrote the end of its log
  /// @param keptSequence up to which it has every acknowledged write
  /// @param acknowledgedSequence up to which writes are known to have been acknowledged
  /// @param isWhole false for an unfinished full resync
  record Copy(
      int shard,
      String node,
      long lastFrameEpoch,
      long sequence,
      long keptSequence,
      long acknowledgedSequence,
      boolean isWhole) {

    /// Of a copy on a release that does not report its epoch.
    static final long UNKNOWN_EPOCH = -1;

    /// The most complete of these copies that can serve; null if none can.
    ///
    /// The later epoch wins, as in an automatic resume: a longer log of an earlier epoch ends in a
    /// deposed primary's frames, which were never acknowledged.
    static @Nullable Copy mostComplete(List<Copy> copies) {
      List<Copy> whole = copies.stream().filter(Copy::isWhole).toList();
      Comparator<Copy> rank =
          whole.stream().anyMatch(copy -> copy.lastFrameEpoch() == UNKNOWN_EPOCH)
              ? Comparator.comparingLong(Copy::keptSequence)
              : Comparator.comparingLong(Copy::lastFrameEpoch);
      return whole.stream()
          .max(rank.thenComparingLong(Copy::sequence).thenComparingLong(Copy::keptSequence))
          .orElse(null);
    }
  }

  /// Asks the nodes that answer in the overview.
  public static RecoverySurvey of(Overview overview, List<String> withoutMap) {
    List<NodeView> up = overview.nodes().stream().filter(NodeView::isUp).toList();
    List<Overview.Part> unserved =
        overview.parts().stream().filter(part -> part.survey().primary() == null).toList();
    return new RecoverySurvey(
        overview,
        withoutMap,
        SideBySide.ask(up, RecoverySurvey::quorums).stream().flatMap(List::stream).toList(),
        SideBySide.ask(unserved, RecoverySurvey::copies).stream().flatMap(List::stream).toList());
  }

  /// Sends a command whose answer is a map.
  ///
  /// @throws IOException if the answer is an error; the message is that error
  static Map<String, String> ask(GroupMember member, String... words) throws IOException {
    return fields(new ClientPort(member.client(), member.login()).call(TIMEOUT_MS, words));
  }

  private static List<Quorum> quorums(NodeView node) {
    List<Quorum> found = new ArrayList<>();
    try {
      for (RespValue each : items(node.port().call(TIMEOUT_MS, "CLUSTER", "QUORUMS"))) {
        Map<String, String> fields = fields(each);
        found.add(
            new Quorum(
                node.id(),
                fields.getOrDefault("group", ""),
                number(fields, "majority") == 1,
                number(fields, "rejoining"),
                number(fields, "version"),
                names(fields, "in_sync"),
                fields.containsKey("voters") ? number(fields, "voters") : 0,
                fields.containsKey("shard") ? (int) number(fields, "shard") : 0,
                names(fields, "copies"),
                "1".equals(fields.get("unfinished_split"))));
      }
      return List.copyOf(found);
    } catch (IOException goneOrOlder) {
      return List.of();
    }
  }

  /// What the data members of a shard that are not primary say now.
  static List<Copy> copies(Overview.Part part) {
    return part.copies().stream()
        .filter(copy -> copy.field("member_role").equals("standby"))
        .flatMap(copy -> copy(part.number(), copy.member()).stream())
        .toList();
  }

  private static List<Copy> copy(int shard, GroupMember member) {
    try {
      Map<String, String> report = ask(member, "FAILOVER", "FORCE");
      return List.of(
          new Copy(
              shard,
              member.id(),
              report.containsKey("last_frame_epoch")
                  ? number(report, "last_frame_epoch")
                  : Copy.UNKNOWN_EPOCH,
              number(report, "sequence"),
              number(report, "kept_sequence"),
              Math.max(
                  number(report, "floor_sequence"), number(report, "primary_committed_sequence")),
              !report.containsKey("unfinished_resync")));
    } catch (IOException goneOrPrimary) {
      return List.of();
    }
  }

  private static Map<String, String> fields(RespValue reply) throws IOException {
    List<RespValue> items = items(reply);
    Map<String, String> fields = new HashMap<>();
    for (int i = 0; i + 1 < items.size(); i += 2) {
      fields.put(items.get(i).text(), items.get(i + 1).text());
    }
    return fields;
  }

  private static List<RespValue> items(RespValue reply) throws IOException {
    return switch (reply) {
      case RespValue.Array(List<RespValue> items) -> items;
      case RespValue.Failure(String message) -> throw new IOException(message);
      default -> throw new IOException("unexpected reply " + reply);
    };
  }

  private static List<String> names(Map<String, String> fields, String name) {
    String text = fields.getOrDefault(name, "");
    return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
  }

  private static long number(Map<String, String> fields, String name) throws IOException {
    String text = fields.getOrDefault(name, "");
    if (!text.matches("-?\\d{1,18}")) {
      throw new IOException("unexpected " + name + " '" + text + "'");
    }
    return Long.parseLong(text);
  }
}
