package io.trivet.server.view;

import io.trivet.raft.map.ClusterMap;
import io.trivet.storage.key.PlacementRules;

/// The placement rules in the cluster map. They are what an empty shard begins with; the shards'
/// data decide which are in force (ADR 0131).
public final class RulesSetting {

  private RulesSetting() {}

  /// The rules of a map.
  ///
  /// @throws IllegalArgumentException if they are invalid
  public static PlacementRules of(ClusterMap map) {
    return PlacementRules.parseOrNone(map.settings().get(ClusterMap.PLACEMENT_RULES));
  }
}
