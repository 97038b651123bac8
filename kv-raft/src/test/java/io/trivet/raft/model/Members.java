package io.trivet.raft.model;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.ShardMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The short notations for a shard's members: the letters of [Scenario], and one bit per node.
final class Members {
  private static final int PEER_PORT = 7000;

  private Members() {}

  static ShardMember member(int index, boolean hasCopy) {
    NodeId node = ShardNode.idOf(index);
    return new ShardMember(node, new NodeAddress(node.text(), PEER_PORT), hasCopy);
  }

  static List<ShardMember> parse(String letters) {
    return letters
        .chars()
        .mapToObj(c -> member(Character.toLowerCase(c) - 'a', Character.isUpperCase(c)))
        .toList();
  }

  /// Every choice of three members with at least one copy.
  static List<List<ShardMember>> all(int nodes) {
    List<List<ShardMember>> all = new ArrayList<>();
    for (int chosen = 0; chosen < 1 << nodes; chosen++) {
      if (Integer.bitCount(chosen) == 3) {
        for (int copies = chosen; copies != 0; copies = (copies - 1) & chosen) {
          List<NodeId> withCopy = nodes(copies);
          all.add(
              nodes(chosen).stream()
                  .map(node -> member(ShardNode.indexOf(node), withCopy.contains(node)))
                  .toList());
        }
      }
    }
    return all;
  }

  static String letter(ShardMember member) {
    String letter = member.node().text();
    return member.hasCopy() ? letter.toUpperCase(Locale.ROOT) : letter;
  }

  static String text(List<ShardMember> members) {
    return members.stream().map(Members::letter).collect(Collectors.joining());
  }

  static List<NodeId> nodes(int bits) {
    return IntStream.range(0, ShardNode.MAX_NODES)
        .filter(i -> (bits & (1 << i)) != 0)
        .mapToObj(ShardNode::idOf)
        .toList();
  }

  static int bits(List<NodeId> nodes) {
    return nodes.stream().mapToInt(node -> 1 << ShardNode.indexOf(node)).sum();
  }
}
