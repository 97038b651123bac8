package io.trivet.storage.value;

import io.trivet.storage.page.Cell;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.page.Position;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Builds an expanded hash, set, sorted set or list on the heap, from what the cells of its first
/// tree have ([PagedForm]).
final class CollectionBuilder {
  private final PagedForm form;
  private final @Nullable PagedFields fields;
  private final @Nullable PagedScores scores;
  private final @Nullable PagedMembers members;

  CollectionBuilder(ValueType type, boolean hasTimes, PageLimits limits) {
    this.form = PagedForm.create(type, limits);
    if (hasTimes) {
      form.addTimes();
    }
    this.fields = type == ValueType.HASH ? new PagedFields(form) : null;
    this.scores = type == ValueType.ZSET ? new PagedScores(form) : null;
    this.members = type == ValueType.SET ? new PagedMembers(form) : null;
  }

  /// An independent copy, of which no row is stored.
  static CollectionValue copyOf(PagedForm source) {
    return copyOf(source, _ -> true);
  }

  /// The same of only some cells of the first tree.
  static CollectionValue copyOf(PagedForm source, Predicate<Cell> isCopied) {
    CollectionBuilder copy =
        new CollectionBuilder(source.type(), source.hasTimes(), source.pages().limits());
    int size = source.pages().tree(0).size();
    source
        .pages()
        .tree(0)
        .walk(
            0,
            size,
            false,
            size,
            cell -> {
              if (isCopied.test(cell)) {
                copy.add(cell);
              }
              return true;
            });
    return copy.form.value();
  }

  PagedForm form() {
    return form;
  }

  /// Adds the element of a cell.
  void add(Cell cell) {
    add(cell.name(), cell.payload(), cell.number());
  }

  /// Adds an element; to a list, at its end.
  ///
  /// @throws CorruptValueException if a name comes twice
  void add(byte[] name, byte[] payload, long number) {
    int before = form.pages().tree(0).size();
    if (fields != null) {
      fields.put(name, payload, number);
    } else if (scores != null) {
      scores.put(name, PagedScores.score(number));
    } else if (members != null) {
      Position position = members.find(name);
      members.put(position, name, payload, 0);
    } else {
      form.pages().tree(0).insertAt(before, name, number);
    }
    if (form.pages().tree(0).size() == before) {
      throw new CorruptValueException("the same member twice, of " + name.length + " bytes");
    }
  }
}
