package io.trivet.cli.node;

import io.trivet.storage.key.PlacementRules;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A key prefix that many recent transactions across shards share, for `kv doctor` and the console.
public record FrequentPrefix(String prefix, long requests) {
  private static final long FREQUENT_REQUESTS = 1_000;
  private static final String FIELD = "cluster_transaction_prefix";
  private static final Pattern VALUE = Pattern.compile("prefix=([^,]+),requests=(\\d{1,15})\\b.*");

  /// Those of a cluster, in alphabetical order.
  ///
  /// @param nodes the INFO fields of each node
  public static List<FrequentPrefix> of(List<Map<String, String>> nodes) {
    Map<String, Long> requests = new TreeMap<>();
    for (Map<String, String> info : nodes) {
      for (int i = 0; info.containsKey(FIELD + i); i++) {
        Matcher field = VALUE.matcher(info.getOrDefault(FIELD + i, ""));
        if (field.matches()) {
          requests.merge(field.group(1), Long.valueOf(field.group(2)), Long::sum);
        }
      }
    }
    return requests.entrySet().stream()
        .filter(each -> each.getValue() >= FREQUENT_REQUESTS)
        .map(each -> new FrequentPrefix(each.getKey(), each.getValue()))
        .toList();
  }

  /// What was counted, without a final period.
  public String finding() {
    return "%d transactions in the last two minutes used keys of several shards that start with %s"
        .formatted(requests, prefix);
  }

  /// What would make them faster.
  ///
  /// @param address of any node
  public String remedy(String address) {
    return PlacementRules.isValid(prefix)
        ? "If those keys fit on one shard, keep them together: kv cluster colocate %s '%s'"
            .formatted(address, prefix)
        : "They are faster with a hash tag, as in %s, if the keys of each tag fit on one shard."
            .formatted(prefix.replaceFirst("([^:]+):+$", "{$1}:"));
  }
}
