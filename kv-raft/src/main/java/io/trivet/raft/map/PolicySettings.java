package io.trivet.raft.map;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.WritePolicy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The map's settings from which a shard without Raft state takes its commit policy (ADR 0180).
///
/// `appendfsync`, `write-policy` and `min-in-sync` hold the cluster's first policy. The setting
/// `policy-SHARD` overrides them with three values in that order, such as `always in-sync 2`;
/// anything else is ignored. Persistent: never change, never reuse.
public final class PolicySettings {
  private static final List<String> NAMES = List.of("appendfsync", "write-policy", "min-in-sync");
  private static final String PREFIX = "policy-";
  private static final String FORMAT = "(always|everysec) (in-sync|primary) [12]";

  private PolicySettings() {}

  /// The map's settings, with the policy that is recorded for a shard.
  public static Map<String, String> ofShard(ClusterMap map, int shard) {
    String recorded = map.settings().get(PREFIX + shard);
    if (recorded == null || !recorded.matches(FORMAT)) {
      return map.settings();
    }
    Map<String, String> settings = new TreeMap<>(map.settings());
    String[] values = recorded.split(" ", -1);
    for (int i = 0; i < NAMES.size(); i++) {
      settings.put(NAMES.get(i), values[i]);
    }
    return Map.copyOf(settings);
  }

  /// The next map, with the committed policies of some shards; null if the map already has them.
  public static @Nullable ClusterMap record(ClusterMap map, Map<Integer, CommitPolicy> policies) {
    Map<String, String> changed = new TreeMap<>();
    policies.forEach((shard, policy) -> {
      if (!policy.equals(policy(map, shard))) {
        changed.put(PREFIX + shard, encode(policy));
      }
    });
    if (changed.isEmpty() || !map.isElastic()) {
      return null;
    }
    MapEdit edit = map.edit();
    changed.forEach(edit::setting);
    return edit.build();
  }

  /// The same version of a map, for a backup or an archive. Records lag behind CONFIG SET, so each
  /// shard gets the safer of its recorded values and those of a running shard's settings.
  public static ClusterMap copy(Map<String, String> settings, ClusterMap map) {
    MapEdit edit = new MapEdit(map, map.version());
    settings.forEach((name, value) -> {
      if (NAMES.contains(name)) {
        edit.setting(name, value);
      }
    });
    CommitPolicy running = decode(settings);
    for (MapShard shard : map.allShards()) {
      CommitPolicy kept =
          safer(running, policy(map, shard.isChild() ? shard.parent() : shard.number()));
      if (map.isElastic() && (isRecorded(map, shard.number()) || !kept.equals(running))) {
        edit.setting(PREFIX + shard.number(), encode(kept));
      }
    }
    return edit.build();
  }

  /// The last policy of a shard that the map knows.
  static CommitPolicy policy(ClusterMap map, int shard) {
    return decode(ofShard(map, shard));
  }

  /// The policy of a lost quorum's survivor, which may have missed a change that the map has.
  static CommitPolicy reconciled(ClusterMap map, int shard, CommitPolicy known) {
    return isRecorded(map, shard) ? safer(known, policy(map, shard)) : known;
  }

  private static boolean isRecorded(ClusterMap map, int shard) {
    return map.settings().containsKey(PREFIX + shard);
  }

  private static CommitPolicy safer(CommitPolicy one, CommitPolicy other) {
    return new CommitPolicy(
        one.writePolicy() == WritePolicy.IN_SYNC ? WritePolicy.IN_SYNC : other.writePolicy(),
        one.ackLevel() == AckLevel.SYNCED ? AckLevel.SYNCED : other.ackLevel(),
        Math.max(one.minInSync(), other.minInSync()));
  }

  private static CommitPolicy decode(Map<String, String> settings) {
    return new CommitPolicy(
        "primary".equals(settings.get("write-policy")) ? WritePolicy.PRIMARY : WritePolicy.IN_SYNC,
        "always".equals(settings.get("appendfsync")) ? AckLevel.SYNCED : AckLevel.WRITTEN,
        "2".equals(settings.get("min-in-sync")) ? 2 : 1);
  }

  private static String encode(CommitPolicy policy) {
    return String.join(
        " ",
        policy.ackLevel() == AckLevel.SYNCED ? "always" : "everysec",
        policy.writePolicy() == WritePolicy.IN_SYNC ? "in-sync" : "primary",
        Integer.toString(policy.minInSync()));
  }
}
