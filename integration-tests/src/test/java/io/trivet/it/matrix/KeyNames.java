package io.trivet.it.matrix;

import java.util.List;

/// Names the keys of one case, and thereby places them on shards.
final class KeyNames {
  /// Hash tags of three different shards. Events affect the shard of the first.
  static final List<String> TAGS = List.of("{a}", "{b}", "{c}");

  /// What all keys of all cases start with.
  static final String PREFIX = "case:";

  /// Keeps the [#untagged] keys of each case together.
  static final String RULE = PREFIX + "untagged:*:";

  private final String prefix;
  private final List<String> tags;
  private final boolean isSpread;
  private int count;

  KeyNames(String caseId, boolean isSpread) {
    this(caseId, isSpread, TAGS);
  }

  private KeyNames(String caseId, boolean isSpread, List<String> tags) {
    this.tags = tags;
    this.prefix = PREFIX + caseId + ":";
    this.isSpread = isSpread;
  }

  /// Names that are spread over the shards unless the [#RULE] is set.
  static KeyNames untagged(String caseId) {
    return new KeyNames("untagged:" + caseId, true, List.of("a", "b", "c"));
  }

  /// A new key. Across shards, all but the second and third share a shard, to exceed its memory.
  String next() {
    int index = count++;
    return prefix + tags.get(isSpread && index < TAGS.size() ? index : 0) + index;
  }

  /// A helper key. Across shards, its shard is not that of the first key.
  String named(String name) {
    return prefix + tags.get(isSpread ? 1 : 0) + name;
  }

  /// The key that a pattern of SORT leads to for an element, or for `*` that pattern.
  String lookup(int pattern, String element) {
    return prefix + (isSpread ? "" : TAGS.getFirst()) + "lookup" + pattern + ":" + element;
  }
}
