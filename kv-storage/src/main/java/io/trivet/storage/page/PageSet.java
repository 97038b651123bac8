package io.trivet.storage.page;

import io.trivet.storage.Invariant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The trees of one collection, with their memory and their rows.
///
/// It begins on the heap, where it may simply be forgotten. After [#useNativeMemory] its owner must
/// [#free] it.
public final class PageSet {
  private static final int OBJECTS_BYTES = 200;
  private static final int TREE_BYTES = 112;

  private final PageMemory memory;
  private final PageCache cache = new PageCache();
  private final PageRows rows;
  private final long seed;
  private final List<PageTree> trees = new ArrayList<>(2);
  private long note;
  private boolean isHeaderChanged;
  private @Nullable Set<Page> wanted;
  private @Nullable PageReader reader;

  /// No trees yet.
  ///
  /// @param seed of the hash by which its owner orders cells
  public PageSet(PageLimits limits, long seed) {
    this(limits, seed, Node.NO_ID + 1);
  }

  private PageSet(PageLimits limits, long seed, long nextId) {
    this.memory = new PageMemory(limits);
    this.rows = new PageRows(memory, cache, nextId);
    this.seed = seed;
  }

  /// The stored trees, of which no page is read yet.
  ///
  /// @throws CorruptPageException if the header row is missing or invalid
  public static <X extends Exception> PageSet open(RowSource<X> source) throws X {
    HeaderRow header = HeaderRow.decode(source.read(Cell.NO_BYTES));
    PageSet pages = new PageSet(header.limits(), header.seed(), header.nextId());
    pages.note = header.note();
    for (HeaderRow.Root root : header.roots()) {
      pages.trees.add(
          new PageTree(pages, root.keyBytes(), root.height(), root.ref(), root.bytes()));
    }
    return pages;
  }

  /// Reads the roots, which must be in memory before a tree is used, and what `naming` wants.
  ///
  /// @throws CorruptPageException if a row is missing or wrong
  public <X extends Exception> void load(RowSource<X> source, Runnable naming) throws X {
    List<Page> cold =
        trees.stream().map(PageTree::root).filter(Node::isCold).map(Page.class::cast).toList();
    do {
      for (Page page : cold) {
        load(page, source.read(page.row()));
      }
      naming.run();
      cold = takeWanted();
    } while (!cold.isEmpty());
  }

  /// An independent copy of a native set, which its owner must [#free]. It reads no page: the two
  /// share their leaves until one changes, and the copy has the same cold pages, in the same rows.
  ///
  /// @param durableRound as [#evict] has it
  public PageSet fork(PageMeter meter, int durableRound) {
    var _ = cache.evictableCount(durableRound);
    PageSet fork = new PageSet(limits(), seed, rows.nextId());
    fork.memory.useNative(meter);
    fork.note = note;
    fork.isHeaderChanged = isHeaderChanged;
    fork.rows.deleteLike(rows);
    fork.cache.addCold(cache.coldCount());
    trees.forEach(tree -> fork.trees.add(new PageTree(fork, tree)));
    return fork;
  }

  /// Its own cold pages that have the same rows as these pages of a [#fork].
  public List<Page> coldLike(List<Page> forked) {
    Set<Long> ids = forked.stream().map(page -> ((Node) page).id).collect(Collectors.toSet());
    List<Page> found = new ArrayList<>();
    forEachNode(node -> {
      if (node instanceof Branch branch) {
        branch.findCold(ids, found);
      }
    });
    return found;
  }

  /// Adds an empty tree whose sort keys have 0, 4 or 8 bytes.
  public PageTree addTree(int keyBytes) {
    trees.add(new PageTree(this, keyBytes));
    return trees.getLast();
  }

  public int treeCount() {
    return trees.size();
  }

  /// A tree, by the order in which they were added.
  public PageTree tree(int index) {
    return trees.get(index);
  }

  public long seed() {
    return seed;
  }

  public PageLimits limits() {
    return memory.limits();
  }

  /// A number that the owner keeps in the header row; 0 at first.
  public long note() {
    return note;
  }

  /// Changes [#note()].
  public void note(long value) {
    isHeaderChanged |= note != value;
    note = value;
  }

  // Memory

  /// The heap that it takes, but for what its [PageMeter] has heard of.
  public long unmeteredBytes() {
    long bytes = OBJECTS_BYTES + (long) TREE_BYTES * trees.size();
    return memory.isNative() ? bytes : bytes + memory.heapBytes();
  }

  /// The heap and native memory that its [PageMeter] has heard of.
  public long meteredBytes() {
    return memory.isNative() ? memory.heapBytes() + memory.nativeBytes() : 0;
  }

  /// The native memory that it takes.
  public long nativeBytes() {
    return memory.nativeBytes();
  }

