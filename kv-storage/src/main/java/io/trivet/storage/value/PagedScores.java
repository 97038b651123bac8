package io.trivet.storage.value;

import io.trivet.storage.page.Cell;
import io.trivet.storage.page.PageTree;
import io.trivet.storage.page.Position;
import java.util.Arrays;

/// The two trees of an expanded sorted set: the score of each member, and the members by score.
///
/// In the first the number is the bits of the score with their bytes reversed, which makes round
/// scores short. In the second the sort key is those bits, changed so that they ascend with the
/// score; -0 has the key of 0. Persistent: never change.
final class PagedScores {
  private static final long NEGATIVE_ZERO = 1;

  private final PagedMembers members;
  private final PageTree order;

  PagedScores(PagedForm form) {
    this.members = new PagedMembers(form);
    this.order = form.pages().tree(1);
  }

  /// The score in the number of a cell of the first tree.
  static double score(long number) {
    return Double.longBitsToDouble(Long.reverseBytes(number));
  }

  /// The number for a score in the first tree.
  static long number(double score) {
    return Long.reverseBytes(Double.doubleToRawLongBits(score));
  }

  /// The sort key for a score in the second tree.
  static long key(double score) {
    return flipNegative(Double.doubleToRawLongBits(score + 0.0));
  }

  private static long flipNegative(long bits) {
    return bits ^ (bits >> 63 >>> 1);
  }

  /// The number for a score in the second tree.
  static long orderedNumber(double score) {
    return Double.compare(score, -0.0) == 0 ? NEGATIVE_ZERO : 0;
  }

  /// The score in a cell of the second tree.
  static double orderedScore(long key, long number) {
    return number == NEGATIVE_ZERO ? -0.0 : Double.longBitsToDouble(flipNegative(key));
  }

  PagedMembers members() {
    return members;
  }

  int size() {
    return members.size();
  }

  double scoreOr(byte[] member, double absent) {
    Position position = members.find(member);
    return position.isFound() ? score(position.number()) : absent;
  }

  /// Notes the cold pages that a change or the rank of a member needs, but for its new score.
  void want(byte[] member) {
    double score = members.want(member) ? scoreOr(member, Double.NaN) : Double.NaN;
    if (!Double.isNaN(score)) {
      want(member, score);
    }
  }

  /// Notes the cold page on which a member belongs with this score.
  void want(byte[] member, double score) {
    order.want(key(score), member);
  }

  /// Notes the cold pages with the ranks `[from, to)`; returns whether there are none.
  boolean wantRanks(int from, int to) {
    return order.want(from, to);
  }

  PutOutcome put(byte[] member, double score) {
    Position position = members.find(member);
    boolean isNew = !position.isFound();
    double former = isNew ? Double.NaN : score(position.number());
    if (former == score) {
      return PutOutcome.SAME;
    }
    members.put(position, member, Cell.NO_BYTES, number(score));
    if (!isNew) {
      removeOrdered(member, former);
    }
    long number = orderedNumber(score);
    order.insert(order.find(key(score), member), key(score), member, Cell.NO_BYTES, number);
    return isNew ? PutOutcome.ADDED : PutOutcome.CHANGED;
  }

  boolean remove(byte[] member) {
    Position position = members.find(member);
    if (!position.isFound()) {
      return false;
    }
    double score = score(position.number());
    members.remove(position, member);
    removeOrdered(member, score);
    return true;
  }

  private void removeOrdered(byte[] member, double score) {
    Position position = order.find(key(score), member);
    if (!position.isFound()) {
      throw new CorruptValueException("a member of a sorted set is missing from its order");
    }
    order.remove(position);
  }

  /// The number of elements before this one.
  int rankOf(double score, byte[] member) {
    return order.rankOf(key(score), member, false);
  }

  /// The number of members before this one, or up to and including it. Members must ascend with
  /// their ranks. The separators in the branches are of use only if all scores are equal.
  int rankOf(byte[] member, boolean isInclusive) {
    long firstKey = size() == 0 ? 0 : order.at(0, 1).key();
    if (size() == 0 || order.at(size() - 1, 1).key() == firstKey) {
      return order.rankOf(firstKey, member, isInclusive);
    }
    int low = 0;
    for (int high = size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(order.at(middle, 1).name(), member) < (isInclusive ? 1 : 0)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// The number of elements with a lower score, or with at most this one.
  int rankOf(double score, boolean isInclusive) {
    return order.rankOf(key(score) + (isInclusive ? 1 : 0), Cell.NO_BYTES, false);
  }

  /// Shows the elements of the ranks `[from, to)`.
  void forEach(int from, int to, boolean isReverse, ScoredVisitor visitor) {
    order.walk(
        from,
        to,
        isReverse,
        to - from,
        cell -> {
          visitor.visit(
              cell.array(), cell.from(), cell.nameTo(), orderedScore(cell.key(), cell.number()));
          return true;
        });
  }
}
