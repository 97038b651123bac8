package io.trivet.cli.cluster;

import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.JsonObject;
import io.trivet.raft.map.Move;

/// One change of one shard, planned or running.
///
/// @param kind as the server names it, which may be one that this release does not know
/// @param from the node that gives up a role; empty if none does
/// @param to the node that gets a role; empty if none does
/// @param firstSlot of the shard that a split creates
/// @param doneBytes of the `bytes` that it sends
public record MoveStatus(
    String kind, int shard, String from, String to, int firstSlot, long bytes, long doneBytes) {
  private static final String SPLIT = "split";

  /// From a numbered line of a reply.
  static MoveStatus parse(String line) {
    ReplyFields fields = ReplyFields.ofPairs(line);
    return new MoveStatus(
        fields.text("kind"),
        (int) fields.number("shard"),
        fields.text("from"),
        fields.text("to"),
        (int) fields.number("slot"),
        fields.number("bytes"),
        fields.number("done_bytes"));
  }

  /// From the map, which does not know how far a transfer is.
  static MoveStatus of(Move move) {
    return switch (move) {
      case Move.Copy copy -> of(move, "copy", copy.from().text(), copy.to().text());
      case Move.Voter voter -> of(move, "voter", voter.from().text(), voter.to().text());
      case Move.AddCopy add -> of(move, "add-copy", "", add.node().text());
      case Move.DropCopy drop -> of(move, "drop-copy", drop.node().text(), "");
      case Move.Primary primary -> of(move, "primary", "", primary.node().text());
      case Move.Split split ->
          new MoveStatus(SPLIT, split.shard(), "", "", split.firstSlot(), 0, 0);
    };
  }

  private static MoveStatus of(Move move, String kind, String from, String to) {
    return new MoveStatus(kind, move.shard(), from, to, 0, move.bytes(), 0);
  }

  /// One line, with the bytes that it sends.
  public String text() {
    String action =
        switch (kind) {
          case "copy" -> "move the copy from " + from + " to " + to;
          case "voter" -> "move the voter from " + from + " to " + to;
          case "add-copy" -> "add a copy on " + to;
          case "drop-copy" -> "delete the copy on " + from;
          case "primary" -> "make " + to + " the primary";
          case SPLIT -> "split at slot " + firstSlot;
          default -> kind;
        };
    String done = doneBytes > 0 ? Amounts.bytes((double) doneBytes) + " of " : "";
    String size = bytes > 0 ? " (" + done + Amounts.bytes((double) bytes) + ")" : "";
    return "shard " + shard + ": " + action + size;
  }

  /// For `--json`.
  JsonObject json() {
    return new JsonObject()
        .with("kind", kind)
        .with("shard", shard)
        .withText("from", from)
        .withText("to", to)
        .with("first_slot", kind.equals(SPLIT) ? Integer.valueOf(firstSlot) : null)
        .with("bytes", bytes)
        .with("done_bytes", doneBytes);
  }
}
