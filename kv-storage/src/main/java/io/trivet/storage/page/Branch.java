package io.trivet.storage.page;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A page with children, on the heap. It has the number of cells below each child, and a separator
/// before each: no cell below that child is less, and all cells below earlier children are. The
/// first child's separator means nothing.
///
/// For a child without a [Node] it has the [PageRef].
final class Branch extends Node {
  private static final int ARRAYS_BYTES = 7 * 16 + 48;
  private static final int CHILD_BYTES = 36;
  private static final int NAME_HEADER_BYTES = 20;
  private static final long[] NO_LONGS = {};
  private static final int[] NO_INTS = {};

  private final int height;
  private int width;
  private int firstPosition;
  private long nameBytes;
  private long[] keys = NO_LONGS;
  private byte[][] names = {};
  private int[] counts = NO_INTS;
  private @Nullable Node[] children = {};
  private long[] ids = NO_LONGS;
  private int[] sizes = NO_INTS;
  private int[] checksums = NO_INTS;

  /// A branch without children yet.
  Branch(PageTree tree, int height) {
    super(tree);
    this.height = height;
    tree.memory().addHeap(ARRAYS_BYTES);
  }

  /// A new branch over one node, which has no parent.
  static Branch over(Node child) {
    Branch branch = new Branch(child.tree, child.height() + 1);
    branch.insert(0, child, 0, Cell.NO_BYTES);
    return branch;
  }

  @Override
  int height() {
    return height;
  }

  /// The number of children.
  int width() {
    return width;
  }

  /// The [Node#position] of the first child. It changes instead of all children's when a queue
  /// gains or loses a page at the front.
  int firstPosition() {
    return firstPosition;
  }

  /// The sort key of a separator.
  long key(int child) {
    return keys[child];
  }

  /// The name of a separator; empty where the sort key is enough.
  byte[] name(int child) {
    return names[child];
  }

  /// The memory of all separators' names.
  long nameBytes() {
    return nameBytes;
  }

  int count(int child) {
    return counts[child];
  }

  PageRef ref(int child) {
    Node node = children[child];
    return node == null
        ? new PageRef(ids[child], counts[child], sizes[child], checksums[child])
        : node.ref();
  }

  /// The node of a child, if it has one.
  @Nullable Node nodeIfAny(int child) {
    return children[child];
  }

  /// The node of a child that is in memory, or null.
  @Nullable Node resident(int child) {
    Node node = children[child];
    return node == null || node.isCold() ? null : node;
  }

  /// The node of a child, which is made if it is cold.
  Node node(int child) {
    Node node = children[child];
    if (node == null) {
      node = Node.cold(tree, height - 1, ref(child));
      adopt(child, node);
    }
    return node;
  }

  /// Keeps only the [PageRef] of a child that is stored as it is.
  void forgetNode(Node node) {
    int child = node.index();
    ids[child] = node.id;
    sizes[child] = node.storedBytes;
    checksums[child] = node.checksum;
    children[child] = null;
  }

  /// The child below which a cell belongs.
  int childFor(long key, byte[] name) {
    long[] separators = keys;
    int child = 0;
    for (int rest = width; rest > 1; rest -= rest >>> 1) {
      int middle = child + (rest >>> 1);
      child = separators[middle] < key ? middle : child; // a conditional move, never mispredicted
    }
    return child + 1 < width && separators[child + 1] == key ? tiedChild(child, key, name) : child;
  }

