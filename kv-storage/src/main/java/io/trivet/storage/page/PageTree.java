package io.trivet.storage.page;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A B+tree of cells whose branches count the cells below them, so that a cell is found by its rank
/// as well as by its sort key and name.
///
/// Cells are ordered by sort key, as signed numbers, and then by name, as unsigned bytes. In a tree
/// whose keys have no bytes they are ordered by where they were inserted.
///
/// A method that meets a cold page calls the [PageReader], before it changes anything. The `want`
/// methods only note such pages, for [PageSet#require]. Leaves are not merged or removed until
/// [PageSet#repair]; so while a transaction lasts, taking a change back never needs a cold page.
public final class PageTree {
  /// The most that is read ahead for a walk.
  private static final int READ_AHEAD_BYTES = 1 << 20;

  private final PageSet pages;
  private final int keyBytes;
  private final TreeRepair repair = new TreeRepair(this);
  private Node root;
  private long bytes;

  /// An empty tree.
  PageTree(PageSet pages, int keyBytes) {
    this.pages = pages;
    this.keyBytes = keyBytes;
    this.root = Leaf.empty(this, 0);
  }

  /// A stored tree, whose root is cold.
  PageTree(PageSet pages, int keyBytes, int height, PageRef root, long bytes) {
    this.pages = pages;
    this.keyBytes = keyBytes;
    this.root = Node.cold(this, height, root);
    this.bytes = bytes;
    pages.cache().addCold(1);
  }

  /// A fork of another tree.
  PageTree(PageSet pages, PageTree source) {
    this.pages = pages;
    this.keyBytes = source.keyBytes;
    this.bytes = source.bytes;
    this.root = source.root.fork(this);
    source.repair.detachedNodes().forEach(node -> repair.detached(node.fork(this)));
  }

  /// The number of cells.
  public int size() {
    return root.count;
  }

  /// The bytes of all cells, in memory or not.
  public long bytes() {
    return bytes;
  }

  // Reading

  /// Where the cell with this key and name is, or belongs.
  public Position find(long key, byte[] name) {
    Node node = root;
    while (node instanceof Branch branch) {
      int child = branch.childFor(key, name);
      Node resident = branch.resident(child);
      node = resident != null ? resident : read(branch, child, 0);
    }
    Leaf leaf = used(node);
    return new Position(leaf, leaf.search(key, name));
  }

  /// The number of cells before this key and name, or up to and including them.
  public int rankOf(long key, byte[] name, boolean isInclusive) {
    Position position = find(key, name);
    int index = position.index();
    return position.leaf().firstRank() + (index < 0 ? ~index : isInclusive ? index + 1 : index);
  }

  /// Where the cell of this rank is, which must exist.
  ///
  /// @param ahead how many cells will be needed from it on; negative if backwards
  public Position at(int rank, int ahead) {
    Node node = root;
    int rest = rank;
    while (node instanceof Branch branch) {
      int child = branch.childAt(rest);
      rest -= branch.rankOf(child);
      node = branch.resident(child);
      if (node == null) {
        int inChild = ahead < 0 ? rest + 1 : branch.count(child) - rest;
        int beyond = Math.max(0, Math.abs(ahead) - inChild);
        node = read(branch, child, ahead < 0 ? -beyond : beyond);
      }
    }
    return new Position(used(node), rest);
  }

  /// Shows the cells `[from, to)` until the visitor has enough.
  ///
  /// @param isReverse whether the last one comes first
  /// @param ahead how many cells are worth reading together with a cold one
  public void walk(int from, int to, boolean isReverse, int ahead, CellVisitor visitor) {
    Cell cell = new Cell();
    int direction = isReverse ? -1 : 1;
    walkLeaves(
        from,
        to,
        isReverse,
        ahead,
        (cells, first, count, _) -> {
          for (int i = 0; i < count; i++) {
            cells.read(first + i * direction, cell);
            if (!visitor.visit(cell)) {
              return false;
            }
          }
          return true;
        });
  }

  /// Shows all cells `[from, to)` of a tree without payloads.
  public void walkNames(int from, int to, boolean isReverse, NameVisitor visitor) {
    Cell buffer = new Cell();
    walkLeaves(
        from,
        to,
        isReverse,
        to - from,
        (cells, first, count, _) -> {
          cells.showNames(first, count, isReverse ? -1 : 1, buffer, visitor);
          return true;
        });
  }

