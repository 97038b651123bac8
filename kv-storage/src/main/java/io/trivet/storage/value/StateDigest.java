package io.trivet.storage.value;

import io.trivet.storage.Invariant;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;

/// A digest of keys and what they hold, by which two copies are compared.
///
/// It depends on the databases, keys, types, expiries and elements only: not on encodings, not on
/// the order in which keys are added, nor on that of the elements of a set, hash or sorted set.
///
/// ```
///  digest    sum of all keys, modulo 2^64
///  key       mix of key, database, type, expiry and value
///  value     string: hash of its bytes        set:  sum of the hashes of its members
///            list:   mix of each, in order    hash: sum of mix(field, its time, value)
///            zset:   sum of mix(member, score)
///            stream: sum of mix(row, value), for all copies have the same rows; of a block
///                    its summary, so that cold ones need not be read
/// ```
///
/// 64 bits find accidents: two states that differ by one look alike once in 10^19 times. Who makes
/// keys for it can deceive it. Zeros of both signs are one score. On the wire between nodes of one
/// version: a change is a new effect type.
///
/// Threads: one.
public final class StateDigest {

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final long K0 = 0xA0761D6478BD642FL;
  private static final long K1 = 0xE7037ED1A0B428DBL;
  private static final long SEED = 0x8EBC6AF09C88C6E3L;

  private long keys;
  private long sum;

  /// Keys that were added.
  public long keys() {
    return keys;
  }

  /// The digest.
  public long sum() {
    return sum;
  }

  /// Adds a key that holds the string `value[from, to)`.
  ///
  /// @param expiresAtMs milliseconds since 1970; 0: never
  public void addString(
      int database, byte[] key, long expiresAtMs, byte[] value, int from, int to) {
    add(database, key, expiresAtMs, ValueType.STRING, hash(value, from, to, SEED));
  }

  /// Adds a key that holds a string which came in pieces.
  public void addString(int database, byte[] key, long expiresAtMs, StringHash value) {
    add(database, key, expiresAtMs, ValueType.STRING, value.value());
  }

  /// The hash of a string that is never whole on the heap.
  public static final class StringHash {
    private long hash;
    private long tail;
    private boolean isEnded;

    /// Begins a string of `length` bytes.
    public StringHash(int length) {
      hash = SEED ^ (length * K0);
    }

    /// Adds the next bytes; their number is a multiple of 8, except at the end.
    public void add(byte[] piece) {
      Invariant.check(!isEnded, "an odd piece within a string", piece.length, 0);
      int words = piece.length & -Long.BYTES;
      hash = words(hash, piece, 0, words);
      tail = tail(piece, words, piece.length);
      isEnded = words < piece.length;
    }

    private long value() {
      return end(hash, tail);
    }
  }

  /// Adds a key that holds a collection.
  ///
  /// @param expiresAtMs milliseconds since 1970; 0: never
  /// @throws CorruptValueException if the packed bytes are damaged, as far as that shows
  public void addCollection(int database, byte[] key, long expiresAtMs, CollectionValue value) {
    add(database, key, expiresAtMs, value.type(), new Elements().of(value));
  }

  /// Adds a key that holds a collection which came in parts.
  public void addCollection(
      int database, byte[] key, long expiresAtMs, ValueType type, CollectionHash parts) {
    add(database, key, expiresAtMs, type, parts.elements.end(parts.size));
  }

  /// The hash of a collection that is never whole on the heap; not of a stream.
  public static final class CollectionHash {
    private final Elements elements = new Elements();
    private int size;

    /// Adds the next elements.
    public void add(CollectionValue part) {
      elements.add(part);
      size += part.size();
    }

    /// The number of elements so far.
    public int size() {
      return size;
    }
  }

  private void add(int database, byte[] key, long expiresAtMs, ValueType type, long value) {
    long mixed = hash(key, 0, key.length, SEED);
    mixed = fold(mixed ^ ((long) database << Byte.SIZE | type.code()), K0);
    mixed = fold(mixed ^ expiresAtMs, K1);
    sum += fold(mixed ^ value, K0);
    keys++;
  }

  /// Collects the elements of one collection.
  private static final class Elements {
    private long elements;

    long of(CollectionValue value) {
      add(value);
      return end(value.size());
    }

    void add(CollectionValue value) {
      switch (value) {
        case ListValue list -> list.forEach(0, list.size(), this::addInOrder);
        case SetValue set ->
            set.forEach((array, from, to) -> elements += hash(array, from, to, SEED));
        case HashValue hash ->
            hash.forEach((field, fieldFrom, fieldTo, content, from, to) ->
                elements += hash(content, from, to, field(hash, field, fieldFrom, fieldTo)));
        case StreamValue stream ->
            stream.indexRows((row, content) ->
                elements +=
                    hash(
                        Objects.requireNonNull(content),
                        0,
                        content.length,
                        hash(row, 0, row.length, SEED)));
        case ZSetValue zset ->
            zset.forEach(
                0,
                zset.size(),
                (array, from, to, score) ->
                    elements += fold(hash(array, from, to, SEED) ^ bits(score), K0));
      }
    }

    void addInOrder(byte[] array, int from, int to) {
      elements = fold(elements ^ hash(array, from, to, SEED), K1);
    }

    long end(int size) {
      return fold(elements ^ size, K1);
    }

    private static long field(HashValue hash, byte[] field, int from, int to) {
      long expiresAtMs =
          hash.hasTimes() ? hash.expiresAtMs(Bytes.copyOf(field, from, to)) : HashValue.NEVER;
      return hash(field, from, to, SEED) ^ (expiresAtMs * K1);
    }

    private static long bits(double score) {
      return Double.doubleToLongBits(score + 0.0);
    }
  }

  private static long hash(byte[] array, int from, int to, long seed) {
    int last = to - (to - from) % Long.BYTES;
    return end(words(seed ^ ((to - from) * K0), array, from, last), tail(array, last, to));
  }

  private static long words(long begun, byte[] array, int from, int to) {
    long hash = begun;
    for (int at = from; at < to; at += Long.BYTES) {
      hash = fold(hash ^ (long) LONGS.get(array, at), K1);
    }
    return hash;
  }

  private static long tail(byte[] array, int from, int to) {
    long tail = 0;
    for (int at = from, shift = 0; at < to; at++, shift += Byte.SIZE) {
      tail |= (array[at] & 0xFFL) << shift;
    }
    return tail;
  }

  private static long end(long hash, long tail) {
    return fold(fold(hash ^ tail, K0), K1);
  }

  private static long fold(long a, long b) {
    return (a * b) ^ Math.unsignedMultiplyHigh(a, b);
  }
}
