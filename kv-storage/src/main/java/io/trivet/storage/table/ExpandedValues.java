package io.trivet.storage.table;

import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.PagedForm;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The expanded collections of one slot table, by the number that their records hold.
///
/// Threads: guarded by the slot's lock. Invariants: a number that is not free holds a value.
public final class ExpandedValues {

  private final List<@Nullable CollectionValue> values = new ArrayList<>(0);
  private final List<Integer> free = new ArrayList<>(0);

  /// The values that `PageShare` has found large; by identity.
  private List<CollectionValue> large = List.of();

  public int add(CollectionValue value) {
    if (free.isEmpty()) {
      values.add(value);
      return values.size() - 1;
    }
    int id = free.removeLast();
    values.set(id, value);
    return id;
  }

  public CollectionValue get(int id) {
    CollectionValue value = values.get(id);
    if (value == null) {
      throw new IllegalStateException("expanded value " + id + " is gone");
    }
    return value;
  }

  /// No value has this number or a higher one.
  public int idCount() {
    return values.size();
  }

  /// The value with a number below [#idCount], if there is one.
  public @Nullable CollectionValue getIfAny(int id) {
    return values.get(id);
  }

  /// Those of its values that were marked.
  public List<CollectionValue> large() {
    return large;
  }

  /// Marks one of its values as large, or takes the mark away.
  public void markLarge(CollectionValue value, boolean isLarge) {
    if (large.contains(value) != isLarge) {
      large = new ArrayList<>(large);
      var _ = isLarge ? large.add(value) : large.remove(value);
    }
  }

  /// Takes a value out, and leaves its pages to the caller.
  public CollectionValue remove(int id) {
    CollectionValue value = get(id);
    values.set(id, null);
    markLarge(value, false);
    free.add(id);
    return value;
  }

  /// Approximate without the slot's lock.
  public int count() {
    return values.size() - free.size();
  }

  public boolean isEmpty() {
    return values.size() == free.size();
  }

  /// All values.
  public Iterable<CollectionValue> all() {
    return () -> values.stream().filter(Objects::nonNull).iterator();
  }

  /// Estimated heap bytes of all values.
  public long heapBytes() {
    long bytes = 0;
    for (CollectionValue value : values) {
      bytes += value == null ? 0 : value.heapBytes();
    }
    return bytes;
  }

  /// Estimated heap and native bytes of all values.
  long residentBytes() {
    long bytes = 0;
    for (CollectionValue value : all()) {
      bytes += value.residentBytes();
    }
    return bytes;
  }

  /// Frees all values.
  void clear() {
    for (CollectionValue value : values) {
      PagedForm form = value == null ? null : value.paged();
      if (form != null) {
        form.pages().free();
      }
    }
    values.clear();
    large = List.of();
    free.clear();
  }
}
