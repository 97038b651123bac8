package io.trivet.storage.txn;

import io.trivet.storage.effect.EffectType;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.ListNeeds;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Changes one list and records each change. Valid until the transaction ends.
///
/// A change that needs a cold page throws `ColdMissException` before it is recorded. A push needs
/// none.
public final class ListEditor {
  /// What an element takes outside of a list beside its bytes, about.
  private static final int ELEMENT_BYTES = 40;

  private final KeyspaceTxn txn;
  private final Entry entry;
  private final ListValue value;
  private final EncodingLimits limits;

  ListEditor(KeyspaceTxn txn, Entry entry) {
    this.txn = txn;
    this.entry = entry;
    this.value = (ListValue) entry.value(ValueType.LIST);
    this.limits = txn.keyspace().limits();
  }

  /// The list as it is now, to be read only.
  public ListValue value() {
    return value;
  }

  /// Has the pages in memory that popping so many elements needs.
  public void requireEnd(boolean first, int count) {
    if (value.hasColdPages()) {
      ColdPages.require(txn, value, () -> value.wantEnd(first, count));
    }
  }

  private void require(Consumer<ListNeeds> naming) {
    if (value.hasColdPages()) {
      ColdPages.require(txn, value, () -> naming.accept(new ListNeeds(value)));
    }
  }

  public void pushFirst(Bytes element) {
    push(true, element);
  }

  public void pushLast(Bytes element) {
    push(false, element);
  }

  private void push(boolean first, Bytes element) {
    if (!txn.isReplay()) {
      txn.effects().listPush(entry, first, element);
      undoBy(0, list -> list.pop(first, 1));
    }
    value.insertAt(first ? 0 : value.size(), element, limits);
    entry.valueChanged();
  }

  /// Removes and gives up to `count` elements from the front or the back, in the order of removal.
  public List<Bytes> pop(boolean first, int count) {
    int most = Math.min(count, value.size());
    List<Bytes> popped = new ArrayList<>(Math.max(0, most));
    if (most <= 0) {
      return popped;
    }
    requireEnd(first, most);
    if (!txn.isReplay()) {
      txn.effects().listPop(entry, first, most);
    }
    for (int i = 0; i < most; i++) {
      popped.add(value.removeAt(first ? 0 : value.size() - 1, limits));
    }
    if (txn.changes().mustFollow(entry)) {
      undoBy(
          bytesOf(popped), list -> popped.reversed().forEach(element -> list.push(first, element)));
    }
    entry.valueChanged();
    return popped;
  }

  /// Removes and gives the first or the last element; null if there is none.
  public @Nullable Bytes pop(boolean first) {
    List<Bytes> popped = pop(first, 1);
    return popped.isEmpty() ? null : popped.getFirst();
  }

  /// Puts an element in the place of the one at `index`; returns whether there is one.
  public boolean set(int index, Bytes element) {
    if (index < 0 || index >= value.size()) {
      return false;
    }
    require(needs -> needs.range(index, index + 1L));
    if (!txn.isReplay()) {
      txn.effects().listElement(EffectType.LIST_SET, entry, index, element);
      if (txn.changes().mustFollow(entry)) {
        Bytes former = Objects.requireNonNull(value.get(index));
        undoBy(former.length(), list -> list.set(index, former));
      }
    }
    value.set(index, element, limits);
    entry.valueChanged();
    return true;
  }

  /// Inserts an element before or behind the first one that equals `pivot`; returns whether there
  /// is one.
  public boolean insert(boolean before, Bytes pivot, Bytes element) {
    int index = value.indexOf(pivot);
    if (index < 0) {
      return false;
    }
    insertAt(before ? index : index + 1, element);
    return true;
  }

  /// Inserts an element before the one at `index`, which is at most the size.
  public void insertAt(int index, Bytes element) {
    Objects.checkIndex(index, value.size() + 1L);
    require(needs -> needs.insert(index));
    if (!txn.isReplay()) {
      txn.effects().listElement(EffectType.LIST_INSERT, entry, index, element);
      undoBy(0, list -> list.removeAt(index));
    }
    value.insertAt(index, element, limits);
    entry.valueChanged();
  }

  /// Removes the element at `index`, if there is one, and records nothing.
  void removeAt(int index) {
    if (index < value.size()) {
      var _ = value.removeAt(index, limits);
      entry.valueChanged();
    }
  }

  /// Removes the element at `index`, which exists, and records that.
  void removeRecorded(int index) {
    require(needs -> needs.range(index, index + 1L));
    Bytes element = Objects.requireNonNull(value.get(index));
    txn.effects().listRemoveAt(entry, index);
    undoBy(element.length(), list -> list.insertAt(index, element));
    removeAt(index);
  }

  /// Removes elements that equal this one: the first `count`, the last `-count` if that is
  /// negative, all if it is 0. Returns the number removed.
  public int remove(int count, Bytes element) {
    int[] places = value.matches(count, element);
    if (places.length == 0) {
      return 0;
    }
    require(needs -> {
      for (int place : places) {
        needs.range(place, place + 1L);
      }
    });
    if (!txn.isReplay()) {
      recordRemoval(count, element, places);
    }
    for (int place : places) {
      removeAt(place);
    }
    return places.length;
  }

  /// The effects of an expanded list name the places, so that a replay need not search its pages.
  private void recordRemoval(int count, Bytes element, int[] places) {
    if (value.isPacked() || txn.keyspace().hasOlderPeers()) {
      txn.effects().listRemove(entry, count, element);
    } else {
      txn.effects().listRemoveAt(entry, places);
    }
    undoBy(
        (long) Integer.BYTES * places.length + element.length(),
        list -> {
          for (int i = places.length - 1; i >= 0; i--) {
            list.insertAt(places[i], element);
          }
        });
  }

  /// Keeps the elements `[from, to)` only.
  public void trim(int from, int to) {
    Objects.checkFromToIndex(from, to, value.size());
    require(needs -> needs.trim(from, to));
    if (!txn.isReplay()) {
      txn.effects().listTrim(entry, from, to);
    }
    trimEnd(false, value.size() - to);
    trimEnd(true, from);
    entry.valueChanged();
  }

  private void trimEnd(boolean first, int count) {
    boolean isKept = txn.changes().mustFollow(entry);
    ListValue.Trimmed trimmed = value.trim(first, count, isKept, limits);
    if (isKept) {
      undoBy(bytesOf(trimmed.elements()), list -> list.putBack(trimmed));
    }
  }

  private void putBack(ListValue.Trimmed trimmed) {
    value.putBack(trimmed, limits);
    entry.valueChanged();
  }

  private static long bytesOf(List<Bytes> elements) {
    long bytes = 0;
    for (Bytes element : elements) {
      bytes += ELEMENT_BYTES + element.length();
    }
    return bytes;
  }

  /// Notes how a change is taken back, on the list as it is then.
  ///
  /// @param bytes of the heap that the step holds
  private void undoBy(long bytes, Consumer<ListEditor> step) {
    if (txn.changes().mustFollow(entry)) {
      txn.undoLog().add(bytes, () -> step.accept(new ListEditor(txn, entry)));
    }
  }
}