  /// Receives the ranks of matching cells.
  @FunctionalInterface
  public interface MatchVisitor {
    /// Returns whether the next one is wanted.
    boolean visit(int rank);
  }

  /// As [#walk], but shows only the ranks of the cells with this name and number.
  public void search(
      int from,
      int to,
      boolean isReverse,
      int ahead,
      byte[] name,
      long number,
      MatchVisitor visitor) {
    int direction = isReverse ? -1 : 1;
    walkLeaves(
        from,
        to,
        isReverse,
        ahead,
        (cells, first, count, rank) -> {
          for (int i = 0; i < count; i++) {
            if (cells.matches(first + i * direction, name, number)
                && !visitor.visit(rank + i * direction)) {
              return false;
            }
          }
          return true;
        });
  }

  private interface Step {
    /// Takes so many cells of one leaf, from the one with this index and rank on.
    boolean take(Cells cells, int first, int count, int rank);
  }

  private void walkLeaves(int from, int to, boolean isReverse, int ahead, Step step) {
    int direction = isReverse ? -1 : 1;
    for (int left = to - from; left > 0; ) {
      int rank = isReverse ? from + left - 1 : to - left;
      Position position = at(rank, direction * Math.min(left, ahead));
      Leaf leaf = position.leaf();
      int count = Math.min(left, isReverse ? position.index() + 1 : leaf.count - position.index());
      leaf.pin(); // the visitor may read other pages, for which this one could be evicted
      try {
        left = step.take(leaf.cells(), position.index(), count, rank) ? left - count : 0;
      } finally {
        leaf.unpin();
      }
    }
  }

  /// Reads a cold child, and its neighbours as far as they have the next cells.
  ///
  /// @param beyond so many cells; negative if backwards
  private Node read(Branch branch, int child, int beyond) {
    Node node = branch.node(child);
    List<Page> cold = new ArrayList<>(List.of(node));
    int direction = Integer.signum(beyond);
    long left = Math.abs(beyond);
    long aheadBytes = 0;
    for (int i = child + direction; left > 0 && i >= 0 && i < branch.width(); i += direction) {
      left -= branch.count(i);
      if (branch.resident(i) == null) {
        aheadBytes += branch.ref(i).bytes();
        if (aheadBytes > READ_AHEAD_BYTES) {
          break;
        }
        cold.add(branch.node(i));
      }
    }
    pages.read(cold, false);
    return node;
  }

  private static Leaf used(Node node) {
    if (!node.isReferenced) {
      node.isReferenced = true;
    }
    return (Leaf) node;
  }

  // Naming the pages that will be needed

  /// The leaf for this key and name if it has a node, or null. The leaf itself is not read, and may
  /// be cold.
  @Nullable Node peek(long key, byte[] name) {
    Node node = root;
    while (node instanceof Branch branch) {
      if (branch.isCold()) {
        return null;
      }
      node = branch.nodeIfAny(branch.childFor(key, name));
      if (branch.height() == 1) {
        break;
      }
    }
    return node;
  }

  /// Notes the first cold page that [#find] would meet; returns whether there is none.
  public boolean want(long key, byte[] name) {
    Node node = root;
    while (!node.isCold() && node instanceof Branch branch) {
      node = branch.node(branch.childFor(key, name));
    }
    return pages.want(node);
  }

  /// Notes the cold pages with the cells `[from, to)`, as far as the tree has them; returns whether
  /// there are none.
  public boolean want(long from, long to) {
    return want(root, from, to, 0);
  }

  /// [#want(long, long)] of the branches only.
  public boolean wantBranches(long from, long to) {
    return want(root, from, to, 1);
  }

  /// Notes the cold branches above the first and the last leaf, and those leaves if they are less
  /// than half full: an insertion beside a cold leaf begins a new one, and leaves that one as it
  /// is.
  public void wantEdges() {
    wantEdge(true);
    wantEdge(false);
  }

  private void wantEdge(boolean isFirst) {
    Node node = root;
    while (!node.isCold() && node instanceof Branch branch) {
      node = branch.node(isFirst ? 0 : branch.width() - 1);
    }
    if (node.height() > 0 || node.storedBytes < pages.limits().leafBytes() / 2) {
      pages.want(node);
    }
  }

