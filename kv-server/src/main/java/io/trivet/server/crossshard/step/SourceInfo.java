package io.trivet.server.crossshard.step;

import io.trivet.server.reply.Reply;
import io.trivet.storage.value.ValueType;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// What [ChunkOperation.Describe] tells of a key.
///
/// @param type null if the key does not exist
/// @param bytes roughly its size; 0 if the command cannot read it in chunks
/// @param from the first cell that the command needs
/// @param to the end of those cells
public record SourceInfo(
    @Nullable ValueType type, long bytes, long from, long to, long expiresAtMs) {

  /// A key of which nothing is to be read.
  public static SourceInfo unread(@Nullable ValueType type) {
    return new SourceInfo(type, 0, 0, 0, 0);
  }

  /// The number of cells to read.
  public long count() {
    return to - from;
  }

  /// An array of its fields; the type is its code, or 0. Persistent: never change.
  public Reply encode() {
    return Reply.array(
        LongStream.of(type == null ? 0 : type.code(), bytes, from, to, expiresAtMs)
            .mapToObj(Reply::integer)
            .toList());
  }

  /// Reads what [#encode] has written.
  public static SourceInfo decode(Reply encoded) {
    long[] fields =
        ((Reply.Aggregate) encoded)
            .elements().stream().mapToLong(each -> ((Reply.Int64) each).value()).toArray();
    ValueType type = fields[0] == 0 ? null : ValueType.ofCode((int) fields[0]);
    return new SourceInfo(type, fields[1], fields[2], fields[3], fields[4]);
  }
}
