package io.trivet.server.config;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The options that CONFIG SET on a node port changes for the whole cluster (ADR 0090): those that
/// decide how keys, commands and clients are treated. Options that depend on a node's machine, such
/// as `maxmemory`, are not among them.
public final class ClusterWideOptions {
  private static final Set<Option<?>> ALL =
      Set.of(
          KeyspaceOptions.NOTIFY_KEYSPACE_EVENTS,
          KeyspaceOptions.TRACKING_TABLE_MAX_KEYS,
          KeyspaceOptions.HASH_MAX_LISTPACK_ENTRIES,
          KeyspaceOptions.HASH_MAX_LISTPACK_VALUE,
          KeyspaceOptions.LIST_MAX_LISTPACK_SIZE,
          KeyspaceOptions.HLL_SPARSE_MAX_BYTES,
          KeyspaceOptions.SET_MAX_INTSET_ENTRIES,
          KeyspaceOptions.SET_MAX_LISTPACK_ENTRIES,
          KeyspaceOptions.SET_MAX_LISTPACK_VALUE,
          KeyspaceOptions.ZSET_MAX_LISTPACK_ENTRIES,
          KeyspaceOptions.ZSET_MAX_LISTPACK_VALUE,
          KeyspaceOptions.STREAM_IDMP_DURATION,
          KeyspaceOptions.STREAM_IDMP_MAXSIZE,
          KeyspaceOptions.STREAM_NODE_MAX_BYTES,
          KeyspaceOptions.STREAM_NODE_MAX_ENTRIES,
          MemoryOptions.MAXMEMORY_POLICY,
          MemoryOptions.MAXMEMORY_SAMPLES,
          MemoryOptions.LFU_LOG_FACTOR,
          MemoryOptions.LFU_DECAY_TIME,
          MemoryOptions.ACTIVE_EXPIRE_EFFORT,
          ScriptOptions.BUSY_REPLY_THRESHOLD,
          GroupOptions.CONFIRMED_READS,
          GroupOptions.GROUP_AUTO_RESUME,
          GroupOptions.FINALIZE_UPGRADE_AFTER,
          GroupOptions.ROUND_TRIP_MS,
          ClusterOptions.REPAIR_AFTER,
          ClusterOptions.PRIMARY_ZONE,
          ClusterOptions.READ_FROM,
          TieringOptions.TIER_DELETE_DELAY_MS,
          ClusterOptions.FORWARD_ORDERING,
          ClusterOptions.ATOMIC_MULTI_KEY_COMMANDS,
          ClusterOptions.AUTO_COLOCATE,
          ClusterOptions.CLUSTER_DISCOVERY,
          NetworkOptions.TIMEOUT,
          NetworkOptions.PROTO_MAX_BULK_LEN,
          NetworkOptions.CLIENT_QUERY_BUFFER_LIMIT,
          NetworkOptions.CLIENT_OUTPUT_BUFFER_LIMIT,
          SecurityOptions.ACL_PUBSUB_DEFAULT,
          ObservabilityOptions.SLOWLOG_LOG_SLOWER_THAN,
          ObservabilityOptions.SLOWLOG_MAX_LEN,
          ObservabilityOptions.COMMANDLOG_REQUEST_LARGER_THAN,
          ObservabilityOptions.COMMANDLOG_LARGE_REQUEST_MAX_LEN,
          ObservabilityOptions.COMMANDLOG_REPLY_LARGER_THAN,
          ObservabilityOptions.COMMANDLOG_LARGE_REPLY_MAX_LEN,
          ObservabilityOptions.CLUSTER_SLOT_STATS_ENABLED,
          ObservabilityOptions.LATENCY_MONITOR_THRESHOLD);

  private ClusterWideOptions() {}

  /// Whether an option is cluster-wide.
  static boolean includes(Option<?> option) {
    return ALL.contains(option);
  }

  /// Their names, sorted.
  public static List<String> names() {
    return ALL.stream().map(Option::name).sorted().toList();
  }

  /// The values of a running node that are not the defaults, by name.
  public static Map<String, String> changed(Config config) {
    ConfigValues values = config.values();
    ConfigValues defaults = ConfigValues.defaults();
    return ALL.stream()
        .filter(option -> !values.show(option).equals(defaults.show(option)))
        .collect(Collectors.toMap(Option::name, values::show));
  }

  /// Their values in a loaded configuration.
  ///
  /// @param given the options that have a directive
  static ConfiguredValues configured(ConfigValues values, Set<Option<?>> given) {
    Map<String, String> all = new TreeMap<>();
    Map<String, String> explicit = new TreeMap<>();
    for (Option<?> option : ALL) {
      all.put(option.name(), values.show(option));
      if (given.contains(option)) {
        explicit.put(option.name(), values.show(option));
      }
    }
    return new ConfiguredValues(Map.copyOf(all), Map.copyOf(explicit));
  }

  /// The values that settings give to cluster-wide options, by name, as CONFIG GET shows them.
  ///
  /// @param settings that `config` has accepted
  public static SortedMap<String, String> valuesOf(List<Setting> settings, Config config) {
    SortedMap<String, String> values = new TreeMap<>();
    for (Setting setting : settings) {
      Option<?> option = Options.named(setting.name());
      if (option != null && includes(option)) {
        values.put(option.name(), shown(option, setting.value(), config));
      }
    }
    return values;
  }

  private static String shown(Option<?> option, String value, Config config) {
    try {
      return config.values().after(option, List.of(value), false).show(option);
    } catch (BadValueException e) {
      throw new IllegalArgumentException(option + " was not accepted: " + e.reason(), e);
    }
  }
}
