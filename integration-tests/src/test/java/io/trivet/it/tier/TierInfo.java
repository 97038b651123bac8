package io.trivet.it.tier;

import io.trivet.it.group.Patience;
import io.trivet.it.mirror.TestSite;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// The tiering fields of a node's INFO.
record TierInfo(int port) {
  private static final String PREFIX = "trivet_tier_";

  long get(String field) throws IOException {
    return lines()
        .filter(line -> line.startsWith(field + ":"))
        .mapToLong(line -> Long.parseLong(line.substring(field.length() + 1)))
        .findAny()
        .orElseThrow();
  }

  /// The requests for values.
  long reads() throws IOException {
    return (long)
        new TestSite(port)
            .ask("METRICS")
            .lines()
            .filter(line -> line.startsWith(PREFIX + "reads_total"))
            .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
            .sum();
  }

  /// Waits until there have been [#reads], and then none for a while.
  void awaitLastRead() {
    AtomicLong last = new AtomicLong();
    AtomicLong changedNs = new AtomicLong();
    Patience.until(
        () -> "reads that end",
        () -> {
          long now = reads();
          if (last.getAndSet(now) != now) {
            changedNs.set(System.nanoTime());
          }
          return now > 0 && System.nanoTime() - changedNs.get() > TimeUnit.SECONDS.toNanos(15);
        });
  }

  void await(String field, LongPredicate isReached) {
    String[] seen = {""};
    Patience.until(
        () -> field + " in " + seen[0],
        () -> {
          seen[0] = lines().toList().toString();
          return isReached.test(get(field));
        });
  }

  private Stream<String> lines() throws IOException {
    return new TestSite(port)
        .ask("INFO persistence")
        .lines()
        .filter(line -> line.startsWith(PREFIX))
        .map(line -> line.substring(PREFIX.length()));
  }
}
