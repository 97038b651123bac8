package io.trivet.server.command.zset;

import io.trivet.server.command.IndexRange;
import io.trivet.storage.value.ScoredVisitor;
import io.trivet.storage.value.ZSetValue;

/// What ZRANGE and its relatives show: a range, read from one of its ends, of which the client
/// wants `count` elements (all, if that is negative) behind the first `offset`.
record ElementQuery(ElementRange range, boolean isReverse, long offset, long count) {

  /// All of a range.
  static ElementQuery all(ElementRange range, boolean isReverse) {
    return new ElementQuery(range, isReverse, 0, -1);
  }

  /// Shows the elements wanted.
  void forEach(ZSetValue zset, ScoredVisitor visitor) {
    IndexRange wanted = ranks(zset);
    if (isReverse) {
      zset.forEachReverse(wanted.from(), wanted.to(), visitor);
    } else {
      zset.forEach(wanted.from(), wanted.to(), visitor);
    }
  }

  /// The ranks of the elements wanted.
  IndexRange ranks(ZSetValue zset) {
    IndexRange all = range.in(zset, isReverse);
    if (offset < 0 || offset >= all.size()) {
      return new IndexRange(0, 0);
    }
    int skipped = (int) offset;
    int left = all.size() - skipped;
    int wanted = count < 0 ? left : (int) Math.min(count, left);
    int from = isReverse ? all.to() - skipped - wanted : all.from() + skipped;
    return new IndexRange(from, from + wanted);
  }
}
