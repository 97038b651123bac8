package io.trivet.cli.rdb;

import io.trivet.server.rdb.Crc64;
import io.trivet.server.rdb.MalformedRdbException;
import io.trivet.server.rdb.RdbInput;
import io.trivet.server.rdb.RdbReader;
import io.trivet.storage.value.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A file or stream of a Redis. It counts and sums what is read, and keeps a copy of a stretch on
/// request: that is how a value becomes a payload without being decoded.
///
/// Every method that reads throws an [EOFException] at the end.
///
/// Threads: one.
public final class RedisInput implements RdbInput, Closeable {
  /// Of one string or value: it is on the heap three times on its way.
  static final int MOST_BYTES =
      (int) Math.min(Integer.MAX_VALUE - 64, Runtime.getRuntime().maxMemory() / 4);

  private static final int BUFFER_BYTES = 256 << 10;
  private static final int NOT_KEEPING = -1;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /// Bytes that can be read more than once.
  @FunctionalInterface
  public interface Source {
    /// Opens them at a position.
    InputStream from(long position) throws IOException;
  }

  private final Source source;
  private final InputStream in;

  /// The unread bytes are `buf[head, tail)`.
  private final byte[] buf;

  private int head;
  private int tail;

  /// The position of the buffer's first byte.
  private long start;

  private long checksum;
  private boolean isSumming = true;

  /// The stretch that is kept is what is in `kept`, and the buffer from `keptFrom` on.
  private int keptFrom = NOT_KEEPING;

  private long keptStart;
  private int keptLimit;
  private ByteArrayOutputStream kept = new ByteArrayOutputStream(0);

  /// @param position that of the first byte
  public RedisInput(Source source, long position) throws IOException {
    this(source, position, BUFFER_BYTES, true);
  }

  /// Over `bytes[0, length)`.
  RedisInput(byte[] bytes, int length) throws IOException {
    this(
        from -> new ByteArrayInputStream(bytes, (int) from, length - (int) from),
        0,
        Math.clamp(length, 1, BUFFER_BYTES),
        false);
  }

  private RedisInput(Source source, long position, int bufferBytes, boolean isSumming)
      throws IOException {
    this.in = source.from(position);
    this.buf = new byte[bufferBytes];
    this.source = source;
    this.start = position;
    this.isSumming = isSumming;
  }

  /// Another input over the same source, which the caller closes.
  RedisInput reopen(long position) throws IOException {
    return new RedisInput(source, position, BUFFER_BYTES, false);
  }

  /// That of the next byte.
  public long position() {
    return start + head;
  }

  /// Whether these characters come next. Only at the beginning; nothing is taken.
  public boolean beginsWith(String text) throws IOException {
    if (tail == 0) {
      tail = in.readNBytes(buf, 0, Math.min(buf.length, 16));
    }
    return new String(buf, 0, tail, StandardCharsets.ISO_8859_1).startsWith(text);
  }

  /// The next byte, which is not taken.
  int peek() throws IOException {
    if (head == tail) {
      fill();
    }
    return buf[head] & 0xFF;
  }

  @Override
  public int octet() throws IOException {
    if (head == tail) {
      fill();
    }
    return buf[head++] & 0xFF;
  }

  @Override
  public long bigEndian(int width) throws IOException {
    if (tail - head >= Long.BYTES) {
      long word = (long) LONGS.get(buf, head);
      head += width;
      return word >>> (Long.SIZE - width * Byte.SIZE);
    }
    long number = 0;
    for (int i = 0; i < width; i++) {
      number = (number << Byte.SIZE) | octet();
    }
    return number;
  }

  @Override
  public Bytes take(long length) throws IOException {
    requireRoom(length);
    byte[] target = new byte[(int) length];
    for (int done = 0; done < length; ) {
      if (head == tail) {
        fill();
      }
      int count = Math.min(target.length - done, tail - head);
      System.arraycopy(buf, head, target, done, count);
      head += count;
      done += count;
    }
    return Bytes.of(target);
  }

  @Override
  public void skip(long length) throws IOException {
    require(length >= 0, "a negative length");
    long left = length;
    while (left > tail - head) {
      left -= tail - head;
      fill();
    }
    head += (int) left;
  }

  @Override
  public long left() {
    return Long.MAX_VALUE;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  private void fill() throws IOException {
    if (isSumming) {
      checksum = Crc64.continued(checksum, buf, tail);
    }
    if (keptFrom != NOT_KEEPING) {
      if (start + tail - keptStart <= keptLimit) {
        kept.write(buf, keptFrom, tail - keptFrom);
      }
      keptFrom = 0;
    }
    start += tail;
    head = 0;
    tail = 0;
    int count = in.read(buf, 0, buf.length);
    if (count <= 0) {
      throw new EOFException("unexpected end of data at byte " + start);
    }
    tail = count;
  }

  /// A reader of the following bytes, for strings of up to [#MOST_BYTES].
  RdbReader reader() {
    return RdbReader.of(this, this::requireRoom);
  }

  /// The sum of all that was read; from now on none is made.
  long takeChecksum() {
    isSumming = false;
    return Crc64.continued(checksum, buf, head);
  }

  /// Keeps what is read from now on, up to a limit.
  void keep(int limitBytes) {
    keptLimit = limitBytes;
    keptFrom = head;
    keptStart = position();
  }

  /// What was read since [#keep], with so many free bytes before and behind it; null if that is
  /// above the limit.
  byte @Nullable [] takeKept(int before, int behind) {
    long length = position() - keptStart;
    byte[] bytes = length > keptLimit ? null : new byte[before + (int) length + behind];
    if (bytes != null) {
      System.arraycopy(buf, keptFrom, bytes, before + kept.size(), head - keptFrom);
    }
    if (kept.size() > 0) {
      if (bytes != null) {
        System.arraycopy(kept.toByteArray(), 0, bytes, before, kept.size());
      }
      kept = new ByteArrayOutputStream(0);
    }
    keptFrom = NOT_KEEPING;
    return bytes;
  }

  /// States what holds of sound input.
  public void require(boolean isSound, String found) throws DamagedInputException {
    if (!isSound) {
      throw damage(found);
    }
  }

  /// Adds the current position to an error of the decoder.
  DamagedInputException damage(MalformedRdbException malformed) {
    return damage(String.valueOf(malformed.getMessage()));
  }

  private DamagedInputException damage(String found) {
    return new DamagedInputException("corrupt data: " + found + " before byte " + position());
  }

  private void requireRoom(long length) throws DamagedInputException {
    if (length < 0 || length > MOST_BYTES) {
      throw new DamagedInputException(
          "a string of %s bytes before byte %d: the data is corrupt, or kv needs more heap (KV_JAVA_OPTS=-Xmx)"
              .formatted(Long.toUnsignedString(length), position()));
    }
  }
}
