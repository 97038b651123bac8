package io.trivet.it.nemesis;

import io.trivet.it.wire.WireReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// Keys in all shards that are written before the faults and never again, so that transfers and
/// clones have files to carry. In the end the cluster must hold each of them, and only once.
///
/// Threads: the test thread.
record Ballast(Scene scene) {
  private static final String PREFIX = "ballast:";
  private static final int KEYS = 256;
  private static final int KEYS_PER_REQUEST = 32;
  private static final int VALUE_BYTES = 32 << 10;

  /// Returns when all keys are acknowledged.
  void write() throws InterruptedException {
    for (int first = 0; first < KEYS; first += KEYS_PER_REQUEST) {
      List<String> words = new ArrayList<>(List.of("MSET"));
      for (int number = first; number < first + KEYS_PER_REQUEST; number++) {
        words.addAll(List.of(PREFIX + number, value(number, VALUE_BYTES)));
      }
      WireReply reply = new ClusterRequests(scene).insist(words);
      if (reply.isError()) {
        throw new IllegalStateException("takes no ballast: " + reply);
      }
    }
  }

  /// Notes a trouble unless all are there.
  void verify() throws InterruptedException {
    ClusterRequests requests = new ClusterRequests(scene);
    List<String> keys = IntStream.range(0, KEYS).mapToObj(number -> PREFIX + number).toList();
    int listed = requests.insist(List.of("KEYS", PREFIX + "*")).children().size();
    List<WireReply> values = requests.insist(Command.behind(List.of("MGET"), keys)).children();
    long intact =
        IntStream.range(0, values.size())
            .filter(number -> values.get(number).text().equals(value(number, VALUE_BYTES)))
            .count();
    if (listed != KEYS || intact != KEYS) {
      scene.note("of %d ballast keys, %d are listed and %d intact".formatted(KEYS, listed, intact));
    }
  }

  /// Bytes that do not compress.
  static String value(int seed, int length) {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
