package io.trivet.storage.txn;

import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// A type of collection as a [KeyspaceTxn] hands it out: read as a `V`, changed through an `E`.
public final class CollectionType<V extends CollectionValue, E> {
  public static final CollectionType<HashValue, HashEditor> HASH =
      new CollectionType<>(ValueType.HASH, HashValue.class, HashEditor::new);
  public static final CollectionType<ListValue, ListEditor> LIST =
      new CollectionType<>(ValueType.LIST, ListValue.class, ListEditor::new);
  public static final CollectionType<SetValue, SetEditor> SET =
      new CollectionType<>(ValueType.SET, SetValue.class, SetEditor::new);
  public static final CollectionType<ZSetValue, ZSetEditor> ZSET =
      new CollectionType<>(ValueType.ZSET, ZSetValue.class, ZSetEditor::new);
  public static final CollectionType<StreamValue, StreamEditor> STREAM =
      new CollectionType<>(ValueType.STREAM, StreamValue.class, StreamEditor::new);

  private final ValueType type;
  private final Class<V> values;
  private final BiFunction<KeyspaceTxn, Entry, E> editors;

  private CollectionType(
      ValueType type, Class<V> values, BiFunction<KeyspaceTxn, Entry, E> editors) {
    this.type = type;
    this.values = values;
    this.editors = editors;
  }

  @Nullable V valueOf(KeyspaceTxn txn, Entry entry) {
    return values.cast(DueFields.visible(txn, entry.value(type)));
  }

  E editorOf(KeyspaceTxn txn, Entry entry) {
    return editors.apply(txn, entry);
  }
}
