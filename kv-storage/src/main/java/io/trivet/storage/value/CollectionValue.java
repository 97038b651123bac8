package io.trivet.storage.value;

import io.trivet.storage.page.RowSink;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A hash, list, set, sorted set or stream, packed or expanded.
///
/// A *packed* value is one array of bytes: the keyspace copies it out of the entry's record, wraps
/// it here for the length of a command, and writes [#packed] back after a change. A value that
/// passes its [EncodingLimits] becomes *expanded*: an object that stays, and whose state is also a
/// set of rows, of which a checkpoint rewrites those that changed. But for a stream, that is a
/// [PagedForm]. Any method may then need a cold page, and have it read or throw.
///
/// A value starts with no row stored: all its rows are changed when it is expanded. It never goes
/// back to packed, but a list that became small does; its rows are forgotten then, so that a list
/// that is expanded once more starts anew (the keyspace gives it a new generation of rows).
///
/// Reading is total: damaged packed bytes give wrong elements or a [CorruptValueException], nothing
/// else. A value that threw one must not be changed further.
///
/// Threads: confined to the holder of the slot's lock.
public abstract sealed class CollectionValue
    permits HashValue, ListValue, SetValue, StreamValue, ZSetValue {

  /// A transaction asks for these two many times per command, so they need no virtual call.
  private final ValueType type;

  private @Nullable PagedForm pagedForm;

  CollectionValue(ValueType type) {
    this.type = type;
  }

  /// The data type.
  public final ValueType type() {
    return type;
  }

  /// How it is represented now.
  public abstract Encoding encoding();

  /// The number of fields, elements or members.
  public abstract int size();

  /// Whether it is one array of bytes now.
  public abstract boolean isPacked();

  /// The packed bytes, exactly as long as they are. The array belongs to the value and is valid
  /// until its next change: the caller copies it at once.
  ///
  /// @throws IllegalStateException if the value is expanded
  public abstract byte[] packed();

  /// Walks over a packed value that comes from disk, before it is trusted. An expanded value was
  /// checked when it was built.
  ///
  /// @throws CorruptValueException if its elements are not whole, not as many as counted or, where
  ///   there is an order, not in order
  public abstract void verify();

  /// Estimate of the heap in use, in O(1). Once the keyspace has adopted a [PagedForm], its pages
  /// are counted by their meter instead.
  public abstract long heapBytes();

  /// The part of [#heapBytes] that stays in memory as long as the collection is used, in O(1).
  public long unpagedBytes() {
    return heapBytes();
  }

  /// Its pages, if it is expanded and no stream.
  public final @Nullable PagedForm paged() {
    return pagedForm;
  }

  /// Sets [#paged()], whenever the value changes its form.
  final void paged(@Nullable PagedForm form) {
    pagedForm = form;
  }

  /// Estimate of the heap and the native memory in use, in O(1).
  public long residentBytes() {
    PagedForm paged = paged();
    return heapBytes() + (paged == null ? 0 : paged.pages().meteredBytes());
  }

  /// About how many bytes it has, in memory or not, in O(1); of a stream only those in memory.
  public long contentBytes() {
    PagedForm paged = paged();
    return paged == null ? heapBytes() : paged.pages().contentBytes();
  }

  /// Whether it is a [PagedForm] of which some pages are only in the store.
  public boolean hasColdPages() {
    PagedForm paged = paged();
    return paged != null && paged.pages().hasColdPages();
  }

  /// Frees what removals have left. No earlier change can be taken back after it.
  public void repair(EncodingLimits limits) {
    PagedForm paged = paged();
    if (paged != null) {
      paged.pages().repair();
    }
  }

  /// An independent copy on the heap, of which no row is stored.
  public abstract CollectionValue copy();

  /// Shows the first of the rows that changed, one at least and then about so many bytes, and notes
  /// them as stored. What changes between two calls is shown by the later one. A packed value has
  /// no rows.
  ///
  /// @return true if no changed row is left
  public boolean takeChangedRows(long bytes, RowSink sink) {
    PagedForm paged = paged();
    return paged == null || paged.takeChangedRows(bytes, sink);
  }

  /// About the number of rows that [#takeChangedRows] has to show.
  public int changedRowCount() {
    PagedForm paged = paged();
    return paged == null ? 0 : paged.changedRowCount();
  }

  /// Whether the rows that [#takeChangedRows] shows are pages, which need peer version 3.
  public boolean hasPageRows() {
    PagedForm paged = paged();
    return paged != null && paged.hasPageRows();
  }

  /// False if rows that its key has in the store are not this value's.
  public boolean hasStoredRows() {
    PagedForm paged = paged();
    return paged != null && paged.hasStoredRows();
  }

  /// Where its stored rows are; null if they have always been under its own key.
  public @Nullable RowLocation location() {
    return pagedForm == null ? null : pagedForm.location();
  }

  /// Sets the [#location()] of an expanded value.
  public void location(RowLocation next) {
    Objects.requireNonNull(pagedForm).location(next);
  }

  /// All names that the stored rows of an expanded value can have, in order. The result may be
  /// consumed without the slot's lock.
  public Stream<byte[]> rowNames() {
    return Objects.requireNonNull(pagedForm).pages().rowNames();
  }

  /// Notes that no row is stored any more, because the value now belongs to another key. No page
  /// may be cold.
  public void forgetStoredRows() {
    PagedForm paged = paged();
    if (paged != null) {
      paged.forgetStoredRows();
    }
  }

  /// An empty collection, packed if its type can be.
  ///
  /// @throws IllegalArgumentException if the type is no collection
  public static CollectionValue create(ValueType type) {
    return switch (type) {
      case HASH -> HashValue.create();
      case LIST -> ListValue.create();
      case SET -> SetValue.create();
      case ZSET -> ZSetValue.create();
      case STREAM -> StreamValue.create();
      case STRING -> throw new IllegalArgumentException("a string is no collection");
    };
  }

  /// A value over packed bytes, which it takes over.
  ///
  /// @throws CorruptValueException if the bytes cannot be such a value; damage that does not show
  ///   at once is thrown when it is met
  public static CollectionValue ofPacked(ValueType type, Encoding encoding, byte[] packed) {
    CollectionValue value =
        switch (type) {
          case HASH -> HashValue.ofPacked(encoding, packed);
          case LIST -> ListValue.ofPacked(packed);
          case SET -> SetValue.ofPacked(encoding, packed);
          case ZSET -> ZSetValue.ofPacked(encoding, packed);
          case STRING, STREAM -> throw new CorruptValueException("packed " + type.wireName());
        };
    if (value.encoding() != encoding) {
      throw new CorruptValueException("packed " + type + " as " + encoding);
    }
    return value;
  }
}
