package io.trivet.server.command;

import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.merge.MergeJoin;
import io.trivet.storage.merge.SourceCell;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.CollectionValue;
import io.trivet.storage.value.ScoredVisitor;
import io.trivet.storage.value.ValueType;
import io.trivet.storage.value.ZSetValue;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What a call does with whole values, so that it can be done chunk by chunk (ADR 0115).
public sealed interface ChunkedCommand {

  /// The keys that it reads, in the call's database.
  List<Bytes> sources();

  /// What becomes of its result.
  Output output();

  /// RENAME, MOVE or COPY between two different keys.
  ///
  /// @param replaces false if an existing target makes the reply 0 instead
  /// @param removal the event of the source; null if that stays
  record Transfer(
      Bytes source, Store output, boolean replaces, @Nullable KeyEvent removal, Reply reply)
      implements ChunkedCommand {
    @Override
    public List<Bytes> sources() {
      return List.of(source);
    }
  }

  /// A list or sorted set that the source's shard computes in memory, and then sends in chunks.
  ///
  /// @param result changes nothing; may throw the command's error
  record Computation(Bytes source, Store output, Function<KeyspaceTxn, CollectionValue> result)
      implements ChunkedCommand {
    @Override
    public List<Bytes> sources() {
      return List.of(source);
    }
  }

  /// A value that is computed member by member, or block by block.
  ///
  /// @param type of the result and the sources; sets may also make a sorted set
  /// @param rule gets only what the join keeps, from the smaller sources first
  /// @param ranks the part of a sorted set that is used; null for all of each source
  record Combination(
      ValueType type,
      List<Bytes> sources,
      Join join,
      MergeJoin.Rule rule,
      @Nullable Function<ZSetValue, IndexRange> ranks,
      Output output)
      implements ChunkedCommand {

    /// Whether a source may have this type.
    public boolean accepts(ValueType source) {
      return source == type || (source == ValueType.SET && type == ValueType.ZSET && ranks == null);
    }

    /// See [MergeJoin.Rule#combine].
    public @Nullable ChunkCell combine(List<SourceCell> cells) {
      boolean isKept =
          switch (join) {
            case UNION -> true;
            case INTERSECTION -> cells.size() == sources.size();
            case DIFFERENCE -> cells.size() == 1 && cells.getFirst().source() == 0;
          };
      return isKept ? rule.combine(cells) : null;
    }
  }

  /// Which members are in the result: those of any source, of all, or of only the first.
  enum Join {
    UNION,
    INTERSECTION,
    DIFFERENCE
  }

  /// What becomes of a result.
  sealed interface Output {}

  /// It replaces the value of a key. All but a [Transfer] reply with its size.
  record Store(DatabaseKey target, KeyEvent event) implements Output {
    /// The same in the database of a call.
    public Store(Call call, KeyArg target, KeyEvent event) {
      this(new DatabaseKey(call.databaseIndex(), call.get(target)), event);
    }
  }

  /// The reply is its size, up to a limit; 0 means none.
  record Count(long limit) implements Output {}

  /// The reply has its members, in their order.
  record Members(Supplier<MemberReply> newReply) implements Output {}

  /// Collects members for a reply.
  interface MemberReply extends ScoredVisitor {
    /// The reply with all members so far.
    Reply reply();
  }
}
