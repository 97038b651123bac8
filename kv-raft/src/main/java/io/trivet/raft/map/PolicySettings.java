package io.trivet.raft.map;

import java.util.List;
import java.util.Map;

/// The map's settings from which a shard takes its first commit policy. CONFIG SET changes the
/// policy only in the shards, so the map in a backup or an archive gets the values of shard 1.
public final class PolicySettings {
  private static final List<String> NAMES = List.of("appendfsync", "write-policy", "min-in-sync");

  private PolicySettings() {}

  /// The same version of a map, with the policy that other settings have.
  public static ClusterMap copy(Map<String, String> settings, ClusterMap map) {
    MapEdit edit = new MapEdit(map, map.version());
    settings.forEach((name, value) -> {
      if (NAMES.contains(name)) {
        edit.setting(name, value);
      }
    });
    return edit.build();
  }
}