  /// The part of [#nativeBytes] that a fork or a snapshot has too, which the meter counts once.
  public long sharedBytes() {
    long[] bytes = {0};
    forEachNode(node ->
        bytes[0] += node instanceof Leaf leaf && !leaf.isCold() ? leaf.cells().sharedBytes() : 0);
    return bytes[0];
  }

  /// The bytes of all cells, in memory or not.
  public long contentBytes() {
    long bytes = 0;
    for (int i = 0; i < trees.size(); i++) {
      bytes += trees.get(i).bytes();
    }
    return bytes;
  }

  /// The [#contentBytes] of a stored collection, from its header row alone; 0 if that is gone.
  ///
  /// @throws CorruptPageException if the row is invalid
  public static <X extends Exception> long storedContentBytes(RowSource<X> source) throws X {
    byte[] row = source.read(Cell.NO_BYTES);
    return row == null
        ? 0
        : HeaderRow.decode(row).roots().stream().mapToLong(HeaderRow.Root::bytes).sum();
  }

  /// Another meter counts its memory from now on. It must share no leaf with a fork.
  public void moveTo(PageMeter meter) {
    memory.moveTo(meter);
  }

  /// Moves the leaves to native memory, unless they are there.
  ///
  /// @param meter counts the memory of all pages from now on
  public void useNativeMemory(PageMeter meter) {
    if (!memory.isNative()) {
      memory.useNative(meter);
      forEachNode(node -> {
        if (node instanceof Leaf leaf && !leaf.isCold()) {
          leaf.cells().shrink();
        }
      });
    }
  }

  /// Frees all pages. Any later use of a tree throws.
  public void free() {
    rows.forget();
    forEachNode(node -> {
      if (node.state != Node.State.DROPPED) {
        node.drop();
      }
    });
  }

  /// Whether [#repair] has something to do.
  public boolean needsRepair() {
    for (int i = 0; i < trees.size(); i++) {
      if (trees.get(i).repair().isDue()) {
        return true;
      }
    }
    return false;
  }

  /// Frees and merges what removals have left. No earlier change can be taken back after it.
  public void repair() {
    for (int i = 0; i < trees.size(); i++) {
      if (trees.get(i).repair().isDue()) {
        isHeaderChanged = true;
        trees.get(i).repair().run();
      }
    }
  }

  /// Whether a [Cut] may still be put back.
  public boolean hasOpenCut() {
    return trees.stream().anyMatch(tree -> !tree.repair().detachedNodes().isEmpty());
  }

  // Cold pages

  public boolean hasColdPages() {
    return cache.coldCount() > 0;
  }

  /// Sets who reads cold pages from now on; with null nobody may need one.
  public void reader(@Nullable PageReader newReader) {
    reader = newReader;
    wanted = null;
  }

  /// Reads cold pages until `naming`, which calls the trees' `want` methods, notes no more.
  public void require(Runnable naming) {
    for (boolean isContinued = false; hasColdPages(); isContinued = true) {
      naming.run();
      List<Page> cold = takeWanted();
      if (cold.isEmpty()) {
        return;
      }
      read(cold, isContinued);
    }
  }

  /// Notes all cold pages whose parent is in memory, also those of a [Cut] that may be put back.
  public void wantAll() {
    for (PageTree tree : trees) {
      tree.want(0, tree.size());
      tree.repair().detachedNodes().forEach(this::wantAll);
    }
  }

  private void wantAll(Node node) {
    if (want(node) && node instanceof Branch branch) {
      for (int child = 0; child < branch.width(); child++) {
        wantAll(branch.node(child));
      }
    }
  }

  /// The pages that were noted since the last call.
  public List<Page> takeWanted() {
    List<Page> cold = wanted == null ? List.of() : List.copyOf(wanted);
    wanted = null;
    return cold;
  }

  /// Whether this very page is one of its own, and cold.
  public boolean lacks(Page page) {
    return page instanceof Node node && node.tree.pages().equals(this) && node.isCold();
  }

  /// Gives a page that it [#lacks] the value of its row.
  ///
  /// @throws CorruptPageException if there is none, or it is another page's
  public void load(Page page, byte @Nullable [] row) {
    cache.load((Node) page, row);
  }

  /// Whether [#evict(long, int)] may find a page.
  public boolean canEvict(int durableRound) {
    return cache.evictableCount(durableRound) > trees.size();
  }

  /// Evicts about so many bytes of the pages that were not used for longest; returns how many.
  ///
  /// @param durableRound up to which the store keeps what [#takeRows] has shown
  public long evict(long bytes, int durableRound) {
    if (hasOpenCut()) {
      return 0; // the repair finds the rows to delete in the branches that were cut off
    }
    long before = memory.heapBytes() + memory.nativeBytes();
    cache.evictDownTo(memory, before - bytes, durableRound);
    return before - memory.heapBytes() - memory.nativeBytes();
  }

