package io.trivet.server.config;

import static io.trivet.server.config.OptionDraft.integer;
import static io.trivet.server.config.OptionDraft.text;

import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Directives of Redis and Valkey that stand for one of this server's. If a configuration has both,
/// this server's directive wins.
public final class RedisEquivalents {

  static final Option<Integer> MIN_REPLICAS_TO_WRITE =
      integer("min-replicas-to-write", 0, Integer.MAX_VALUE)
          .alias("min-slaves-to-write")
          .atRunTime()
          .refusing(count -> count > 1, "at most 1, which means min-in-sync 2")
          .byDefault(0)
          .means(
              "Sets min-in-sync, which also counts the primary: 0 means 1, and 1 means 2. Higher"
                  + " values are refused, and so is 1 on a single node.");

  static final Option<String> AVAILABILITY_ZONE =
      text("availability-zone")
          .atRunTime()
          .byDefault("")
          .means("The default of zone at the start. INFO shows it as availability_zone.");

  public static final Option<Integer> REPLICA_PRIORITY =
      integer("replica-priority", 0, Integer.MAX_VALUE)
          .alias("slave-priority")
          .atRunTime()
          .byDefault(100)
          .means(
              "0 has the effect of cluster-replica-no-failover yes, also in a standalone group."
                  + " All other values are equal.");

  private RedisEquivalents() {}

  static OptionSection section() {
    return new OptionSection(
        "Equivalents from Redis",
        List.of(MIN_REPLICAS_TO_WRITE, AVAILABILITY_ZONE, REPLICA_PRIORITY));
  }

  /// The values of a configuration with those that its equivalents imply.
  ///
  /// @param given the options that have a directive
  static ConfigValues apply(ConfigValues loaded, Set<Option<?>> given, Consumer<String> warnings) {
    ConfigValues values = loaded;
    if (values.get(MIN_REPLICAS_TO_WRITE) == 1) {
      if (!given.contains(GroupOptions.MIN_IN_SYNC)) {
        values = values.with(GroupOptions.MIN_IN_SYNC, 2);
      } else if (values.get(GroupOptions.MIN_IN_SYNC) == 1) {
        warnings.accept("min-in-sync 1 overrides min-replicas-to-write 1: remove one of the two");
      }
    }
    if (values.get(REPLICA_PRIORITY) == 0 && isReplicated(values)) {
      warnings.accept("with replica-priority 0, this node does not replace a failed primary");
    }
    if (values.get(ClusterOptions.CLUSTER_ENABLED) && !given.contains(ClusterOptions.ZONE)) {
      try {
        ClusterOptions.ZONE.check(values.get(AVAILABILITY_ZONE));
        values = values.with(ClusterOptions.ZONE, values.get(AVAILABILITY_ZONE));
      } catch (BadValueException e) {
        warnings.accept("availability-zone is not used as the zone; set zone: " + e.reason());
      }
    }
    return values;
  }

  /// A single node would accept writes without the replica that the operator has required.
  static void check(Option<?> option, ConfigValues values) throws BadValueException {
    if (option.equals(MIN_REPLICAS_TO_WRITE)
        && values.get(MIN_REPLICAS_TO_WRITE) > 0
        && !isReplicated(values)) {
      throw new BadValueException("a single node has no replica: set 0, or use a group or cluster");
    }
  }

  /// The value of `min-replicas-to-write` for CONFIG GET.
  static int minReplicas(ConfigValues values) {
    return isReplicated(values) ? values.get(GroupOptions.MIN_IN_SYNC) - 1 : 0;
  }

  /// The setting that CONFIG SET applies for a given one.
  public static Setting translate(Setting setting, Config config) {
    if (!MIN_REPLICAS_TO_WRITE.equals(Options.named(setting.name()))
        || !isReplicated(config.values())) {
      return setting;
    }
    return switch (setting.value()) {
      case "0" -> new Setting(GroupOptions.MIN_IN_SYNC.name(), "1");
      case "1" -> new Setting(GroupOptions.MIN_IN_SYNC.name(), "2");
      default -> setting;
    };
  }

  /// The zone that a single node or a group's member gets in a conversion; may be empty.
  public static String zoneInCluster(Config config) {
    String own = config.get(ClusterOptions.ZONE);
    ConfigValues enabled = config.values().with(ClusterOptions.CLUSTER_ENABLED, true);
    return own.isEmpty() ? apply(enabled, Set.of(), _ -> {}).get(ClusterOptions.ZONE) : own;
  }

  /// The zone that clients are told; may be empty.
  public static String availabilityZone(Config config) {
    String named = config.get(AVAILABILITY_ZONE);
    return named.isEmpty() ? config.get(ClusterOptions.ZONE) : named.replaceAll("\\p{Cntrl}", " ");
  }

  private static boolean isReplicated(ConfigValues values) {
    return values.get(ClusterOptions.CLUSTER_ENABLED)
        || !values.get(GroupOptions.GROUP_MEMBER).isEmpty();
  }
}
