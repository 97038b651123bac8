package io.trivet.server.crossshard.protocol;

import static java.util.concurrent.TimeUnit.MINUTES;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The most frequent common prefixes of the keys of recent transactions. A placement rule for such
/// a prefix would keep those transactions within one shard (ADR 0097).
///
/// It counts by the Misra-Gries algorithm, which loses at most 1/33 of all requests. Those that
/// share a transaction are sampled.
///
/// Threads: any.
public final class KeyPrefixes {
  /// A prefix with this count deserves a placement rule.
  public static final long FREQUENT_REQUESTS = 1_000;

  private static final int MOST_COUNTERS = 32;
  private static final int MOST_REPORTED = 5;
  private static final int MOST_BYTES = 128;
  private static final int MOST_NAME_BYTES = 20;
  private static final int MAX_DIGITS_AND_DOTS = 2;
  private static final long PERIOD_MS = MINUTES.toMillis(1);

  /// A prefix and its count.
  ///
  /// @param prefix ends with a colon, and contains only letters, digits and `._-*:`
  public record Count(String prefix, long requests) {}

  @GuardedBy("this")
  private Map<String, Long> current = new HashMap<>();

  @GuardedBy("this")
  private Map<String, Long> previous = new HashMap<>();

  @GuardedBy("this")
  private long period;

  /// Counts requests like this one, unless its keys share no prefix that ends with a colon. No rule
  /// would move a key that has a hash tag.
  ///
  /// @param keys at least one
  void add(List<Bytes> keys, int requests, long nowMs) {
    String prefix = commonPrefix(keys);
    for (int i = 0; i < requests && !prefix.isEmpty(); i++) {
      count(prefix, nowMs);
    }
  }

  private static String commonPrefix(List<Bytes> keys) {
    Bytes first = keys.getFirst();
    int length = Math.min(first.length(), MOST_BYTES);
    for (Bytes key : keys) {
      if (Slot.hasTag(key.array())) {
        return "";
      }
      int same = 0;
      while (same < Math.min(length, key.length()) && key.at(same) == first.at(same)) {
        same++;
      }
      length = same;
    }
    StringBuilder prefix = new StringBuilder();
    for (int from = 0, at = 0; at < length; at++) {
      if (first.at(at) == ':') {
        Bytes segment = first.slice(from, at);
        prefix.append(isName(segment, from == 0) ? segment.toString() : "*").append(':');
        from = at + 1;
      }
    }
    // Such a prefix, as Django's ":1:", stands for all keys of an application.
    boolean isNameless = prefix.indexOf(":") == 0 && prefix.chars().noneMatch(Character::isLetter);
    return isNameless ? "" : prefix.toString();
  }

  /// Any other segment may be an id, an address or a token, and is shown as `*`. The first may also
  /// be like `v2` or `my.app`.
  private static boolean isName(Bytes segment, boolean isFirst) {
    int extras = isFirst && !segment.isEmpty() && segment.at(0) >= 'A' ? MAX_DIGITS_AND_DOTS : 0;
    for (byte b : segment.array()) {
      if (((b >= '0' && b <= '9') || b == '.') && extras-- > 0) {
        continue;
      }
      if (!((b >= 'a' && b <= 'z') || (b >= 'A' && b <= 'Z') || b == '_' || b == '-')) {
        return false;
      }
    }
    return segment.length() <= MOST_NAME_BYTES;
  }

  private synchronized void count(String prefix, long nowMs) {
    advance(nowMs);
    if (current.size() < MOST_COUNTERS || current.containsKey(prefix)) {
      current.merge(prefix, 1L, Long::sum);
    } else {
      current.replaceAll((_, requests) -> requests - 1);
      current.values().removeIf(requests -> requests == 0);
    }
  }

  /// Drops the counts that a new rule with this pattern has made obsolete.
  public synchronized void forget(String pattern) {
    current.keySet().removeIf(prefix -> prefix.startsWith(pattern));
    previous.keySet().removeIf(prefix -> prefix.startsWith(pattern));
  }

  /// The most frequent prefixes of this and the previous minute, the highest count first.
  public synchronized List<Count> top(long nowMs) {
    advance(nowMs);
    Map<String, Long> both = new HashMap<>(previous);
    current.forEach((prefix, requests) -> both.merge(prefix, requests, Long::sum));
    return both.entrySet().stream()
        .map(each -> new Count(each.getKey(), each.getValue()))
        .sorted(Comparator.comparingLong(Count::requests).reversed().thenComparing(Count::prefix))
        .limit(MOST_REPORTED)
        .toList();
  }

  /// Threads read the clock in any order, so the previous period does not count as a new one.
  @GuardedBy("this")
  private void advance(long nowMs) {
    long now = nowMs / PERIOD_MS;
    if (now != period && now != period - 1) {
      previous = now == period + 1 ? current : new HashMap<>();
      current = new HashMap<>();
      period = now;
    }
  }
}
