package io.trivet.server.command.generic;

import io.trivet.server.command.IndexRange;
import io.trivet.server.command.LongWords;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.BytesVisitor;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One run of SORT.
///
/// @param by where the weights are; without a star: nothing is sorted; null: elements are weights
/// @param comparesTexts whether weights are texts, not numbers
/// @param isDescending whether the largest comes first
/// @param offset elements left out at the front
/// @param count elements wanted at most; negative: all
/// @param gets what is shown of each element; none: the element
record Sorting(
    @Nullable SortPattern by,
    boolean comparesTexts,
    boolean isDescending,
    long offset,
    long count,
    List<SortPattern> gets) {

  /// Whether other keys than the sorted one are read.
  boolean leadsToKeys() {
    return (by != null && by.leadsToKeys()) || gets.stream().anyMatch(SortPattern::leadsToKeys);
  }

  /// The result, absent values included.
  ///
  /// @param ordersSets the result is stored or goes to a script, so that the order of a set must
  ///   not be left to chance
  List<@Nullable Bytes> run(Bytes key, KeyspaceTxn txn, boolean ordersSets) {
    ValueType type = txn.touch(key) ? txn.type(key) : null;
    if (type == ValueType.STRING || type == ValueType.HASH || type == ValueType.STREAM) {
      throw new CommandError(ErrorText.WRONG_TYPE);
    }
    CollectionValue value = type == null ? null : txn.collection(key);
    if (value == null) {
      return List.of();
    }
    ReplySize size = new ReplySize();
    IndexRange window = window(value.size());
    boolean isUnsorted = by != null && !by.leadsToKeys();
    if (isUnsorted && !(ordersSets && type == ValueType.SET)) {
      return shown(elements(value, window, size), txn, size);
    }
    if (by == null && window.to() < value.size() / 2) {
      List<Bytes> first = first(value, window.to());
      first.forEach(size::add);
      return shown(first.subList(window.from(), window.to()), txn, size);
    }
    List<Bytes> elements = elements(value, new IndexRange(0, value.size()), size);
    List<Bytes> ordered =
        isUnsorted
            ? sorted(elements, null, true, txn, size)
            : sorted(elements, by, comparesTexts, txn, size);
    return shown(ordered.subList(window.from(), window.to()), txn, size);
  }

  /// Stores a result as a list and returns its length; an empty one deletes the key.
  static int store(List<@Nullable Bytes> result, Bytes target, KeyspaceTxn txn) {
    if (result.isEmpty()) {
      txn.remove(target);
      txn.raise(KeyEvent.DEL, target);
      return 0;
    }
    txn.putCollection(target, toList(result, txn), KeyspaceTxn.NEVER);
    txn.raise(KeyEvent.SORTSTORE, target);
    return result.size();
  }

  /// The list that stores a result.
  static ListValue toList(List<@Nullable Bytes> result, KeyspaceTxn txn) {
    ListValue list = ListValue.create();
    for (Bytes element : result) {
      Bytes stored = element == null ? Bytes.EMPTY : element;
      LongWords.requireElement(stored.length()); // GET makes an element of a string
      list.pushLast(stored, txn.keyspace().limits());
    }
    return list;
  }

  /// So many of the first elements by their own weights. It holds only twice as many at a time, so
  /// the collection may be larger than memory.
  private List<Bytes> first(CollectionValue value, int wanted) {
    List<SortElement> best = new ArrayList<>();
    ReplySize[] size = {new ReplySize(2)};
    forEach(
        value,
        new IndexRange(0, value.size()),
        (array, from, to) -> {
          Bytes element = Bytes.copyOf(array, from, to);
          size[0].add(element);
          best.add(weighed(element, element, comparesTexts));
          if (best.size() / 2 > wanted) {
            keepFirst(best, wanted);
            size[0] = new ReplySize(2);
            best.forEach(kept -> size[0].add(kept.element()));
          }
        });
    keepFirst(best, wanted);
    return best.stream().map(SortElement::element).toList();
  }

  private void keepFirst(List<SortElement> elements, int wanted) {
    elements.sort(order(comparesTexts));
    elements.subList(wanted, elements.size()).clear();
  }

  static SortElement weighed(Bytes element, @Nullable Bytes weight, boolean asText) {
    return asText ? SortElement.byText(element, weight) : SortElement.byNumber(element, weight);
  }

  Comparator<SortElement> order(boolean asTexts) {
    Comparator<SortElement> ascending = asTexts ? SortElement.BY_WEIGHT : SortElement.BY_SCORE;
    return isDescending ? ascending.reversed() : ascending;
  }

  /// The elements at these places of their own order, which can be descending but for a set.
  private List<Bytes> elements(CollectionValue value, IndexRange places, ReplySize size) {
    List<Bytes> elements = size.listFor(places.size());
    forEach(value, places, size.into(elements));
    return elements;
  }

  private void forEach(CollectionValue value, IndexRange places, BytesVisitor copy) {
    int from = places.from();
    int to = places.to();
    int end = value.size();
    switch (value) {
      case ListValue list -> {
        if (isDescending) {
          list.forEachReverse(end - to, end - from, copy);
        } else {
          list.forEach(from, to, copy);
        }
      }
      case SetValue set -> {
        int[] place = {0};
        var _ =
            set.scan(
                0,
                to,
                (array, start, stop) -> {
                  if (place[0] >= from && place[0] < to) {
                    copy.visit(array, start, stop);
                  }
                  place[0]++;
                });
      }
      case ZSetValue zset -> {
        if (isDescending) {
          zset.forEachReverse(
              end - to, end - from, (array, start, stop, _) -> copy.visit(array, start, stop));
        } else {
          zset.forEach(from, to, (array, start, stop, _) -> copy.visit(array, start, stop));
        }
      }
      case HashValue _, StreamValue _ -> throw new IllegalStateException("is not sorted");
    }
  }

  private List<Bytes> sorted(
      List<Bytes> elements,
      @Nullable SortPattern weights,
      boolean asTexts,
      KeyspaceTxn txn,
      ReplySize size) {
    if (weights != null) {
      new PatternKeys(txn, List.of(weights), elements).requireResident();
    }
    List<SortElement> vector = new ArrayList<>(elements.size());
    for (Bytes element : elements) {
      Bytes weight = weights == null ? element : weights.value(element, txn);
      size.add(weights == null ? Bytes.EMPTY : weight);
      vector.add(weighed(element, weight, asTexts));
    }
    vector.sort(order(asTexts));
    List<Bytes> sorted = new ArrayList<>(vector.size());
    for (SortElement element : vector) {
      sorted.add(element.element());
    }
    return sorted;
  }

  /// The places that are wanted of so many.
  IndexRange window(int size) {
    int from = (int) Math.clamp(offset, 0L, (long) size);
    int to = count < 0 || count > size - from ? size : from + (int) count;
    return new IndexRange(from, to);
  }

  private List<@Nullable Bytes> shown(List<Bytes> elements, KeyspaceTxn txn, ReplySize size) {
    if (gets.isEmpty()) {
      return new ArrayList<>(elements);
    }
    new PatternKeys(txn, gets, elements).requireResident();
    List<@Nullable Bytes> shown = new ArrayList<>();
    for (Bytes element : elements) {
      for (SortPattern get : gets) {
        Bytes value = get.value(element, txn);
        size.add(value);
        shown.add(value);
      }
    }
    return shown;
  }
}
