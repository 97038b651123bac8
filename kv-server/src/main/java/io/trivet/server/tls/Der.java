package io.trivet.server.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/// One value of ASN.1 in the DER encoding (X.690): a one-byte tag, a length and the content. The
/// JDK has no public parser. Malformed input throws IllegalArgumentException.
final class Der {
  static final int INTEGER = 0x02;
  static final int OCTET_STRING = 0x04;
  static final int SEQUENCE = 0x30;

  private static final int LONG_FORM = 0x80;
  private static final int MAX_LENGTH_BYTES = 3;

  private final int tag;
  private final byte[] content;

  /// A value whose content is the concatenation of the parts.
  Der(int tag, byte[]... parts) {
    var joined = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      joined.writeBytes(part);
    }
    this.tag = tag;
    this.content = joined.toByteArray();
  }

  /// The first value in the bytes.
  static Der decode(byte[] bytes) {
    return next(ByteBuffer.wrap(bytes));
  }

  private static Der next(ByteBuffer in) {
    require(in.remaining() >= 2);
    int tag = Byte.toUnsignedInt(in.get());
    int length = Byte.toUnsignedInt(in.get());
    if (length >= LONG_FORM) {
      int lengthBytes = length - LONG_FORM;
      require(lengthBytes <= MAX_LENGTH_BYTES);
      length = new BigInteger(1, take(in, lengthBytes)).intValue();
    }
    return new Der(tag, take(in, length));
  }

  private static byte[] take(ByteBuffer in, int length) {
    require(length <= in.remaining());
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }

  /// The elements of a sequence.
  List<Der> elements() {
    require(isSequence());
    List<Der> elements = new ArrayList<>();
    ByteBuffer in = ByteBuffer.wrap(content);
    while (in.hasRemaining()) {
      elements.add(next(in));
    }
    return elements;
  }

  /// One element of a sequence.
  Der get(int index) {
    List<Der> elements = elements();
    require(index < elements.size());
    return elements.get(index);
  }

  boolean isSequence() {
    return tag == SEQUENCE;
  }

  boolean hasTag(int wanted) {
    return tag == wanted;
  }

  byte[] content() {
    return content.clone();
  }

  /// The encoded object identifier of an AlgorithmIdentifier, in hexadecimal.
  String algorithm() {
    return HexFormat.of().formatHex(get(0).content);
  }

  /// Tag, length and content.
  byte[] encode() {
    var out = new ByteArrayOutputStream();
    out.write(tag);
    int lengthBytes = Math.max(1, Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / 8);
    if (content.length >= LONG_FORM) {
      out.write(LONG_FORM + lengthBytes);
    }
    for (int i = lengthBytes - 1; i >= 0; i--) {
      out.write(content.length >> (i * Byte.SIZE));
    }
    out.writeBytes(content);
    return out.toByteArray();
  }

  private static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw new IllegalArgumentException("malformed DER");
    }
  }
}
