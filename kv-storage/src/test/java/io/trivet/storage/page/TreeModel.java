package io.trivet.storage.page;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/// Makes random changes to a tree and to a list of its cells. A change reads only the pages that
/// `want` has named, and its undo reads none.
final class TreeModel {
  /// The content of a cell.
  record Item(long key, Bytes name, Bytes payload, long number) {
    static Item of(Cell cell) {
      return new Item(cell.key(), Bytes.of(cell.name()), Bytes.of(cell.payload()), cell.number());
    }
  }

  private static final Comparator<Item> ORDER =
      Comparator.comparingLong(Item::key).thenComparing(Item::name);

  private final List<Item> items = new ArrayList<>();
  private final Random random;
  private final PageStore store;
  private PageSet pages;
  private PageTree tree;

  TreeModel(Random random, PageStore store) {
    this.random = random;
    this.store = store;
  }

  /// Goes on with these pages, which have the same cells.
  void use(PageSet newPages) {
    pages = newPages;
    tree = newPages.tree(0);
  }

  List<Item> items() {
    return items;
  }

  /// Makes one change, and returns what takes it back.
  Runnable change(boolean isGrowing) {
    int kind = items.isEmpty() || random.nextInt(10) < (isGrowing ? 7 : 1) ? 0 : random.nextInt(40);
    int rank = someRank();
    if (kind == 0) {
      return tree.keyBytes() == 0 ? insertAt(rank + random.nextInt(2), item()) : insert(item());
    }
    if (kind == 1 && tree.keyBytes() == 0) {
      return cut(random.nextBoolean(), random.nextInt(10) == 0 ? items.size() : rank / 4);
    }
    require(() -> tree.want(rank, rank + 1L));
    if (kind < 10) {
      return replace(rank, item());
    }
    Item removed = items.remove(rank);
    tree.remove(tree.at(rank, 1));
    return () -> put(rank, removed);
  }

  private int someRank() {
    int last = Math.max(0, items.size() - 1);
    return random.nextInt(4) == 0 ? last * random.nextInt(2) : random.nextInt(last + 1);
  }

  private Runnable insertAt(int index, Item item) {
    int rank = Math.min(index, items.size());
    if (rank > 0) {
      require(() -> tree.want(rank, rank + 1L));
    }
    put(rank, item);
    return () -> remove(rank);
  }

  private Runnable insert(Item item) {
    require(() -> tree.want(item.key, item.name.array()));
    int found = Collections.binarySearch(items, item, ORDER);
    assertThat(tree.find(item.key, item.name.array()).isFound()).isEqualTo(found >= 0);
    assertThat(tree.rankOf(item.key, item.name.array(), true))
        .isEqualTo(found < 0 ? ~found : found + 1);
    if (found >= 0) {
      return replace(found, item);
    }
    put(~found, item);
    return () -> remove(~found);
  }

  private void put(int rank, Item item) {
    byte[] name = item.name.array();
    if (tree.keyBytes() == 0) {
      tree.insertAt(rank, name, item.number);
    } else {
      tree.insert(tree.find(item.key, name), item.key, name, item.payload.array(), item.number);
    }
    items.add(rank, item);
  }

  private void remove(int rank) {
    tree.remove(tree.at(rank, 1));
    items.remove(rank);
  }

  private Runnable replace(int rank, Item content) {
    Item former = items.get(rank);
    Bytes name = tree.keyBytes() == 0 ? content.name : former.name;
    items.set(rank, new Item(former.key, name, content.payload, content.number));
    tree.replace(tree.at(rank, 1), name.array(), content.payload.array(), content.number);
    return () -> replace(rank, former);
  }

  private Runnable cut(boolean isFirst, int most) {
    int size = items.size();
    require(() -> tree.wantBranches(isFirst ? 0 : size - most, isFirst ? most : size));
    Cut cut = tree.cut(isFirst, most);
    List<Item> range =
        items.subList(isFirst ? 0 : size - cut.cells(), isFirst ? cut.cells() : size);
    List<Item> gone = List.copyOf(range);
    range.clear();
    assertThat(cut.cells()).isBetween(most - pages.limits().leafBytes() / 3, most);
    return () -> {
      cut.putBack();
      items.addAll(isFirst ? 0 : items.size(), gone);
    };
  }

  private void require(Runnable naming) {
    store.serve(pages);
    pages.require(naming);
    pages.reader(null);
  }

  /// Many have the same key, and some of those long common prefixes.
  private Item item() {
    int leafBytes = pages.limits().leafBytes();
    long key = random.nextInt(3) == 0 ? random.nextInt(-2, 3) : random.nextLong();
    byte[] name = new byte[length(leafBytes)];
    if (name.length > 0) {
      name[name.length - 1] = (byte) random.nextInt();
    }
    byte[] payload = new byte[tree.keyBytes() == 0 ? 0 : length(leafBytes)];
    Arrays.fill(payload, (byte) random.nextInt());
    return new Item(
        tree.keyBytes() == Long.BYTES ? key : tree.keyBytes() == 0 ? 0 : key & 0xFFFFFFFFL,
        Bytes.of(name),
        Bytes.of(payload),
        random.nextBoolean() ? 0 : random.nextLong() >> random.nextInt(64));
  }

  private int length(int leafBytes) {
    int chance = random.nextInt(200);
    return random.nextInt(
        chance == 0 ? 20 * leafBytes : chance < 20 ? leafBytes : chance < 80 ? leafBytes / 16 : 9);
  }
}
