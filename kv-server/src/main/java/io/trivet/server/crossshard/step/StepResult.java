package io.trivet.server.crossshard.step;

import io.trivet.raft.field.FieldReader;
import io.trivet.raft.field.FieldWriter;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.TransactionFields;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The results of a step's operations, by the indexes that [StepBuilder] has returned.
///
/// Only a command can fail. If any other operation cannot be done, the shard refuses the step.
///
/// The bytes are a list of (reply | detail, also a reply): see [ReplyCodec]. Persistent: never
/// change.
public record StepResult(List<Item> items) {

  /// The result of one operation.
  ///
  /// @param detail a value for [#exported], [#changes], [#resolved] or [#retryAtMs]
  public record Item(Reply reply, Reply detail) {
    /// For an operation without a result.
    public static final Item NONE = of(Reply.NONE);

    /// For a command without a detail.
    public static Item of(Reply reply) {
      return new Item(reply, Reply.NONE);
    }

    /// For [Operation.Inspect].
    public static Item of(KeyInfo info) {
      ValueType type = info.type();
      return of(
          Reply.array(Reply.integer(type == null ? 0 : type.code()), Reply.integer(info.bytes())));
    }
  }

  /// Reads a step's result; that of a step without operations has no items.
  ///
  /// @throws IllegalArgumentException if the bytes are not a result
  public static StepResult decode(Bytes result) {
    if (result.isEmpty()) {
      return new StepResult(List.of());
    }
    FieldReader<MalformedTransactionException> in = TransactionFields.reader(result);
    try {
      List<Item> items = in.list(each -> new Item(ReplyCodec.read(each), ReplyCodec.read(each)));
      in.requireEnd();
      return new StepResult(items);
    } catch (MalformedTransactionException e) {
      throw new IllegalArgumentException("malformed result of a step", e);
    }
  }

  /// The bytes that [#decode] reads.
  public Bytes encode() {
    return TransactionFields.encode(out -> out.list(items, StepResult::write));
  }

  private static void write(FieldWriter out, Item item) {
    ReplyCodec.write(out, item.reply());
    ReplyCodec.write(out, item.detail());
  }

  /// The reply to an [Operation.Run] or [Operation.RunBorrowing], for either RESP version.
  public Reply reply(int index) {
    return items.get(index).reply();
  }

  /// The result of an [Operation.Inspect].
  public KeyInfo keyInfo(int index) {
    List<? extends Reply> fields = ((Reply.Aggregate) reply(index)).elements();
    int code = (int) ((Reply.Int64) fields.getFirst()).value();
    return new KeyInfo(
        code == 0 ? null : ValueType.ofCode(code), ((Reply.Int64) fields.getLast()).value());
  }

  /// The result of an [Operation.Export], or the chunk of a [ChunkOperation]; empty for none.
  public Bytes exported(int index) {
    return bytes(index);
  }

  /// What an [Operation.RunBorrowing] has done to borrowed keys; empty if nothing. Otherwise each
  /// shard that has lent a key which the command may write must get an [Operation.Adopt].
  public Bytes changes(int index) {
    return bytes(index);
  }

  private Bytes bytes(int index) {
    return items.get(index).detail() instanceof Reply.Bulk(Bytes value) ? value : Bytes.EMPTY;
  }

  /// What a blocking command that has found nothing means from now on, such as XREAD with an id in
  /// place of `$`; null if it is unchanged.
  public @Nullable Request resolved(int index) {
    return items.get(index).detail() instanceof Reply.Aggregate(_, List<? extends Reply> words)
        ? Request.of(words.stream().map(word -> ((Reply.Bulk) word).value()).toList())
        : null;
  }

  /// When time alone may let a blocking command succeed that has found nothing, by its shard's wall
  /// clock; `Long.MAX_VALUE` for never.
  public long retryAtMs(int index) {
    return items.get(index).detail() instanceof Reply.Int64(long atMs) ? atMs : Long.MAX_VALUE;
  }
}
