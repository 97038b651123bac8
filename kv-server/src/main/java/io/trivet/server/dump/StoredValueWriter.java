package io.trivet.server.dump;

import io.trivet.server.rdb.RdbType;
import io.trivet.server.rdb.RdbWriter;
import io.trivet.storage.snapshot.StoredValue;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.HashValue;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Writes values of a snapshot, part by part, in the layouts of [ValueWriter].
public final class StoredValueWriter {

  /// The digits of a number that [RdbWriter] may write as one, with its sign.
  private static final int MOST_NUMBER_BYTES = 11;

  private StoredValueWriter() {}

  /// The payload of a value, as DUMP gives it.
  ///
  /// @throws io.trivet.server.reply.CommandError if it is too large for the heap
  public static Bytes dump(StoredValue value) throws IOException {
    int type = type(value, true);
    try {
      return Payload.seal(
          RdbType.version(type),
          out -> {
            try {
              out.octet(type);
              body(value, type, out);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /// The first byte of a value.
  ///
  /// @param withFieldTimes false: fields of a hash lose their expiry
  static int type(StoredValue value, boolean withFieldTimes) {
    return switch (value) {
      case StoredValue.Text _ -> RdbType.STRING;
      case StoredValue.Stream stream -> StreamWriter.type(stream.index());
      case StoredValue.Elements elements ->
          withFieldTimes && elements.firstExpiryMs() != HashValue.NEVER
              ? RdbType.HASH_WITH_TIMES
              : ValueWriter.type(elements.type());
    };
  }

  /// Writes what follows the `type` that [#type] gave.
  static void body(StoredValue value, int type, RdbWriter out) throws IOException {
    switch (value) {
      case StoredValue.Text text when text.length() <= MOST_NUMBER_BYTES ->
          text.pieces().forEach(whole -> out.string(whole, 0, whole.length));
      case StoredValue.Text text -> {
        out.length(text.length());
        text.pieces().forEach(piece -> out.raw(piece, 0, piece.length));
      }
      case StoredValue.Elements hash when type == RdbType.HASH_WITH_TIMES -> {
        out.int64(hash.firstExpiryMs());
        out.length(hash.size());
        hash.parts().forEach(part -> TimedHash.fields((HashValue) part, hash.firstExpiryMs(), out));
      }
      case StoredValue.Elements elements -> {
        out.length(elements.size());
        elements.parts().forEach(part -> ValueWriter.elements(part, out));
      }
      case StoredValue.Stream stream -> {
        out.length(stream.index().entries().blockCount());
        stream.blocks().forEach(entries -> StreamWriter.node(entries, out));
        StreamWriter.behindNodes(stream.index(), out);
      }
    }
  }
}
