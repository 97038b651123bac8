package io.trivet.server.command;

import java.util.Set;

/// Compares a command's [Routing] with the hints that COMMAND publishes.
///
/// The hints are those of Redis. They send a command without data to more nodes than this server
/// needs, because it shares its settings and users through the cluster map.
final class RoutingHints {
  private static final String NONE = "";

  private RoutingHints() {}

  /// Whether a proxy that follows the hints reaches the same data, and merges replies the same way.
  static boolean agreeWith(CommandSpec spec) {
    String request = hint(spec, "request_policy:");
    boolean mergesAlike =
        hintsFor(spec.routing().response()).contains(hint(spec, "response_policy:"));
    boolean usesData = spec.has(CommandFlag.READONLY) || spec.has(CommandFlag.WRITE);
    return switch (spec.routing().request()) {
      case MULTI_SHARD -> request.equals("multi_shard") && mergesAlike;
      case ALL_SHARDS, WRITTEN_SHARDS ->
          Set.of("all_shards", "all_nodes", "special").contains(request) && mergesAlike;
      case ALL_NODES -> !usesData && mergesAlike;
      case LOCAL, TRACKING, PUBLISH -> request.equals(NONE) || !usesData;
      case KEYS, BLOCKING, SLOT, WATCH, EXEC ->
          request.equals(NONE) || !usesData || (request.equals("special") && spec.hasKeys());
    };
  }

  private static Set<String> hintsFor(ResponsePolicy response) {
    return switch (response) {
      case SUM -> Set.of("agg_sum");
      case MIN -> Set.of("agg_min", "agg_logical_and", "all_succeeded");
      case SAME -> Set.of("all_succeeded", NONE);
      case ANY -> Set.of("one_succeeded");
      case CURSOR, RANDOM_KEY, INFO -> Set.of("special");
      case COMMAND_LOG -> Set.of("agg_sum", "all_succeeded", NONE);
      case ELEMENTS, ELEMENTS_BY_KEY, SLOT_STATS, MONITOR, SUBSCRIPTION -> Set.of(NONE);
    };
  }

  private static String hint(CommandSpec spec, String prefix) {
    return spec.hints().stream()
        .filter(hint -> hint.startsWith(prefix))
        .map(hint -> hint.substring(prefix.length()))
        .findFirst()
        .orElse(NONE);
  }
}
