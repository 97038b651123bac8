package io.trivet.raft.map;

import io.trivet.raft.NodeId;

/// Moves and goals as words of a [MapText]. Persistent: never change, never reuse.
final class OperationText {
  private OperationText() {}

  static String encode(Move move) {
    return switch (move) {
      case Move.Copy(int shard, NodeId from, NodeId to, long bytes) ->
          MapLine.join(" ", "copy", shard, from, to, bytes);
      case Move.Voter(int shard, NodeId from, NodeId to) ->
          MapLine.join(" ", "voter", shard, from, to);
      case Move.AddCopy(int shard, NodeId node, long bytes) ->
          MapLine.join(" ", "add-copy", shard, node, bytes);
      case Move.DropCopy(int shard, NodeId node) -> MapLine.join(" ", "drop-copy", shard, node);
      case Move.Primary(int shard, NodeId node) -> MapLine.join(" ", "primary", shard, node);
      case Move.Split(int shard, int firstSlot) -> MapLine.join(" ", "split", shard, firstSlot);
    };
  }

  static Move move(MapLine line) {
    String kind = line.word();
    int shard = line.integer();
    return switch (kind) {
      case "copy" -> new Move.Copy(shard, line.node(), line.node(), line.number());
      case "voter" -> new Move.Voter(shard, line.node(), line.node());
      case "add-copy" -> new Move.AddCopy(shard, line.node(), line.number());
      case "drop-copy" -> new Move.DropCopy(shard, line.node());
      case "primary" -> new Move.Primary(shard, line.node());
      case "split" -> new Move.Split(shard, line.integer());
      default -> throw new IllegalArgumentException(kind);
    };
  }

  /// Reads a [Goal#command].
  static Goal goal(MapLine line) {
    String command = line.word();
    return switch (command.equals("reshard") ? command + " " + line.word() : command) {
      case "rebalance" -> new Goal.Rebalance();
      case "remove-node" -> new Goal.RemoveNode(line.node());
      case "replace-node" -> new Goal.ReplaceNode(line.node(), line.node());
      case "reshard --shards" -> new Goal.Reshard(line.integer());
      case "reshard --shard" -> new Goal.SplitShard(line.integer());
      case "set-copies" -> new Goal.SetCopies(line.integer());
      default -> throw new IllegalArgumentException(command);
    };
  }
}
