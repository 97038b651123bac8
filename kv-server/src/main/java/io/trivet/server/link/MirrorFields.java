package io.trivet.server.link;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/// The encoding that all types of this package share: big-endian fields after a version byte, 1.
/// Each type's `write` method defines its layout.
///
/// Persistent: never change. Any other version is refused.
public final class MirrorFields {
  private static final int VERSION = 1;

  private MirrorFields() {}

  /// The bytes of a value.
  public static Bytes encode(Consumer<FieldWriter> fields) {
    return Bytes.of(
        FieldWriter.encode(ByteOrder.BIG_ENDIAN, out -> fields.accept(out.u8(VERSION))));
  }

  /// Reads what [#encode] wrote.
  public static <T> T decode(Bytes encoded, FieldReader.Element<T, IOException> fields)
      throws IOException {
    FieldReader<IOException> in = new FieldReader<>(ByteOrder.BIG_ENDIAN, IOException::new);
    if (in.wrap(encoded.array()).u8() != VERSION) {
      throw in.malformed("unknown version of a link's format");
    }
    try {
      T value = fields.read(in);
      in.requireEnd();
      return value;
    } catch (IllegalArgumentException e) {
      throw in.malformed(String.valueOf(e.getMessage()));
    }
  }

  static Bytes bytes(FieldReader<IOException> in) throws IOException {
    return Bytes.of(in.bytes(Integer.MAX_VALUE));
  }

  static String text(FieldReader<IOException> in) throws IOException {
    return new String(bytes(in).array(), StandardCharsets.UTF_8);
  }

  static FieldWriter text(FieldWriter out, String text) {
    return out.bytes(Bytes.utf8(text).array());
  }
}
