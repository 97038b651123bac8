package io.trivet.it.cluster;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/// The keys that one client writes to one shard, each once, and what its reads of them have to
/// show.
///
/// Threads: one that writes, one that reads, and the test's.
final class ShardKeys {
  /// The default of `replica-max-staleness-ms`.
  private static final long STANDBY_AGE_NS = TimeUnit.SECONDS.toNanos(5);

  private record Write(String key, long acknowledgedNs) {}

  private final ClusterClient client;
  private final String prefix;
  private final long allowedAgeNs;
  private final List<Write> writes = new CopyOnWriteArrayList<>();
  private final List<String> wrongReads = new CopyOnWriteArrayList<>();
  private int nextNumber;

  /// @param prefix of all keys, with a hash tag
  ShardKeys(ClusterClient client, ClientMode mode, String prefix) {
    this.client = client;
    this.prefix = prefix;
    this.allowedAgeNs = mode == ClientMode.STANDBY_READS ? STANDBY_AGE_NS : 0;
  }

  /// What is written to a key.
  static String valueAt(String key) {
    return "of " + key;
  }

  /// Writes a new key. One that fails may be there or not, and is never used again.
  void write() {
    String key = prefix + nextNumber++;
    client.set().accept(key, valueAt(key));
    writes.add(new Write(key, System.nanoTime()));
  }

  /// Reads a key that was acknowledged: the newest as often as all others together.
  ///
  /// @throws IllegalStateException if there is none yet
  void read() {
    int count = writes.size();
    if (count == 0) {
      throw new IllegalStateException("nothing is written yet");
    }
    Write write = writes.get(Math.min(count - 1, ThreadLocalRandom.current().nextInt(2 * count)));
    long ageNs = System.nanoTime() - write.acknowledgedNs();
    String value = client.get().apply(write.key());
    if (value == null ? ageNs >= allowedAgeNs : !value.equals(valueAt(write.key()))) {
      wrongReads.add("%s is %s, %,d ns after its write".formatted(write.key(), value, ageNs));
    }
  }

  /// The keys that have to be there.
  List<String> acknowledged() {
    return writes.stream().map(Write::key).toList();
  }

  /// One text for each read that showed what it must not.
  List<String> wrongReads() {
    return List.copyOf(wrongReads);
  }
}
