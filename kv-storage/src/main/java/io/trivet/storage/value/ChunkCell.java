package io.trivet.storage.value;

import java.nio.ByteBuffer;

/// One element of a [ValueChunk]: a copy of a cell of a [PagedForm], or a block of a string. A
/// block has its index as the key and its bytes as the payload.
///
/// ```
///  key varlong | number varlong | name length varlong | name | payload length varlong | payload
/// ```
///
/// A varlong has seven bits per byte, lowest first. Persistent: never change.
public record ChunkCell(long key, Bytes name, Bytes payload, long number) {
  /// The length of all blocks of a string but the last. Persistent: never change.
  public static final int BLOCK_BYTES = 4096;

  /// The seed of the keys that [#ofMember] computes. Each process has its own.
  public static final long MEMBER_SEED = Bytes.HASH.seed();

  private static final int OBJECT_BYTES = 96;
  private static final int STORED_HEADER_BYTES = 16;

  /// The cell of a set's member, or with a score that of a sorted set's first tree.
  public static ChunkCell ofMember(Bytes member, double score) {
    long key = Integer.toUnsignedLong(Bytes.HASH.of(member.array(), 0, member.length()));
    return new ChunkCell(key, member, Bytes.EMPTY, PagedScores.number(score));
  }

  /// The cell of a list's element.
  public static ChunkCell ofListElement(Bytes element) {
    return PagedElements.cell(element);
  }

  /// The score in a cell of a sorted set's first tree.
  public double score() {
    return PagedScores.score(number);
  }

  /// The same member with another [#score].
  public ChunkCell withScore(double score) {
    return new ChunkCell(key, name, payload, PagedScores.number(score));
  }

  /// The cell that the same member has in a sorted set's second tree.
  public ChunkCell byScore() {
    return new ChunkCell(
        PagedScores.key(score()), name, payload, PagedScores.orderedNumber(score()));
  }

  /// The element in a cell of a list.
  public Bytes listElement() {
    return PagedElements.element(name.array(), number);
  }

  /// Compares in the order of a tree.
  public int compareOrder(ChunkCell other) {
    return key != other.key ? Long.compare(key, other.key) : name.compareTo(other.name);
  }

  /// Roughly its size on the heap.
  public long heapBytes() {
    return (long) OBJECT_BYTES + name.length() + payload.length();
  }

  /// Roughly its size in a page or a message. Chunks are measured by this, because their cells are
  /// on the heap only briefly.
  public long storedBytes() {
    return (long) STORED_HEADER_BYTES + name.length() + payload.length();
  }

  /// The number of bytes that [#write] writes.
  public int encodedBytes() {
    return bytesOf(key)
        + bytesOf(number)
        + bytesOf(name.length())
        + name.length()
        + bytesOf(payload.length())
        + payload.length();
  }

  private static int bytesOf(long value) {
    return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
  }

  /// Appends it to a buffer that has room for it.
  public void write(ByteBuffer out) {
    putVarLong(out, key);
    putVarLong(out, number);
    putVarLong(out, name.length());
    out.put(name.array());
    putVarLong(out, payload.length());
    out.put(payload.array());
  }

  private static void putVarLong(ByteBuffer out, long value) {
    long rest = value;
    for (; rest >>> 7 != 0; rest >>>= 7) {
      out.put((byte) (rest | 0x80));
    }
    out.put((byte) rest);
  }

  /// Reads the next cell.
  ///
  /// @throws CorruptValueException if the bytes are not a cell
  public static ChunkCell read(ByteBuffer in) {
    long key = varLong(in);
    long number = varLong(in);
    return new ChunkCell(key, bytes(in), bytes(in), number);
  }

  private static long varLong(ByteBuffer in) {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE && in.hasRemaining(); shift += 7) {
      byte next = in.get();
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new CorruptValueException("invalid number in a chunk");
  }

  private static Bytes bytes(ByteBuffer in) {
    long length = varLong(in);
    if (length < 0 || length > in.remaining()) {
      throw new CorruptValueException("invalid length in a chunk: " + length);
    }
    if (length == 0) {
      return Bytes.EMPTY;
    }
    byte[] array = new byte[(int) length];
    in.get(array);
    return Bytes.of(array);
  }
}
