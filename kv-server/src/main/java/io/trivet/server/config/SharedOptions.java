package io.trivet.server.config;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The options that a member of a cluster takes from the map and not from its node's file.
///
/// Else a shard would begin with the policy of whoever founds it, and a copy would not start on the
/// image of one with more databases. Of what a map does not have, the file's value holds.
public final class SharedOptions {
  private static final List<Option<?>> ALL =
      List.of(
          DurabilityOptions.APPENDFSYNC,
          GroupOptions.WRITE_POLICY,
          GroupOptions.MIN_IN_SYNC,
          KeyspaceOptions.DATABASES);

  private SharedOptions() {}

  static boolean includes(Option<?> option) {
    return ALL.contains(option) || option.equals(RedisEquivalents.MIN_REPLICAS_TO_WRITE);
  }

  /// What a node would have a new map say, by name.
  public static SortedMap<String, String> of(Config config) {
    SortedMap<String, String> settings = new TreeMap<>();
    ConfigValues values = withClusterDatabases(config.values());
    ALL.forEach(option -> settings.put(option.name(), values.show(option)));
    return settings;
  }

  private static ConfigValues withClusterDatabases(ConfigValues node) {
    int count = node.get(KeyspaceOptions.CLUSTER_DATABASES);
    return count > 1 ? node.with(KeyspaceOptions.DATABASES, count) : node;
  }

  /// The number of databases on a node port without a shard: that of the map, so that SELECT
  /// accepts the same on all nodes, or else that which the node would have a new map say.
  static int databases(ConfigValues node, Map<String, String> settings) {
    return over(withClusterDatabases(node), settings).get(KeyspaceOptions.DATABASES);
  }

  /// Why no member could go by the settings of a map; null if it can.
  public static @Nullable String refusal(Map<String, String> settings) {
    try {
      var _ = over(ConfigValues.defaults(), settings);
      return null;
    } catch (IllegalArgumentException e) {
      return e.getMessage();
    }
  }

  /// A node's values with those of a map over them. Between `everysec` and `no` each node chooses
  /// for its own disk, as in any group.
  ///
  /// @throws IllegalArgumentException if there is a [#refusal]
  static ConfigValues over(ConfigValues node, Map<String, String> settings) {
    ConfigValues values = node;
    for (Option<?> option : ALL) {
      String value = settings.get(option.name());
      try {
        values = value == null ? values : values.after(option, List.of(value), false);
      } catch (BadValueException e) {
        throw new IllegalArgumentException("the map's " + option + ": " + e.reason(), e);
      }
    }
    if (isAlways(values)) {
      return values;
    }
    return isAlways(node)
        ? values.with(DurabilityOptions.APPENDFSYNC, AppendFsync.EVERYSEC)
        : values.with(DurabilityOptions.APPENDFSYNC, node);
  }

  private static boolean isAlways(ConfigValues values) {
    return values.get(DurabilityOptions.APPENDFSYNC) == AppendFsync.ALWAYS;
  }
}
