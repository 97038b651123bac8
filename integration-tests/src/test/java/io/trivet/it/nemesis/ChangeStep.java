package io.trivet.it.nemesis;

import io.trivet.raft.map.ClusterMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A step of a move or a split at which a fault is aimed, and the log line that announces it.
enum ChangeStep {
  ENLISTMENT(false, "adding a member node=", "giving a voter a copy"),
  TRANSFER(false, "checkpoint copied"),
  VOTE_CHANGE(false, "changing the Raft membership"),
  HAND_OVER(false, "releasing the primary role for a planned failover"),
  RETIREMENT(false, "removing a member node=", "making a copy a voter"),
  CLONING(true, "cloning for a split child"),
  HOLD(true, "holding commands for a split"),
  PROPOSAL(true, "releasing the primary role for a split"),
  ADOPTION(true, "the clone of a split shard="),
  TRIM(true, "data trimmed");

  private final boolean isOfSplit;
  private final List<String> messages;

  ChangeStep(boolean isOfSplit, String... messages) {
    this.isOfSplit = isOfSplit;
    this.messages = List.of(messages);
  }

  /// The steps of splits, or those of moves.
  static List<ChangeStep> of(boolean isOfSplit) {
    return Stream.of(values()).filter(step -> step.isOfSplit == isOfSplit).toList();
  }

  boolean isOfSplit() {
    return isOfSplit;
  }

  /// Parts of the server's messages.
  List<String> messages() {
    return messages;
  }

  /// Whether these lines of a log announce it.
  boolean isIn(String lines) {
    return messages.stream().anyMatch(lines::contains);
  }

  /// Whether the map has an open change of its kind. A resync or a failover may be part of none.
  boolean isOpenIn(ClusterMap map) {
    return isOfSplit
        ? !map.pending().isEmpty()
        : map.shards().stream()
            .anyMatch(
                shard -> shard.placement().stream().anyMatch(m -> m.wanted() != m.reported()));
  }

  /// As histories and the ledger write it.
  String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
