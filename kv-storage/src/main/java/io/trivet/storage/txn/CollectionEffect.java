package io.trivet.storage.txn;

import io.trivet.storage.effect.CorruptEffectException;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.EffectWriter;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListValue;
import io.trivet.storage.value.PagedForm;
import io.trivet.storage.value.RowsDecoder;
import io.trivet.storage.value.SetValue;
import io.trivet.storage.value.StreamValue;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A whole collection as an effect: the packed bytes, or its elements one by one.
///
/// ```
///  packed: one row, empty name, the packed bytes      hash: field, value     set: member, empty
///  zset:   member, score u64 little-endian            list: empty, element (in order)
///  hash with times: its rows, as a checkpoint has them
///  stream: the rows that a checkpoint stores
/// ```
///
/// Persistent: never change.
final class CollectionEffect {

  private static final byte[] EMPTY = {};

  private CollectionEffect() {}

  /// Writes the effect that gives a key this collection, whole or not at all. A hash's watermark
  /// follows as a second effect.
  static void write(EffectWriter effects, Entry entry, CollectionValue value, long expiresAtMs) {
    long mark = effects.mark();
    boolean isWhole = false;
    try {
      effects.putCollection(entry, value.type(), value.encoding(), expiresAtMs, rowCount(value));
      writeRows(effects, value);
      if (value instanceof HashValue hash && hash.watermarkMs() != HashValue.NEVER) {
        effects.hashWatermark(entry, hash.watermarkMs());
      }
      isWhole = true;
    } finally {
      if (!isWhole) {
        effects.takeBack(mark, entry);
      }
    }
  }

  private static int rowCount(CollectionValue value) {
    if (value instanceof StreamValue stream) {
      return stream.rowCount();
    }
    return value.isPacked() ? 1 : value.size();
  }

  private static void writeRows(EffectWriter effects, CollectionValue value) {
    if (value.isPacked()) {
      effects.row(EMPTY, value.packed());
      return;
    }
    switch (value) {
      case HashValue hash when hash.hasTimes() ->
          hash.timedRows((field, row) -> effects.row(field, Objects.requireNonNull(row)));
      case HashValue hash ->
          hash.forEach((field, fieldFrom, fieldTo, content, from, to) ->
              effects.row(range(field, fieldFrom, fieldTo), range(content, from, to)));
      case SetValue set ->
          set.forEach((member, from, to) -> effects.row(range(member, from, to), EMPTY));
      case ZSetValue zset ->
          zset.forEach(
              0,
              zset.size(),
              (member, from, to, score) -> effects.row(range(member, from, to), bytes(score)));
      case StreamValue stream ->
          stream.allRows((row, content) -> effects.row(row, Objects.requireNonNull(content)));
      case ListValue list ->
          list.forEach(
              0, list.size(), (element, from, to) -> effects.row(EMPTY, range(element, from, to)));
    }
  }

  /// The collection of an effect, which an entry must adopt. Its pages become native as it grows,
  /// because it may be larger than the heap.
  static CollectionValue read(EffectRecord.PutCollection effect, Keyspace keyspace) {
    if (effect.encoding().isPacked()) {
      if (effect.rows().size() != 1) {
        throw new CorruptEffectException(effect.rows().size() + " rows of a packed collection");
      }
      byte[] packed = effect.rows().iterator().next().value().array();
      return CollectionValue.ofPacked(effect.type(), effect.encoding(), packed);
    }
    if (effect.encoding() == Encoding.HASHTABLE_EX) {
      RowsDecoder decoder = new RowsDecoder(ValueType.HASH, true);
      hold(decoder.paged(), keyspace);
      effect.rows().forEach(row -> decoder.add(row.row().array(), row.value().array()));
      return decoder.build();
    }
    CollectionValue value = CollectionValue.create(effect.type());
    for (EffectRecord.Row row : effect.rows()) {
      add(value, row.row(), row.value(), keyspace.limits());
      hold(value.paged(), keyspace);
    }
    return value;
  }

  private static void hold(@Nullable PagedForm form, Keyspace keyspace) {
    if (form != null) {
      keyspace.nativePages().hold(form);
    }
  }

  private static void add(CollectionValue value, Bytes row, Bytes content, EncodingLimits limits) {
    switch (value) {
      case HashValue hash -> hash.put(row, content, limits);
      case SetValue set -> set.add(row, limits);
      case ZSetValue zset -> zset.put(row, score(content.array()), limits);
      case StreamValue stream -> stream.addRow(row.array(), content.array());
      case ListValue list -> list.pushLast(content, limits);
    }
  }

  private static byte[] range(byte[] array, int from, int to) {
    return Bytes.copyOf(array, from, to).array();
  }

  private static byte[] bytes(double score) {
    return ByteBuffer.allocate(Double.BYTES)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putDouble(score)
        .array();
  }

  private static double score(byte[] content) {
    if (content.length != Double.BYTES) {
      throw new CorruptEffectException("score of " + content.length + " bytes");
    }
    double score = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN).getDouble();
    if (Double.isNaN(score)) {
      throw new CorruptEffectException("score is not a number");
    }
    return score;
  }
}
