package io.trivet.raft.map;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.trivet.raft.PeerVersions;
import java.util.List;
import java.util.UUID;

/// The map's record of where a restore has ended the shards' WALs (ADR 0097).
///
/// ```
/// setting restore-point DIGEST
/// setting restore-timelines DIGEST
/// ```
///
/// Nodes with different values refuse each other's connections and maps, because together they
/// could have half a transaction. Persistent: never change, never reuse.
public final class RestorePoint {
  private static final String SETTING = "restore-point";
  private static final String TIMELINES = "restore-timelines";

  private RestorePoint() {}

  /// The same map with that record. A cluster below peer version 3 has no transactions across
  /// shards and gets none.
  ///
  /// @param ends the last sequence of each shard, in the order of their numbers
  public static ClusterMap add(ClusterMap map, List<Long> ends) {
    return ends.isEmpty() ? map : addDigestOf(map, ends.toString());
  }

  /// The same for any text that identifies the restore.
  static ClusterMap addDigestOf(ClusterMap map, String text) {
    if (map.peerVersion() < PeerVersions.WITH_ROSTER) {
      return map;
    }
    String digest = UUID.nameUUIDFromBytes(text.getBytes(US_ASCII)).toString();
    return new MapEdit(map, map.version()).setting(SETTING, digest).build();
  }

  /// The same map, with its restore point as the [#timelineLabel]. Before peer version 4 a node may
  /// be rolled back, which would drop the labels.
  public static ClusterMap withNewTimelines(ClusterMap map) {
    return of(map).isEmpty() || map.peerVersion() < PeerVersions.WITH_LARGE_REQUESTS
        ? map
        : new MapEdit(map, map.version()).setting(TIMELINES, of(map)).build();
  }

  /// The label of the timelines that the cluster archives (ADR 0176). Empty after a restore by an
  /// earlier release, so that an upgrade continues the unlabelled timelines.
  public static String timelineLabel(ClusterMap map) {
    return map.settings().getOrDefault(TIMELINES, "");
  }

  /// One word; empty if the map has no such record.
  public static String of(ClusterMap map) {
    return map.settings().getOrDefault(SETTING, "");
  }
}