  /// The same if the separator behind a child has this very key.
  private int tiedChild(int child, long key, byte[] name) {
    int low = child + 1;
    int high = width;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (keys[middle] == key && Arrays.compareUnsigned(names[middle], name) <= 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low - 1;
  }

  /// The child that has the cell of this rank, which is less than the count.
  int childAt(int rank) {
    if (rank < count / 2) {
      int child = 0;
      for (int rest = rank; rest >= counts[child]; child++) {
        rest -= counts[child];
      }
      return child;
    }
    int child = width - 1;
    for (int rest = count - 1 - rank; rest >= counts[child]; child--) {
      rest -= counts[child];
    }
    return child;
  }

  /// The number of cells below the children before this one.
  int rankOf(int child) {
    boolean isEarly = child < width / 2;
    int sum = 0;
    for (int i = isEarly ? 0 : child, end = isEarly ? child : width; i < end; i++) {
      sum += counts[i];
    }
    return isEarly ? sum : count - sum;
  }

  /// Counts cells that were added below a child; the nodes above are the caller's.
  void addCount(int child, int cells) {
    counts[child] += cells;
    count += cells;
  }

  /// Inserts a child that has no parent.
  void insert(int child, Node node, long key, byte[] name) {
    reserve(width + 1);
    move(this, child, this, child + 1, width - child);
    width++;
    renumber(child, child + 1, 1);
    names[child] = Cell.NO_BYTES;
    separate(child, key, name);
    counts[child] = node.count;
    adopt(child, node);
    addCount(node.count);
    changed();
  }

  /// Takes a child out, which has no parent then.
  void remove(Node node) {
    int child = node.index();
    separate(child, 0, Cell.NO_BYTES);
    addCount(-counts[child]);
    move(this, child + 1, this, child, width - child - 1);
    width--;
    renumber(child, child, -1);
    children[width] = null;
    names[width] = Cell.NO_BYTES;
    node.parent = null;
    if (2 * width + 4 < keys.length) {
      resize(width + 1);
    }
    changed();
  }

  /// Sets the separator before a child.
  void separate(int child, long key, byte[] name) {
    addNameBytes(bytesOf(name) - bytesOf(names[child]));
    keys[child] = key;
    names[child] = name;
  }

  /// Moves the children from one on to the end of another branch.
  void moveTo(Branch other, int from) {
    int cells = count - rankOf(from);
    long bytes = 0;
    for (int i = from; i < width; i++) {
      bytes += bytesOf(names[i]);
    }
    other.reserve(other.width + width - from);
    move(this, from, other, other.width, width - from);
    for (int child = other.width; child < other.width + width - from; child++) {
      Node node = other.children[child];
      if (node != null) {
        other.adopt(child, node);
      }
    }
    other.width += width - from;
    other.addNameBytes(bytes);
    other.addCount(cells);
    other.changed();
    width = from;
    resize(from);
    addNameBytes(-bytes);
    addCount(-cells);
    changed();
  }

  @Override
  Node forkContent(PageTree target) {
    Branch fork = new Branch(target, height);
    fork.resize(width);
    fork.width = width;
    fork.addNameBytes(nameBytes);
    for (int child = 0; child < width; child++) {
      PageRef ref = ref(child);
      fork.keys[child] = keys[child];
      fork.names[child] = names[child];
      fork.counts[child] = counts[child];
      fork.ids[child] = ref.id();
      fork.sizes[child] = ref.bytes();
      fork.checksums[child] = ref.checksum();
      Node below = resident(child);
      if (below != null) {
        fork.adopt(child, below.fork(target));
      }
    }
    return fork;
  }

  /// Adds the cold children that have one of these ids.
  void findCold(Set<Long> wantedIds, List<Page> found) {
    for (int child = 0; child < width; child++) {
      if (resident(child) == null && wantedIds.contains(ref(child).id())) {
        found.add(node(child));
      }
    }
  }

  @Override
  void load(byte[] row) {
    List<BranchRow.Child> stored = BranchRow.decode(row, tree.keyBytes(), count);
    resize(stored.size());
    for (BranchRow.Child child : stored) {
      names[width] = Cell.NO_BYTES;
      separate(width, child.key(), child.name());
      counts[width] = child.ref().count();
      ids[width] = child.ref().id();
      sizes[width] = child.ref().bytes();
      checksums[width] = child.ref().checksum();
      width++;
    }
  }

  @Override
  void unload() {
    width = 0;
    resize(0);
    addNameBytes(-nameBytes);
    tree.memory().addHeap(-ARRAYS_BYTES);
  }

  private void adopt(int child, Node node) {
    children[child] = node;
    node.parent = this;
    node.position = firstPosition + child;
  }

  /// The children from `shifted` on have moved by `distance`, and those before `kept` have not.
  /// Only the fewer of the two are visited.
  private void renumber(int kept, int shifted, int distance) {
    boolean isFront = kept < width - shifted;
    firstPosition -= isFront ? distance : 0;
    for (int child = isFront ? 0 : shifted; child < (isFront ? kept : width); child++) {
      Node node = children[child];
      if (node != null) {
        node.position = firstPosition + child;
      }
    }
  }

  private static long bytesOf(byte[] name) {
    return name.length == 0 ? 0 : NAME_HEADER_BYTES + (long) name.length;
  }

  private void addNameBytes(long bytes) {
    nameBytes += bytes;
    tree.memory().addHeap(bytes);
  }

  private void reserve(int wanted) {
    if (wanted > keys.length) {
      resize(wanted + 1 + (wanted >> 3));
    }
  }

  private void resize(int capacity) {
    tree.memory().addHeap((long) CHILD_BYTES * (capacity - keys.length));
    keys = Arrays.copyOf(keys, capacity);
    names = Arrays.copyOf(names, capacity);
    counts = Arrays.copyOf(counts, capacity);
    children = Arrays.copyOf(children, capacity);
    ids = Arrays.copyOf(ids, capacity);
    sizes = Arrays.copyOf(sizes, capacity);
    checksums = Arrays.copyOf(checksums, capacity);
  }

  private static void move(Branch source, int from, Branch target, int to, int length) {
    System.arraycopy(source.keys, from, target.keys, to, length);
    System.arraycopy(source.names, from, target.names, to, length);
    System.arraycopy(source.counts, from, target.counts, to, length);
    System.arraycopy(source.children, from, target.children, to, length);
    System.arraycopy(source.ids, from, target.ids, to, length);
    System.arraycopy(source.sizes, from, target.sizes, to, length);
    System.arraycopy(source.checksums, from, target.checksums, to, length);
  }
}
