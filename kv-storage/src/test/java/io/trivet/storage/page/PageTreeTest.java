package io.trivet.storage.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.memory.Native;
import io.trivet.storage.page.TreeModel.Item;
import io.trivet.testing.TestSeeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Trees against a model, while transactions are taken back, checkpoints take their rows in parts,
/// pages are evicted, the trees are opened again, and snapshots are read.
final class PageTreeTest {
  private static final int TRANSACTIONS = 240;

  private record Snapshot(TreeSnapshot cells, RowSource<RuntimeException> rows, List<Item> items) {}

  private final PageStore store = new PageStore();
  private final CountingMeter meter = new CountingMeter();
  private final Deque<Snapshot> snapshots = new ArrayDeque<>();
  private PageSet pages;
  private TreeModel model;
  private boolean isNative;

  static Stream<Arguments> trees() {
    List<PageLimits> limits =
        List.of(new PageLimits(48, 3), new PageLimits(600, 8), PageLimits.DEFAULT);
    return TestSeeds.required(18).stream()
        .mapToInt(Math::toIntExact)
        .mapToObj(
            seed -> Arguments.of(seed, limits.get(seed % 3), seed / 3 % 3 * 4, seed % 2 == 0));
  }

  @ParameterizedTest
  @MethodSource("trees")
  void holdsWhatTheModelHolds(int seed, PageLimits limits, int keyBytes, boolean becomesNative) {
    Random random = new Random(seed);
    long allocatedBytes = Native.allocatedBytes();
    model = new TreeModel(random, store);
    PageSet first = new PageSet(limits, seed);
    first.addTree(keyBytes);
    use(first);
    for (int step = 0; step < TRANSACTIONS; step++) {
      isNative = becomesNative && step > 5;
      use(pages);
      transact(random, step % 120 < 65, 12 + limits.fanout() / 6);
      assertThat(meter.nativeBytes())
          .as("with the leaves that only snapshots have")
          .isEqualTo(Native.allocatedBytes() - allocatedBytes);
      upkeep(random);
    }
    assertThat(store.take(pages, Long.MAX_VALUE)).isTrue();
    checkStored();
    pages.free();
    snapshots.forEach(PageTreeTest::check);
    assertThat(List.of(pages.memory().heapBytes(), meter.heapBytes(), meter.nativeBytes()))
        .containsOnly(0L);
    assertThat(Native.allocatedBytes()).isEqualTo(allocatedBytes);
  }

  private void use(PageSet next) {
    pages = next;
    model.use(next);
    if (isNative) {
      next.useNativeMemory(meter);
    }
  }

  private void transact(Random random, boolean isGrowing, int mostChanges) {
    List<Runnable> undo = new ArrayList<>();
    for (int changes = random.nextInt(mostChanges); changes >= 0; changes--) {
      undo.add(model.change(isGrowing));
    }
    if (random.nextInt(4) == 0) {
      undo.reversed().forEach(Runnable::run);
    }
    assertThat(pages.tree(0).size()).isEqualTo(model.items().size());
    if (random.nextInt(8) > 0) {
      pages.repair();
      TreeAudit.check(pages);
    }
    long nativeBytes = snapshots.isEmpty() ? meter.nativeBytes() : pages.nativeBytes();
    assertThat(meter.heapBytes() + nativeBytes).isEqualTo(pages.meteredBytes());
  }

  private void upkeep(Random random) {
    int leafBytes = pages.limits().leafBytes();
    if (random.nextBoolean() && store.take(pages, 1L << random.nextInt(22))) {
      if (random.nextInt(6) == 0) {
        checkStored();
        pages.free();
        use(store.open());
      }
    }
    if (random.nextInt(3) == 0) {
      pages.evict(random.nextInt(300 * leafBytes), store.durableRound());
    }
    if (random.nextInt(25) == 0) {
      TreeSnapshot cells = new TreeSnapshot(pages.tree(0));
      snapshots.add(new Snapshot(cells, store.frozen(), List.copyOf(model.items())));
    }
    if (!snapshots.isEmpty() && random.nextInt(30) == 0) {
      check(snapshots.remove());
    }
    if (random.nextInt(6) == 0) {
      checkWalk(random);
    }
  }

