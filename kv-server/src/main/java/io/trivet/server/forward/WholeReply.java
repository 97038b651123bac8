package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;

/// A reply that has come as a whole, read from its beginning to its end.
///
/// Threads: one at a time. It owns its buffer until [#release].
final class WholeReply {
  private final ByteBuf bytes;
  private final ReplyScanner scanner = new ReplyScanner();

  /// @param bytes in one piece; in native memory, unless it is an error
  WholeReply(ByteBuf bytes) {
    this.bytes = bytes;
  }

  boolean isError() {
    return type() == '-';
  }

  boolean startsWith(String text) {
    int length = Math.min(text.length(), bytes.readableBytes());
    return bytes.toString(bytes.readerIndex(), length, StandardCharsets.ISO_8859_1).equals(text);
  }

  /// Whether the outcome is unknown: the connection broke, or the other node says so.
  boolean isInDoubt() {
    return startsWith("-INDOUBT ");
  }

  boolean isArray() {
    return type() == '*';
  }

  /// Whether nothing stands where a byte string could.
  boolean isNull() {
    return type() == '_' || bytes.getByte(bytes.readerIndex() + 1) == '-';
  }

  /// Whether another one says the same from here on.
  boolean isLike(WholeReply other) {
    return bytes.equals(other.bytes);
  }

  private byte type() {
    return bytes.getByte(bytes.readerIndex());
  }

  /// Reads a line that is a number: an integer, a length, the number of elements.
  long number() {
    bytes.skipBytes(1);
    return Long.parseLong(text());
  }

  /// Reads the text up to the end of the line.
  String text() {
    int length = bytes.bytesBefore((byte) '\r');
    String text = bytes.readCharSequence(length, StandardCharsets.ISO_8859_1).toString();
    bytes.skipBytes(2);
    return text;
  }

  /// Reads a bulk string that is not nil.
  Bytes bulk() {
    byte[] content = new byte[(int) number()];
    bytes.readBytes(content).skipBytes(2);
    return Bytes.of(content);
  }

  /// Copies the next element.
  void copyElement(ByteBuf out) {
    out.writeBytes(bytes, elementBytes());
  }

  /// Skips the next element.
  void skipElement() {
    bytes.skipBytes(elementBytes());
  }

  private int elementBytes() {
    long from = bytes.memoryAddress() + bytes.readerIndex();
    return (int) (scanner.scan(from, from + bytes.readableBytes()) - from);
  }

  /// Copies all that has not been read.
  void copyRest(ByteBuf out) {
    out.writeBytes(bytes);
  }

  /// Gives the buffer away, from what has been read on.
  ByteBuf bytes() {
    return bytes;
  }

  void release() {
    bytes.release();
  }
}
