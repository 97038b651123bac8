package io.trivet.server.crossshard.step;

import static io.trivet.server.crossshard.protocol.TransactionFields.readBytes;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Converts replies to and from bytes. RESP would not do: home merges replies, passes them to
/// scripts and encodes them in its client's version, all of which need their exact kind.
///
/// ```
///  reply:  type u8 | content                   text: bytes, one per character
///   1 Simple   text     6 Absent   flag       11 Verbatim    text | bytes
///   2 Failure  text     7 Float64  64 bits    12 Aggregate   form | list of reply
///   3 Int64    64 bits  8 Decimal  text       13 Bulks       form | list of (flag | bytes if set)
///   4 Bulk     bytes    9 Truth    flag       14 Attributed  list of reply | reply
///   5 BulkText text    10 BigNumber text      15 Several     list of reply
/// ```
///
/// A form is a u8, its index in [#FORMS]. Persistent: never change, never reuse.
final class ReplyCodec {
  private static final List<Reply.Form> FORMS =
      List.of(
          Reply.Form.ARRAY,
          Reply.Form.SET,
          Reply.Form.MAP,
          Reply.Form.MAP_OR_PAIRS,
          Reply.Form.PAIRS,
          Reply.Form.PUSH);

  /// Far beyond any command's reply; it bounds the decoder's stack.
  private static final int MAX_DEPTH = 32;

  private ReplyCodec() {}

  static void write(FieldWriter out, Reply reply) {
    switch (reply) {
      case Reply.Simple(String text) -> out.u8(1).bytes(latin(text));
      case Reply.Failure(String text) -> out.u8(2).bytes(latin(text));
      case Reply.Int64(long value) -> out.u8(3).u64(value);
      case Reply.Bulk(Bytes value) -> out.u8(4).bytes(value.array());
      case Reply.BulkText(String text) -> out.u8(5).bytes(latin(text));
      case Reply.Absent(boolean isArray) -> out.u8(6).flag(isArray);
      case Reply.Float64(double value) -> out.u8(7).u64(Double.doubleToRawLongBits(value));
      case Reply.Decimal(String digits) -> out.u8(8).bytes(latin(digits));
      case Reply.Truth(boolean value) -> out.u8(9).flag(value);
      case Reply.BigNumber(String digits) -> out.u8(10).bytes(latin(digits));
      case Reply.Verbatim(String format, Bytes text) ->
          out.u8(11).bytes(latin(format)).bytes(text.array());
      case Reply.Aggregate(Reply.Form form, List<? extends Reply> elements) ->
          out.u8(12).u8(FORMS.indexOf(form)).list(elements, ReplyCodec::write);
      case Reply.Bulks(Reply.Form form, List<? extends @Nullable Bytes> elements) ->
          writeBulks(out.u8(13).u8(FORMS.indexOf(form)), elements);
      case Reply.Attributed(List<? extends Reply> attributes, Reply plain) ->
          write(out.u8(14).list(attributes, ReplyCodec::write), plain);
      case Reply.Several(List<? extends Reply> replies) ->
          out.u8(15).list(replies, ReplyCodec::write);
    }
  }

  private static void writeBulks(FieldWriter out, List<? extends @Nullable Bytes> elements) {
    out.u32(elements.size());
    for (Bytes element : elements) {
      out.flag(element != null);
      if (element != null) {
        out.bytes(element.array());
      }
    }
  }

  /// The low byte of each character, as RESP gets it.
  static byte[] latin(String text) {
    byte[] bytes = new byte[text.length()];
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) text.charAt(i);
    }
    return bytes;
  }

  static Reply read(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    return read(in, 0);
  }

  private static Reply read(FieldReader<MalformedTransactionException> in, int depth)
      throws MalformedTransactionException {
    if (depth > MAX_DEPTH) {
      throw new MalformedTransactionException("a reply nested " + depth + " deep");
    }
    int type = in.u8();
    return switch (type) {
      case 1 -> new Reply.Simple(text(in));
      case 2 -> new Reply.Failure(text(in));
      case 3 -> Reply.integer(in.i64());
      case 4 -> new Reply.Bulk(readBytes(in));
      case 5 -> new Reply.BulkText(text(in));
      case 6 -> new Reply.Absent(in.flag());
      case 7 -> new Reply.Float64(Double.longBitsToDouble(in.i64()));
      case 8 -> new Reply.Decimal(text(in));
      case 9 -> new Reply.Truth(in.flag());
      case 10 -> new Reply.BigNumber(text(in));
      case 11 -> new Reply.Verbatim(text(in), readBytes(in));
      case 12 -> new Reply.Aggregate(in.oneOf(FORMS), readAll(in, depth));
      case 13 -> new Reply.Bulks(in.oneOf(FORMS), readBulks(in));
      case 14 -> new Reply.Attributed(readAll(in, depth), read(in, depth + 1));
      case 15 -> new Reply.Several(readAll(in, depth));
      default -> throw new MalformedTransactionException("unknown kind of reply " + type);
    };
  }

  private static List<Reply> readAll(FieldReader<MalformedTransactionException> in, int depth)
      throws MalformedTransactionException {
    return in.list(each -> read(each, depth + 1));
  }

  private static List<@Nullable Bytes> readBulks(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    List<@Nullable Bytes> elements = new ArrayList<>();
    for (int left = in.u32(); left > 0; left--) {
      elements.add(in.flag() ? readBytes(in) : null);
    }
    return elements;
  }

  static String text(FieldReader<MalformedTransactionException> in)
      throws MalformedTransactionException {
    return new String(readBytes(in).array(), StandardCharsets.ISO_8859_1);
  }
}