  private boolean want(Node node, long from, long to, int leastHeight) {
    if (Math.max(from, 0) >= Math.min(to, node.count) || node.height() < leastHeight) {
      return true;
    }
    if (node.isCold() || !(node instanceof Branch branch) || branch.height() == leastHeight) {
      return pages.want(node);
    }
    boolean isMet = true;
    int child = branch.childAt((int) Math.max(from, 0));
    for (long first = branch.rankOf(child); child < branch.width() && first < to; child++) {
      isMet &= want(branch.node(child), from - first, to - first, leastHeight);
      first += branch.count(child);
    }
    return isMet;
  }

  // Changing

  /// Inserts a cell where [#find] has not found it.
  public void insert(Position absent, long key, byte[] name, byte[] payload, long number) {
    TreeGrowth.insert(absent.leaf(), ~absent.index(), key, name, payload, number);
  }

  /// Inserts a cell before the one of this rank, or at the end, in a tree without sort keys. At the
  /// ends, and between two pages, that needs no cold page.
  public void insertAt(int rank, byte[] name, long number) {
    Node node = root;
    int rest = rank;
    while (node instanceof Branch branch) {
      int child = rest == 0 ? 0 : rest == branch.count ? branch.width() - 1 : branch.childAt(rest);
      rest -= branch.rankOf(child);
      if (rest == 0 && child > 0 && branch.resident(child) == null) {
        child--;
        rest = branch.count(child);
      }
      node = branch.resident(child);
      if (node == null && (rest == 0 || rest == branch.count(child))) {
        node = Leaf.empty(this, 0);
        TreeGrowth.link(branch, rest == 0 ? child : child + 1, node);
        rest = 0;
      } else if (node == null) {
        node = read(branch, child, 0);
      }
    }
    TreeGrowth.insert(used(node), rest, 0, name, Cell.NO_BYTES, number);
  }

  /// Inserts a cell that sorts after all others, in a tree from which none was removed.
  public void append(long key, byte[] name, byte[] payload, long number) {
    Node node = root;
    while (node instanceof Branch branch) {
      Node last = branch.resident(branch.width() - 1);
      node = last != null ? last : read(branch, branch.width() - 1, 0);
    }
    TreeGrowth.insert(used(node), node.count, key, name, payload, number);
  }

  /// Gives a cell another content, which keeps its place in the order.
  public void replace(Position found, byte[] name, byte[] payload, long number) {
    Leaf leaf = found.leaf();
    Cells cells = leaf.cells();
    if (cells.bytesOf(found.index()) == cells.bytesOf(name, payload, number)) {
      cells.overwrite(found.index(), name, payload, number);
      leaf.changed();
    } else {
      long key = cells.key(found.index());
      remove(found);
      TreeGrowth.insert(leaf, found.index(), key, name, payload, number);
    }
  }

  /// Removes a cell.
  public void remove(Position found) {
    Leaf leaf = found.leaf();
    bytes -= leaf.cells().remove(found.index());
    leaf.addCount(-1);
    leaf.changed();
    repair.shrunk(leaf);
  }

  /// Takes whole pages with at most so many cells off one end. It reads no leaf, but the branches
  /// above those cells, which name the rows to delete.
  ///
  /// @return the pages, which [PageSet#repair] frees unless they are put back
  public Cut cut(boolean isFirst, int most) {
    if (pages.hasColdPages()) {
      pages.require(() -> wantBranches(isFirst ? 0 : size() - most, isFirst ? most : size()));
    }
    List<Node> nodes = new ArrayList<>(0);
    int left = most;
    Node node = root;
    while (left > 0 && node instanceof Branch branch) {
      int child = isFirst ? 0 : branch.width() - 1;
      if (branch.width() > 1 && branch.count(child) <= left) {
        Node taken = branch.node(child);
        left -= taken.count;
        branch.remove(taken);
        repair.detached(taken);
        nodes.add(taken);
      } else {
        node = branch.height() == 1 ? null : branch.resident(child);
      }
    }
    return new Cut(this, isFirst, nodes, most - left);
  }

  Node root() {
    return root;
  }

  void root(Node node) {
    root = node;
  }

  void addBytes(long added) {
    bytes += added;
  }

  /// The bytes of its sort keys: 0, 4 or 8.
  public int keyBytes() {
    return keyBytes;
  }

  TreeRepair repair() {
    return repair;
  }

  PageSet pages() {
    return pages;
  }

  PageMemory memory() {
    return pages.memory();
  }

  PageCache cache() {
    return pages.cache();
  }
}