  private void checkWalk(Random random) {
    int to = random.nextInt(model.items().size() + 1);
    int from = Math.max(0, to - random.nextInt(100));
    boolean isReverse = random.nextBoolean();
    List<Item> expected = model.items().subList(from, to);
    List<Item> walked = new ArrayList<>();
    store.serve(pages);
    pages.tree(0).walk(from, to, isReverse, random.nextInt(50), cell -> walked.add(Item.of(cell)));
    pages.reader(null);
    assertThat(walked).isEqualTo(isReverse ? expected.reversed() : expected);
  }

  private void checkStored() {
    PageSet stored = store.openWhole();
    TreeAudit.check(stored);
    PageTree tree = stored.tree(0);
    List<Item> items = new ArrayList<>();
    tree.walk(0, tree.size(), false, 1, cell -> items.add(Item.of(cell)));
    assertThat(items).isEqualTo(model.items());
    long[] bytes = {0};
    stored.forEachNode(node -> bytes[0] += node instanceof Leaf leaf ? leaf.usedBytes() : 0);
    assertThat(tree.bytes()).isEqualTo(bytes[0]).isEqualTo(pages.contentBytes());
    if (tree.keyBytes() > 0) {
      assertThat(
              items.stream()
                  .mapToInt(item -> tree.rankOf(item.key(), item.name().array(), false))
                  .toArray())
          .isEqualTo(IntStream.range(0, items.size()).toArray());
    }
  }

  private static void check(Snapshot snapshot) {
    List<Item> items = new ArrayList<>();
    try (TreeSnapshot cells = snapshot.cells) {
      for (boolean isMore = true; isMore; ) {
        isMore = cells.nextLeaf(snapshot.rows, cell -> items.add(Item.of(cell)));
      }
    }
    assertThat(items).isEqualTo(snapshot.items);
  }

  @Test
  void aLookUpReadsOnePageOfEachLevelAlsoAtTenTimesTheCells() {
    assertThat(List.of(pagesRead(200), pagesRead(2000), pagesRead(20_000), pagesRead(200_000)))
        .as("header, branches and one leaf")
        .containsExactly(3, 3, 4, 4);
  }

  private static int pagesRead(int cells) {
    PageStore rows = new PageStore();
    rows.take(ascending(PageLimits.DEFAULT, cells), Long.MAX_VALUE);
    PageSet cold = rows.open();
    rows.serve(cold);
    assertThat(cold.tree(0).rankOf(cells / 3, Cell.NO_BYTES, false)).isEqualTo(cells / 3);
    return rows.reads();
  }

  private static PageSet ascending(PageLimits limits, int cells) {
    PageSet pages = new PageSet(limits, 0);
    PageTree tree = pages.addTree(Long.BYTES);
    byte[] payload = new byte[20];
    for (int key = 0; key < cells; key++) {
      tree.insert(tree.find(key, Cell.NO_BYTES), key, Cell.NO_BYTES, payload, 0);
    }
    return pages;
  }

