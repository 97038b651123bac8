package io.trivet.cli.mirror.commands;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.rdb.Part;
import io.trivet.storage.change.Edit;
import io.trivet.storage.change.ValueEffects;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.snapshot.Visitor;
import io.trivet.storage.txn.Libraries;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Idempotency;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.ReleasedEntry;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamHead;
import io.trivet.storage.value.StreamId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;

/// Translates edits into [KeyOperation]s. docs/develop/change-feeds.md lists them.
public final class EffectCommands {
  private final LongUnaryOperator deadlines;
  private final Visitor<KeyOperation> sink;
  private int database;
  private Bytes key = Bytes.EMPTY;

  /// @param deadlines maps each expiry time
  public EffectCommands(LongUnaryOperator deadlines, Visitor<KeyOperation> sink) {
    this.deadlines = deadlines;
    this.sink = sink;
  }

  /// The same edits, except that LMOVE within a list never empties it in between, which would
  /// delete its expiry in Redis.
  public static List<Edit> keepingLists(List<Edit> edits) {
    if (edits.size() == 1) {
      return edits;
    }
    List<Edit> safe = new ArrayList<>(edits.size());
    Edit previous = null;
    for (Edit edit : edits) {
      if (edit instanceof Edit.Effect next
          && previous instanceof Edit.Effect last
          && next.mayRefill(last)
          && last.effect() instanceof EffectRecord.ListPop pop
          && pop.count() == 1
          && next.effect() instanceof EffectRecord.ListPush push) {
        safe.removeLast();
        EffectRecord overwrite =
            new EffectRecord.ListSet(0, Bytes.EMPTY, push.first() ? 0 : -1, push.element());
        safe.addAll(
            pop.first() == push.first()
                ? List.of(new Edit.Effect(next.database(), next.key(), overwrite))
                : List.of(next, last));
      } else {
        safe.add(edit);
      }
      previous = edit;
    }
    return safe;
  }

  /// Emits the operations of an edit.
  public void translate(Edit edit) throws IOException {
    key =
        edit instanceof Edit.OfKey each && each.database() != Edit.LIBRARIES
            ? each.key()
            : Bytes.EMPTY;
    database =
        switch (edit) {
          case Edit.OfKey each -> Math.max(0, each.database());
          case Edit.Flush flush -> flush.database();
          case Edit.Swap swap -> swap.one();
        };
    switch (edit) {
      case Edit.Effect each when each.database() == Edit.LIBRARIES -> libraries(each.effect());
      case Edit.Effect each -> ValueEffects.divide(each.effect(), this::effect);
      case Edit.Put put -> put.effects().forEach(this::effect);
      case Edit.Copy copy -> copy(copy);
      case Edit.Flush flush -> emit("flushdb", flush.isWhole() ? List.of() : flush.slots());
      case Edit.Swap swap -> emit("swapdb", swap.other());
    }
  }

  private void libraries(EffectRecord effect) throws IOException {
    emit("function-flush");
    if (effect instanceof EffectRecord.PutString all) {
      for (Bytes code : Libraries.decode(all.value()).values()) {
        emit("function-load", code);
      }
    }
  }

  private void copy(Edit.Copy copy) throws IOException {
    if (copy.isMove() && copy.source().database() == database) {
      emit("renamefrom", copy.source().key());
    } else {
      emit("copyfrom", copy.source().key(), copy.source().database());
    }
  }

