package io.trivet.server.crossshard.host;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.server.crossshard.protocol.KeyPrefixes;
import io.trivet.storage.key.PlacementRules;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Chooses the rules that `auto-colocate` adds. It belongs to the node, because each change of the
/// rules ends the epochs of all primaries.
///
/// Threads: any.
public final class AutomaticRules {
  /// Each attempt scans the keys of all shards.
  static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);

  private static final int MAX_EXCLUDED = 1_024;

  /// Patterns that were refused or have been rules, so that a removal is not undone.
  @GuardedBy("this")
  private final SequencedSet<String> excluded = new LinkedHashSet<>();

  @GuardedBy("this")
  private PlacementRules rules = PlacementRules.NONE;

  @GuardedBy("this")
  private @Nullable Long triedNs;

  /// Notes the cluster's rules; returns whether they have changed.
  public synchronized boolean follow(PlacementRules current) {
    if (current.id() == rules.id()) {
      return false;
    }
    rules = current;
    current.patterns().forEach(this::exclude);
    return true;
  }

  /// The pattern to add now, or null. One that covers a rule would undo how that spreads its keys.
  public synchronized @Nullable String choose(List<KeyPrefixes.Count> counts, long nowNs) {
    if (triedNs != null && nowNs - triedNs < INTERVAL_NS) {
      return null;
    }
    for (KeyPrefixes.Count count : counts) {
      String prefix = count.prefix();
      if (count.requests() >= KeyPrefixes.FREQUENT_REQUESTS
          && PlacementRules.isValid(prefix)
          && !excluded.contains(prefix)
          && rules.patterns().stream().noneMatch(pattern -> overlap(prefix, pattern))) {
        triedNs = nowNs;
        return prefix;
      }
    }
    return null;
  }

  /// Whether two patterns agree in all segments that both have.
  private static boolean overlap(String prefix, String pattern) {
    String[] own = prefix.split(":", 0);
    String[] other = pattern.split(":", 0);
    return IntStream.range(0, Math.min(own.length, other.length))
        .allMatch(i -> own[i].equals("*") || mayMatch(own[i], other[i]));
  }

  private static boolean mayMatch(String segment, String pattern) {
    int wildcard = pattern.indexOf('*');
    return wildcard < 0
        ? segment.equals(pattern)
        : segment.startsWith(pattern.substring(0, wildcard));
  }

  /// This pattern is not to be chosen again.
  public synchronized void exclude(String pattern) {
    excluded.addLast(pattern);
    if (excluded.size() > MAX_EXCLUDED) {
      excluded.removeFirst();
    }
  }
}