  @Test
  void onlyPagesOfADurableRoundThatNobodyHasPinnedAreEvicted() {
    pages = ascending(PageLimits.DEFAULT, 1000);
    assertThat(pages.evict(Integer.MAX_VALUE, 9)).isZero();
    store.take(pages, Long.MAX_VALUE);
    assertThat(pages.canEvict(0)).isFalse();
    assertThat(pages.evict(Integer.MAX_VALUE, 0)).isZero();
    Leaf pinned = pages.tree(0).at(500, 1).leaf();
    pinned.pin();
    assertThat(pages.evict(Integer.MAX_VALUE, 1)).isGreaterThan(25_000);
    assertThat(pages.tree(0).at(500, 1).key()).isEqualTo(500);
    assertThatThrownBy(() -> pages.tree(0).at(0, 1)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void theBranchesOfAnOpenCutStayInMemory() {
    pages = ascending(new PageLimits(48, 3), 100);
    store.take(pages, Long.MAX_VALUE);
    assertThat(pages.tree(0).cut(true, 70).cells()).isEqualTo(70);
    pages.evict(Integer.MAX_VALUE, store.durableRound());
    store.take(pages, Long.MAX_VALUE);
    assertThat(store.openWhole().tree(0).size()).isEqualTo(30);
  }

  @Test
  void aSnapshotThatIsClosedUnreadFreesWhatItShared() {
    long allocatedBytes = Native.allocatedBytes();
    pages = ascending(PageLimits.DEFAULT, 1000);
    pages.useNativeMemory(meter);
    TreeSnapshot snapshot = new TreeSnapshot(pages.tree(0));
    assertThat(Native.allocatedBytes()).isEqualTo(allocatedBytes + meter.nativeBytes());
    pages.free();
    assertThat(Native.allocatedBytes()).isGreaterThan(allocatedBytes);
    snapshot.close();
    assertThat(Native.allocatedBytes()).isEqualTo(allocatedBytes);
  }

  /// All children of a branch share one row here, which reading cannot tell.
  @Test
  void ranksNearTheLargestIntDoNotOverflow() {
    PageLimits limits = PageLimits.DEFAULT;
    byte[] leaf = new byte[2 * 1000];
    for (int cell = 0; cell < 1000; cell++) {
      leaf[2 * cell] = 1;
      leaf[2 * cell + 1] = (byte) (cell % 100 + 1);
    }
    List<byte[]> rows = new ArrayList<>(List.of(leaf));
    PageRef top = new PageRef(1, 1000, 4000, PageRef.checksum(leaf));
    PageTree scratch = new PageSet(limits, 0).addTree(0);
    for (int height = 1; height <= 3; height++) {
      Branch branch = new Branch(scratch, height);
      for (int child = 0; child < limits.fanout(); child++) {
        branch.insert(child, Node.cold(scratch, height - 1, top), 0, Cell.NO_BYTES);
      }
      byte[] row = BranchRow.encode(branch, 0);
      rows.add(row);
      top = new PageRef(rows.size(), branch.count, row.length, PageRef.checksum(row));
    }
    int size = top.count();
    byte[] header =
        new HeaderRow(limits, 0, 5, 0, List.of(new HeaderRow.Root(0, 3, 4L * size, top))).encode();
    RowSource<RuntimeException> source = name -> name.length == 0 ? header : rows.get(name[7] - 1);
    pages = PageSet.open(source);
    pages.load(source, () -> {});
    pages.reader((cold, _) -> cold.forEach(page -> pages.load(page, source.read(page.row()))));
    PageTree tree = pages.tree(0);
    assertThat(size).isEqualTo(2_097_152_000);
    tree.insertAt(size, Cell.NO_BYTES, 777);
    tree.insertAt(size - 1, Cell.NO_BYTES, 555);
    List<Long> last = new ArrayList<>();
    tree.walk(0, size + 2, true, size, cell -> last.add(cell.number()) && last.size() < 4);
    assertThat(last).containsExactly(777L, 100L, 555L, 99L);
    Position far = tree.at(2_000_000_041, 1);
    assertThat(far.number()).isEqualTo(42);
    assertThat(far.leaf().firstRank()).isEqualTo(2_000_000_000);
    assertThat(tree.want(size + 1L, size + (long) Integer.MAX_VALUE)).isTrue();
    assertThat(tree.cut(false, 1_000_041).cells()).isEqualTo(1_000_002);
    assertThat(tree.size()).isEqualTo(size - 1_000_000);
  }
}