  private void effect(EffectRecord effect) throws IOException {
    switch (effect) {
      case EffectRecord.PutString e when e.expiresAtMs() == 0 -> emit("set", e.value());
      case EffectRecord.PutString e ->
          emit("set", e.value(), "PXAT", deadlines.applyAsLong(e.expiresAtMs()));
      case EffectRecord.Delete _ -> emit("del");
      case EffectRecord.SetExpiry e when e.expiresAtMs() == 0 -> emit("persist");
      case EffectRecord.SetExpiry e -> emit("pexpireat", deadlines.applyAsLong(e.expiresAtMs()));
      case EffectRecord.PutRange e when !e.value().isEmpty() ->
          emit("setrange", e.offset(), e.value());
      case EffectRecord.PutRange e when e.offset() == 0 -> emit("append", Bytes.EMPTY);
      case EffectRecord.PutRange e ->
          emit("bitfield", "INCRBY", "u8", "#" + (e.offset() - 1), 0); // only pads
      case EffectRecord.HashPut e -> emit("hset", e.field(), e.value());
      case EffectRecord.HashRemove e -> emit("hdel", e.field());
      case EffectRecord.HashSetExpiry e when e.expiresAtMs() == 0 ->
          emit("hpersist", "FIELDS", 1, e.field());
      case EffectRecord.HashSetExpiry e ->
          emit("hpexpireat", deadlines.applyAsLong(e.expiresAtMs()), "FIELDS", 1, e.field());
      case EffectRecord.HashExpire e -> emit("hexpired", e.count());
      case EffectRecord.SetAdd e -> emit("sadd", e.member());
      case EffectRecord.SetRemove e -> emit("srem", e.member());
      case EffectRecord.ZSetPut e -> emit("zadd", Part.member(e.member(), e.score()).words());
      case EffectRecord.ZSetRemove e -> emit("zrem", e.member());
      case EffectRecord.ListPush e -> emit(e.first() ? "lpush" : "rpush", e.element());
      case EffectRecord.ListPop e -> emit(e.first() ? "lpop" : "rpop", e.count());
      case EffectRecord.ListSet e -> emit("lset", e.index(), e.element());
      case EffectRecord.ListInsert e -> emit("linsertat", e.index(), e.element());
      case EffectRecord.ListRemove e -> emit("lrem", e.count(), e.element());
      case EffectRecord.ListRemoveAt e -> emit("lremat", e.index());
      case EffectRecord.ListTrim e when e.from() == e.to() -> emit("ltrim", 1, 0);
      case EffectRecord.ListTrim e -> emit("ltrim", e.from(), e.to() - 1);
      case EffectRecord.OfStream e -> stream(e.change());
      case EffectRecord.PutCollection _,
          EffectRecord.Transfer _,
          EffectRecord.AppendChunk _,
          EffectRecord.HashWatermark _,
          EffectRecord.AssignSpace _,
          EffectRecord.KeepSlots _,
          EffectRecord.SetRules _,
          EffectRecord.OfNothing _ ->
          throw new IllegalArgumentException("not an effect of an edit: " + effect.getClass());
    }
  }

  private void stream(StreamChange change) throws IOException {
    switch (change) {
      case StreamChange.Append e -> emit("xadd", e.entry().id(), e.entry().words());
      case StreamChange.Remove e -> emit("xdel", e.id());
      case StreamChange.Trim e -> {
        StreamId kept = e.last().next();
        emit("xtrim", kept == null ? List.of("MAXLEN", 0) : List.of("MINID", kept));
      }
      case StreamChange.PutHead(StreamHead head) ->
          emit(
              "xsetid",
              head.lastId(),
              "ENTRIESADDED",
              head.entriesAdded(),
              "MAXDELETEDID",
              head.maxDeletedId());
      case StreamChange.PutGroup e ->
          emit("xgroup-setid", e.group(), e.lastDeliveredId(), "ENTRIESREAD", e.entriesRead());
      case StreamChange.RemoveGroup e -> emit("xgroup-destroy", e.group());
      case StreamChange.PutConsumer e -> emit("xgroup-createconsumer", e.group(), e.consumer());
      case StreamChange.RemoveConsumer e -> emit("xgroup-delconsumer", e.group(), e.consumer());
      case StreamChange.PutPending e -> {
        for (PendingEntry entry : e.entries()) {
          emit(
              "xclaim",
              e.group(),
              e.consumer(),
              0,
              entry.id(),
              "TIME",
              entry.deliveredAtMs(),
              "RETRYCOUNT",
              entry.deliveries(),
              "FORCE",
              "JUSTID");
        }
      }
      case StreamChange.RemovePending e -> {
        for (StreamId id : e.ids()) {
          emit("xack", e.group(), id);
        }
      }
      case StreamChange.Release e -> {
        for (ReleasedEntry entry : e.entries()) {
          emit(
              "xnack",
              e.group(),
              "FAIL",
              "IDS",
              1,
              entry.id(),
              "RETRYCOUNT",
              entry.deliveries(),
              "FORCE");
        }
      }
      case StreamChange.PutIdempotency(Idempotency settings) ->
          emit(
              "xcfgset",
              "IDMP-DURATION",
              settings.durationSeconds(),
              "IDMP-MAXSIZE",
              settings.maxSize());
      case StreamChange.PutProduced(ProducedEntry entry) ->
          emit("xidmprecord", entry.producer(), entry.idempotentId(), entry.id());
      case StreamChange.RemoveProduced _,
          StreamChange.TrimProduced _ -> {} // follow from those settings
    }
  }

  private void emit(String name, Object... arguments) throws IOException {
    sink.visit(new KeyOperation(database, key, name, Words.of(arguments)));
  }
}
