package io.trivet.raft.map;

/// The map's record of the `kv cluster restore` that made it. A node installs uploaded shards only
/// if they have this ID (ADR 0160).
///
/// ```
/// setting restore-id ID
/// ```
///
/// Persistent: never change, never reuse.
public final class RestoreId {
  private static final String SETTING = "restore-id";

  private RestoreId() {}

  /// The same map with that record, and with a [RestorePoint] that keeps out the original's nodes.
  public static ClusterMap add(ClusterMap map, String id) {
    return new MapEdit(RestorePoint.addDigestOf(map, id), map.version())
        .setting(SETTING, id)
        .build();
  }

  /// Whether the map has that record, and no `kv restore` has set another [RestorePoint] since.
  static boolean isCurrent(ClusterMap map) {
    return !of(map).isEmpty()
        && RestorePoint.of(map).equals(RestorePoint.of(RestorePoint.addDigestOf(map, of(map))));
  }

  /// Empty if the map has no such record.
  public static String of(ClusterMap map) {
    return map.settings().getOrDefault(SETTING, "");
  }
}
