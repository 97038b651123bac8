package io.trivet.it.cluster;

import io.trivet.raft.SlotRange;
import java.util.List;
import java.util.stream.IntStream;
import redis.clients.jedis.util.JedisClusterCRC16;

/// Finds hash tags for ranges of slots.
final class HashTags {
  private static final int PARTS = 12;

  /// One in each twelfth of the slots, so every one of up to six equal shards has some.
  static final List<String> SPREAD = IntStream.range(0, PARTS).mapToObj(HashTags::inPart).toList();

  private HashTags() {}

  /// A tag, with its braces, whose slot is in the range.
  static String in(SlotRange range) {
    return IntStream.iterate(0, number -> number + 1)
        .mapToObj(number -> "{" + number + "}")
        .filter(tag -> range.contains(JedisClusterCRC16.getSlot(tag)))
        .findFirst()
        .orElseThrow();
  }

  private static String inPart(int part) {
    int slots = SlotRange.SLOTS / PARTS;
    return in(new SlotRange(part * slots, (part + 1) * slots - 1));
  }
}
