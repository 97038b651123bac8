package io.trivet.storage.value;

import io.trivet.storage.page.PageTree;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Notes the cold pages that a series of changes of an expanded list needs, before the first one is
/// made.
///
/// Each call takes indexes as they will be after the changes that were named before it. The list
/// then consists of pieces: ranges of its present elements, and new elements, which are in memory
/// anyway.
///
/// Threads: confined to the holder of the slot's lock.
public final class ListNeeds {
  private static final long NEW = -1;

  private static final class Piece {
    /// The present index of its first element, or [#NEW].
    final long first;

    long length;
    @Nullable Piece next;

    Piece(long first, long length, @Nullable Piece next) {
      this.first = first;
      this.length = length;
      this.next = next;
    }
  }

  private final PageTree tree;
  private final Piece head;
  private long size;

  /// No changes so far.
  public ListNeeds(ListValue list) {
    this.tree = Objects.requireNonNull(list.paged()).pages().tree(0);
    this.size = list.size();
    this.head = new Piece(NEW, 0, new Piece(0, size, null));
  }

  /// The same changes so far, for a copy of the list.
  public ListNeeds(ListNeeds other) {
    this.tree = other.tree;
    this.size = other.size;
    this.head = new Piece(NEW, other.head.length, null);
    Piece last = head;
    for (Piece piece = other.head.next; piece != null; piece = piece.next) {
      last.next = new Piece(piece.first, piece.length, null);
      last = last.next;
    }
  }

  /// To read or replace the elements `[from, to)`, as far as the list has them.
  public void range(long from, long to) {
    want(from, to, false);
  }

  /// To append a chunk, which unlike a push continues the last leaf.
  public void last() {
    range(size - 1, size);
  }

  /// To search the whole list. Nothing is needed after that.
  public void whole() {
    range(0, size);
  }

  /// To push one element.
  public void push(boolean isFirst) {
    insert(isFirst ? 0 : size);
  }

  /// To insert an element before the one at `index`, or at the end.
  public void insert(long index) {
    long at = Math.min(index, size);
    if (at > 0) {
      range(at, at + 1);
    }
    Piece before = splitAt(at);
    if (before.first == NEW) {
      before.length++;
    } else {
      before.next = new Piece(NEW, 1, before.next);
    }
    size++;
  }

  /// To pop up to `count` elements.
  public void pop(boolean isFirst, long count) {
    remove(isFirst ? 0 : size - count, isFirst ? count : size);
  }

  /// To remove the elements `[from, to)` one by one, as far as the list has them.
  public void remove(long from, long to) {
    range(from, to);
    drop(from, to);
  }

  /// To keep only the elements `[from, to)`: first the end is cut off, then the beginning. Leaves
  /// that go as a whole are not read.
  public void trim(long from, long to) {
    long end = Math.min(to, size);
    if (end < size) {
      want(end, size, true);
      range(Math.max(0, end - 1), Math.max(1, end));
      drop(end, size);
    }
    long start = Math.min(from, size);
    if (start > 0) {
      want(0, start, true);
      range(Math.min(start, size - 1), start + 1);
      drop(0, start);
    }
  }

  private void want(long from, long to, boolean areBranchesEnough) {
    long start = 0;
    for (Piece piece = head; piece != null && start < to; piece = piece.next) {
      long first = piece.first + Math.max(0, from - start);
      long end = piece.first + Math.min(piece.length, to - start);
      if (piece.first != NEW && areBranchesEnough) {
        tree.wantBranches(first, end);
      } else if (piece.first != NEW) {
        tree.want(first, end);
      }
      start += piece.length;
    }
  }

  private void drop(long from, long to) {
    long first = Math.clamp(from, 0, size);
    long end = Math.clamp(to, first, size);
    if (first < end) {
      Piece before = splitAt(first);
      before.next = splitAt(end).next;
      size -= end - first;
    }
  }

  /// Makes a piece end at an index, and returns the first that does.
  private Piece splitAt(long index) {
    Piece piece = head;
    long rest = index;
    while (rest > piece.length) {
      rest -= piece.length;
      piece = Objects.requireNonNull(piece.next);
    }
    if (rest < piece.length) {
      long first = piece.first == NEW ? NEW : piece.first + rest;
      piece.next = new Piece(first, piece.length - rest, piece.next);
      piece.length = rest;
    }
    return piece;
  }
}
