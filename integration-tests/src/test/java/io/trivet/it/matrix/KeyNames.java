package io.trivet.it.matrix;

import java.util.List;

/// Names the keys of one case, and thereby places them on shards.
final class KeyNames {
  /// Hash tags of three different shards. Events affect the shard of the first.
  static final List<String> TAGS = List.of("{a}", "{b}", "{c}");

  /// What all keys of all cases start with.
  static final String PREFIX = "case:";

  private final String prefix;
  private final boolean isSpread;
  private int count;

  KeyNames(String caseId, boolean isSpread) {
    this.prefix = PREFIX + caseId + ":";
    this.isSpread = isSpread;
  }

  /// A new key. Across shards, all but the second and third share a shard, to exceed its memory.
  String next() {
    int index = count++;
    return prefix + TAGS.get(isSpread && index < TAGS.size() ? index : 0) + index;
  }

  /// A helper key. Across shards, its shard is not that of the first key.
  String named(String name) {
    return prefix + TAGS.get(isSpread ? 1 : 0) + name;
  }

  /// The key that a pattern of SORT leads to for an element, or for `*` that pattern.
  String lookup(int pattern, String element) {
    return prefix + (isSpread ? "" : TAGS.getFirst()) + "lookup" + pattern + ":" + element;
  }
}
