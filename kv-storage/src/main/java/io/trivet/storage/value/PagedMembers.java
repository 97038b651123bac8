package io.trivet.storage.value;

import io.trivet.storage.page.Cell;
import io.trivet.storage.page.CellVisitor;
import io.trivet.storage.page.PageTree;
import io.trivet.storage.page.Position;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/// The first tree of a hash, set or sorted set: its elements in the order of their names' hashes.
///
/// So the cursor of a scan is the next hash to look at, and an element that stays from the
/// beginning of a scan to its end is shown exactly once, however the tree changes.
///
/// ```
///  cursor:  times begun anew (5 bits) | order (16 bits) | next hash (32 bits); 0 = start and end
/// ```
///
/// Each copy hashes by a seed of its own. One that gets the cursor of another, after a failover,
/// sees that by the order and begins anew, each time with a step twice as large: so a scan that
/// asks two copies in turn ends too. JavaScript's numbers hold 53 bits.
final class PagedMembers implements SetForm {
  private static final int SEQUENTIAL_SAMPLE_RATIO = 8;

  /// The pages of so many picks of a sample must fit in memory together.
  private static final int RANKS_AT_ONCE = 256;

  private static final int CURSOR_BITS = 53;
  private static final int BEGUN_AT = 48;
  private static final int ORDER_AT = 32;
  private static final int STEP_ANEW = 64;
  private static final int MOST_DOUBLINGS = 24;

  private final PagedForm form;
  private final PageTree tree;
  private final SeededHash hash;

  PagedMembers(PagedForm form) {
    long seed = form.pages().seed();
    this.form = form;
    this.tree = form.pages().tree(0);
    this.hash = seed == Bytes.HASH.seed() ? Bytes.HASH : SeededHash.of(seed);
  }

  PagedForm form() {
    return form;
  }

  PageTree tree() {
    return tree;
  }

  int size() {
    return tree.size();
  }

  /// The sort key of the name `array[from, to)`.
  long keyOf(byte[] array, int from, int to) {
    return Integer.toUnsignedLong(hash.of(array, from, to));
  }

  /// Where the element with this name is, or belongs.
  Position find(byte[] name) {
    return tree.find(keyOf(name, 0, name.length), name);
  }

  /// Notes the cold page that [#find] would meet; returns whether there is none.
  boolean want(byte[] name) {
    return tree.want(keyOf(name, 0, name.length), name);
  }

  /// Inserts or replaces the element that [#find] has just looked for.
  void put(Position position, byte[] name, byte[] payload, long number) {
    if (position.isFound()) {
      tree.replace(position, name, payload, number);
    } else {
      tree.insert(position, keyOf(name, 0, name.length), name, payload, number);
    }
    form.changed(name);
  }

  /// Removes the element that [#find] has just found.
  void remove(Position found, byte[] name) {
    tree.remove(found);
    form.changed(name);
  }

  /// Shows all elements.
  void forEach(Consumer<Cell> visitor) {
    tree.walk(
        0,
        size(),
        false,
        size(),
        cell -> {
          visitor.accept(cell);
          return true;
        });
  }

  /// Shows at least `count` elements, if so many are left, and gives the cursor to go on with; 0 at
  /// the end.
  ///
  /// @param cursor 0 to begin, or what the call before gave
  long scan(long cursor, int count, Consumer<Cell> visitor) {
    if (cursor >>> CURSOR_BITS != 0) {
      return 0;
    }
    long order = keyOf(Cell.NO_BYTES, 0, 0) >>> Short.SIZE;
    int[] left = {Math.max(1, count)};
    long key = Integer.toUnsignedLong((int) cursor);
    long begun = cursor >>> BEGUN_AT;
    if (cursor != 0 && (cursor >>> ORDER_AT & 0xFFFF) != order) {
      key = 0;
      begun = Math.min(begun + 1, MOST_DOUBLINGS);
      left[0] = Math.max(left[0], STEP_ANEW << begun);
    }
    long next =
        walkFrom(
            key,
            left[0],
            cell -> {
              visitor.accept(cell);
              return --left[0] > 0;
            });
    return next == 0 ? 0 : begun << BEGUN_AT | order << ORDER_AT | next;
  }

  /// Shows the elements from a sort key on until the visitor has enough, and then the rest with the
  /// same key as the last. Returns the next key, which is never 0, or 0 at the end.
  ///
  /// @param expected about how many the visitor wants
  long walkFrom(long key, int expected, CellVisitor visitor) {
    long[] lastKey = {-1}; // once the visitor has enough
    long[] nextKey = {0};
    tree.walk(
        tree.rankOf(key, Cell.NO_BYTES, false),
        size(),
        false,
        expected,
        cell -> {
          if (lastKey[0] >= 0 && cell.key() != lastKey[0]) {
            nextKey[0] = cell.key();
          } else if (!visitor.visit(cell)) {
            lastKey[0] = cell.key();
          }
          return nextKey[0] == 0;
        });
    return nextKey[0];
  }

  /// An element, each equally likely. There must be one.
  Position random(RandomGenerator random) {
    return tree.at(randomRank(random), 1);
  }

  /// The same number from the generator gives about the same rank when the size has changed a
  /// little, so a command that is repeated after a cold miss finds the page that was read for it.
  private int randomRank(RandomGenerator random) {
    return (int) Math.unsignedMultiplyHigh(random.nextLong(), size());
  }

  /// Shows `picks` different elements (all, if there are no more), each set of so many equally
  /// likely.
  void sample(RandomGenerator random, int picks, Consumer<Cell> visitor) {
    sample(random, picks, size(), _ -> true, visitor);
  }

  /// The same among only some elements, of which there are `candidates`.
  void sample(
      RandomGenerator random,
      int picks,
      int candidates,
      Predicate<Cell> isCandidate,
      Consumer<Cell> visitor) {
    if (picks > candidates / SEQUENTIAL_SAMPLE_RATIO) {
      SequentialSample sample = new SequentialSample(random, candidates, picks);
      forEach(cell -> {
        if (!sample.isComplete() && isCandidate.test(cell) && sample.takesNext()) {
          visitor.accept(cell);
        }
      });
      return;
    }
    Set<Integer> tried = new HashSet<>();
    Cell cell = new Cell();
    for (int left = picks; left > 0; ) {
      for (int rank : newRanks(random, Math.min(left, RANKS_AT_ONCE), tried)) {
        if (isCandidate.test(tree.at(rank, 1).read(cell))) {
          visitor.accept(cell);
          left--;
        }
      }
    }
  }

  /// So many random ranks that were not tried before, with their pages in memory.
  private List<Integer> newRanks(RandomGenerator random, int count, Set<Integer> tried) {
    List<Integer> ranks = new ArrayList<>(count);
    while (ranks.size() < count) {
      int rank = randomRank(random);
      if (tried.add(rank)) {
        ranks.add(rank);
      }
    }
    form.pages().require(() -> ranks.forEach(rank -> tree.want(rank, rank + 1L)));
    return ranks;
  }
}
