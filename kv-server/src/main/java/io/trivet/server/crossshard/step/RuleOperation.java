package io.trivet.server.crossshard.step;

import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// The operations that change the placement rules (ADR 0131), from peer version 4 on.
public sealed interface RuleOperation extends Operation {
  /// The most keys that one change moves. All shards wait meanwhile.
  int MAX_KEYS = 20_000;

  /// The same for their values.
  int MAX_MEGABYTES = 32;

  /// The new rules.
  PlacementRules rules();

  /// Continues the shard's search for the keys that will get another slot. It needs no reservation,
  /// and the search outlives the attempt. The reply is an array: 1 when it is done, else 0; and the
  /// bytes of the values found so far.
  ///
  /// @param isFirst whether it may begin a search, in place of any other
  record Search(PlacementRules rules, boolean isFirst) implements RuleOperation {}

  /// Holds new WATCHes back briefly, so that open ones reach their EXEC before their keys move. The
  /// reply is 1, or 0 if the shard has had no recent WATCH and holds none.
  record HoldWatches(PlacementRules rules) implements RuleOperation {
    /// How long the change then waits. The hold lasts twice as long, until the shard is reserved.
    public static final long DRAIN_MS = 250;
  }

  /// Lists what the search has found, once the whole shard is reserved. The reply is an array: the
  /// shard's current rules, and then a database and a name for each key.
  record ListKeys(PlacementRules rules) implements RuleOperation {}

  /// Drafts the deletion of the listed keys, the new rules, and the keys that belong here by them.
  ///
  /// @param leaving the keys of [ListKeys]
  /// @param arriving results of [Operation.Export]
  record Relocate(PlacementRules rules, List<DatabaseKey> leaving, List<Bytes> arriving)
      implements RuleOperation {}
}