  /// Whether this is still its [#reader].
  public boolean isReadBy(PageReader other) {
    return other.equals(reader);
  }

  /// Whether a page of a tree is in use.
  public static boolean isPinned(Page page) {
    return page instanceof Node node && node.isPinned();
  }

  /// Evicts a leaf that was read, unless it has changed or is in use.
  public void evictLeaf(Page page) {
    if (page instanceof Leaf) {
      evictPage(page);
    }
  }

  /// [#evictLeaf] for any page. A branch stays while it has children in memory.
  public void evictPage(Page page) {
    if (page instanceof Node node && node.tree.pages().equals(this)) {
      var _ = cache.evict(node);
    }
  }

  // Rows

  /// About the number of rows that [#takeRows] will show.
  public int changedRowCount() {
    return rows.changedCount();
  }

  /// Shows changed rows, one at least and then about so many bytes. They are a state of the trees
  /// only after a call that returns true: then none is left.
  ///
  /// @param round of the checkpoint, for [#evict(long, int)]; it never decreases
  public boolean takeRows(long bytes, int round, RowSink sink) {
    repair();
    isHeaderChanged |= rows.changedCount() > 0;
    long left = rows.takeDeleted(Math.max(1, bytes), sink);
    for (PageTree tree : trees) {
      left = rows.take(tree.root(), left, round, sink);
    }
    if (rows.changedCount() > 0) {
      return false;
    }
    if (isHeaderChanged) {
      isHeaderChanged = false;
      sink.row(Cell.NO_BYTES, header().encode());
    }
    return true;
  }

  /// Takes all changed rows as they are now, to be shown without the slot's lock. The snapshot must
  /// be used up before rows are taken again.
  ///
  /// @param round as [#takeRows] has it
  public RowSnapshot snapshotRows(int round) {
    repair();
    isHeaderChanged = false;
    RowSnapshot snapshot = new RowSnapshot(limits(), rows, round);
    trees.forEach(tree -> snapshot.addTree(tree.root()));
    snapshot.addHeader(header());
    return snapshot;
  }

  /// The name of every row that it may have in the store now, in order.
  public Stream<byte[]> rowNames() {
    Stream<byte[]> pages =
        LongStream.range(2, 2 * rows.nextId())
            .mapToObj(i -> PageRef.row(i % 2 == 0 ? i / 2 : PageRef.otherRow(i / 2)));
    return Stream.concat(Stream.of(Cell.NO_BYTES), pages);
  }

  /// The rounds of another slot count from now on, so what is not durable yet is written again.
  public void leaveRounds(int durableRound) {
    cache.retake(durableRound);
  }

  /// Notes that none of its rows is stored any more. All pages must be in memory.
  public void forgetRows() {
    Invariant.check(!hasColdPages(), "cold pages lose their rows", cache.coldCount(), 0);
    rows.forget();
    forEachNode(node -> {
      node.id = Node.NO_ID;
      cache.enter(node, Node.State.CHANGED);
    });
  }

  private HeaderRow header() {
    List<HeaderRow.Root> roots = new ArrayList<>();
    for (PageTree tree : trees) {
      Node root = tree.root();
      roots.add(new HeaderRow.Root(tree.keyBytes(), root.height(), tree.bytes(), root.ref()));
    }
    return new HeaderRow(limits(), seed, rows.nextId(), note, roots);
  }

  /// Notes a page if it is cold; returns whether it is in memory.
  boolean want(Node node) {
    if (!node.isCold()) {
      node.isReferenced = true;
      return true;
    }
    wanted = wanted == null ? new LinkedHashSet<>() : wanted;
    wanted.add(node);
    return false;
  }

  /// Returns when the first of these pages is in memory.
  void read(List<Page> cold, boolean isContinued) {
    if (reader == null) {
      throw new IllegalStateException("a cold page is used outside of a transaction");
    }
    reader.read(cold, isContinued);
    Node first = (Node) cold.getFirst();
    Invariant.check(
        !first.isCold() && first.state != Node.State.DROPPED, "a page was not read", first.id, 0);
  }

  /// Shows all nodes, children before their parents and leaves in order.
  void forEachNode(Consumer<Node> visitor) {
    for (PageTree tree : trees) {
      tree.repair().detachedNodes().forEach(node -> forEachNode(node, visitor));
      forEachNode(tree.root(), visitor);
    }
  }

  private static void forEachNode(Node node, Consumer<Node> visitor) {
    for (int child = 0; node instanceof Branch branch && child < branch.width(); child++) {
      Node below = branch.nodeIfAny(child);
      if (below != null) {
        forEachNode(below, visitor);
      }
    }
    visitor.accept(node);
  }

  PageMemory memory() {
    return memory;
  }

  PageCache cache() {
    return cache;
  }

  PageRows rows() {
    return rows;
  }
}
