package io.trivet.cli.cluster;

import io.trivet.cli.node.RoundTrips;
import io.trivet.cli.node.SideBySide;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.map.ClusterMap;
import io.trivet.server.cluster.ConfiguredUsers;
import io.trivet.storage.key.PlacementRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/// The settings of a new map. Where the files of the nodes differ the value that promises most
/// counts, so that no shard keeps less than any file asks for; but the peer version is the one that
/// all know.
final class SharedSettings {
  /// The values that are no numbers; of those of one directive the later promises more.
  private static final List<String> WORDS =
      List.of("no", "everysec", "always", "primary", "in-sync");

  /// The default prefixes of arq, Bee-Queue, Bull and BullMQ, Celery, Dramatiq, Resque and RQ.
  static final PlacementRules DEFAULT_RULES =
      PlacementRules.initial(
          List.of("arq:", "bq:*:", "bull:*:", "celery$", "dramatiq", "resque:", "rq:", "unacked"));

  private SharedSettings() {}

  /// The settings of a cluster without data, which gets placement rules for common job libraries.
  static SortedMap<String, String> withDefaultRules(List<Founder> founders) {
    SortedMap<String, String> shared = of(founders);
    if (founders.stream().allMatch(each -> peerVersion(each) >= PeerVersions.WITH_LARGE_REQUESTS)) {
      shared.put(ClusterMap.PLACEMENT_RULES, DEFAULT_RULES.toString());
    }
    return shared;
  }

  /// Adds the measured `round-trip-ms` to the settings of a new map, unless a node sets its own.
  static SortedMap<String, String> withRoundTrip(
      SortedMap<String, String> shared, List<Founder> founders) {
    String setting = ClusterMap.DIRECTIVE_PREFIX + RoundTrips.DIRECTIVE;
    if (founders.stream()
        .allMatch(each ->
            peerVersion(each) >= PeerVersions.WITH_READ_LEASES
                && !each.settings().containsKey(setting))) {
      int ms =
          RoundTrips.proposal(
              Collections.max(SideBySide.ask(founders, each -> each.roundTripMs(founders))));
      if (ms > 0) {
        shared.put(setting, "1:" + ms); // set by the first version of the map
      }
    }
    return shared;
  }

  /// What all shards of these nodes begin with, by name.
  static SortedMap<String, String> of(List<Founder> founders) {
    SortedMap<String, String> shared = new TreeMap<>();
    for (Founder founder : founders) {
      founder.settings().forEach((name, value) -> shared.merge(name, value, merging(name)));
    }
    shared.remove(ClusterMap.PEER_VERSION);
    int version =
        founders.stream().mapToInt(SharedSettings::peerVersion).min().orElse(PeerVersions.FIRST);
    if (version > PeerVersions.FIRST) {
      shared.put(ClusterMap.PEER_VERSION, Integer.toString(version));
    }
    if (version < PeerVersions.WITH_RECOVERY) {
      shared.remove(ConfiguredUsers.USERS);
    }
    if (version < PeerVersions.WITH_ROSTER) {
      shared.keySet().removeIf(SharedSettings::isDirective);
    }
    shared.keySet().removeAll(disputedDirectives(founders));
    return shared;
  }

  /// Whether a setting holds the value of a cluster-wide directive.
  static boolean isDirective(String setting) {
    return setting.startsWith(ClusterMap.DIRECTIVE_PREFIX);
  }

  /// No value of these is the safe one: an eviction policy of one node must not spread.
  private static List<String> disputedDirectives(List<Founder> founders) {
    return founders.stream()
        .flatMap(founder -> founder.settings().keySet().stream())
        .filter(SharedSettings::isDirective)
        .distinct()
        .filter(name ->
            founders.stream().map(each -> each.settings().getOrDefault(name, "")).distinct().count()
                > 1)
        .toList();
  }

  /// Each node adds its own record of the users that it is configured with.
  private static BinaryOperator<String> merging(String name) {
    return name.equals(ConfiguredUsers.USERS)
        ? (one, other) -> one + " " + other
        : SharedSettings::most;
  }

  private static int peerVersion(Founder founder) {
    return rank(founder.settings().getOrDefault(ClusterMap.PEER_VERSION, "1"));
  }

  /// A line for each value of a node that does not count.
  static List<String> overruled(List<Founder> founders) {
    List<String> lines = new ArrayList<>();
    of(founders)
        .forEach((name, value) -> {
          for (Founder founder : founders) {
            String own = founder.settings().getOrDefault(name, value);
            if (name.equals("users")) { // with hashes of passwords, which are not shown
              if (!value.equals(founder.settings().get(name))) {
                lines.add(
                    "All nodes get the users of the first that has any, though %s has others."
                        .formatted(founder.node().id()));
              }
            } else if (!own.equals(value)
                && !name.equals(ClusterMap.PEER_VERSION)
                && !name.equals(ConfiguredUsers.USERS)
                && !value.equals("everysec")) { // or no: each disk's own affair
              lines.add(
                  "All shards begin with %s %s, though %s says %s."
                      .formatted(name, value, founder.node().id(), own));
            }
          }
        });
    for (String setting : disputedDirectives(founders)) {
      lines.add(
          "The nodes differ in %s, and each keeps its value until you set it with CONFIG SET."
              .formatted(setting.substring(ClusterMap.DIRECTIVE_PREFIX.length())));
    }
    return lines;
  }

  private static String most(String one, String other) {
    return rank(other) > rank(one) ? other : one;
  }

  private static int rank(String value) {
    return value.matches("\\d{1,9}") ? Integer.parseInt(value) : WORDS.indexOf(value);
  }
}
