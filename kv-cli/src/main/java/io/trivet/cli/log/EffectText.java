package io.trivet.cli.log;

import io.trivet.storage.effect.DigestRange;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.ShardSplit;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Idempotency;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.ReleasedEntry;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamHead;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// An effect in words, on one line.
///
/// @param maxValueBytes of a value that are shown; 0: only its size
record EffectText(int maxValueBytes) {
  private static final int MAX_KEY_BYTES = 256;

  /// Type, key, and what becomes of it.
  String of(EffectRecord effect) {
    return switch (effect) {
      case EffectRecord.PutString put -> putString(put);
      case EffectRecord.PutCollection put -> putCollection(put);
      case EffectRecord.Transfer e -> transfer(e);
      case EffectRecord.AppendChunk e ->
          "%s, %d bytes".formatted(named("append chunk", e), e.chunk().length());
      case EffectRecord.Delete e -> named("delete", e);
      case EffectRecord.SetExpiry e -> named("set expiry", e) + ", " + expiry(e.expiresAtMs());
      case EffectRecord.PutRange e ->
          "%s, from byte %d: %s".formatted(named("put range", e), e.offset(), quoted(e.value()));
      case EffectRecord.HashPut e ->
          "%s, %s: %s".formatted(named("put field", e), quoted(e.field()), quoted(e.value()));
      case EffectRecord.HashRemove e -> with(named("remove field", e), e.field());
      case EffectRecord.HashSetExpiry e ->
          with(named("set expiry of field", e), e.field()) + ", " + expiry(e.expiresAtMs());
      case EffectRecord.HashExpire e -> named("expire fields", e) + ", " + e.count();
      case EffectRecord.HashWatermark e ->
          named("expire fields by time", e) + ", " + expiry(e.timeMs());
      case EffectRecord.SetAdd e -> with(named("add member", e), e.member());
      case EffectRecord.SetRemove e -> with(named("remove member", e), e.member());
      case EffectRecord.ZSetPut e ->
          with(named("put member", e), e.member()) + ", score " + e.score();
      case EffectRecord.ZSetRemove e -> with(named("remove ranked member", e), e.member());
      case EffectRecord.ListPush e -> with(named("push " + side(e.first()), e), e.element());
      case EffectRecord.ListPop e -> named("pop " + side(e.first()), e) + ", " + e.count();
      case EffectRecord.ListSet e -> with(named("set element " + e.index(), e), e.element());
      case EffectRecord.ListInsert e -> with(named("insert at " + e.index(), e), e.element());
      case EffectRecord.ListRemove e ->
          with(named("remove elements", e), e.element()) + ", count " + e.count();
      case EffectRecord.ListRemoveAt e -> named("remove at " + e.index(), e);
      case EffectRecord.ListTrim e ->
          "%s to [%d, %d)".formatted(named("trim", e), e.from(), e.to());
      case EffectRecord.OfStream e -> named("stream", e) + ": " + of(e.change());
      case EffectRecord.AssignSpace e ->
          "database %d begins anew as space %d".formatted(e.database(), e.space());
      case EffectRecord.KeepSlots e -> "keep only slots " + e.slots() + cause(e.split());
      case EffectRecord.SetRules e -> "placement rules " + e.text();
      case EffectRecord.DependsOn e ->
          "depends on shard %d, epoch %d, sequence %d"
              .formatted(e.shard(), e.epoch(), e.sequence());
      case EffectRecord.DigestMark e -> digestMark(e.range());
      case EffectRecord.DigestSum e ->
          "digest of the mark at %d: %016x of %d keys"
              .formatted(e.markSequence(), e.sum(), e.keys());
    };
  }

  private String of(StreamChange change) {
    return switch (change) {
      case StreamChange.Append c ->
          "append %s, %s"
              .formatted(c.entry().id(), c.entry().words().stream().map(this::quoted).toList());
      case StreamChange.Remove c -> "remove " + c.id();
      case StreamChange.Trim c -> "trim through " + c.last();
      case StreamChange.PutHead(StreamHead head) ->
          "last id %s, deleted up to %s, %d added"
              .formatted(head.lastId(), head.maxDeletedId(), head.entriesAdded());
      case StreamChange.PutGroup c ->
          "put group %s at %s, %d read"
              .formatted(quoted(c.group()), c.lastDeliveredId(), c.entriesRead());
      case StreamChange.RemoveGroup c -> "remove group " + quoted(c.group());
      case StreamChange.PutConsumer c -> "put consumer " + in(c.group(), c.consumer());
      case StreamChange.RemoveConsumer c -> "remove consumer " + in(c.group(), c.consumer());
      case StreamChange.PutPending c ->
          "pending for %s: %s"
              .formatted(
                  in(c.group(), c.consumer()), c.entries().stream().map(PendingEntry::id).toList());
      case StreamChange.RemovePending c ->
          "pending no more in group %s: %s".formatted(quoted(c.group()), c.ids());
      case StreamChange.Release c ->
          "released in group %s: %s"
              .formatted(quoted(c.group()), c.entries().stream().map(ReleasedEntry::id).toList());
      case StreamChange.PutIdempotency(Idempotency state) ->
          "idempotent IDs kept for %d s, %d per producer; %d added, %d duplicates"
              .formatted(
                  state.durationSeconds(), state.maxSize(), state.added(), state.duplicates());
      case StreamChange.PutProduced(ProducedEntry entry) ->
          "put idempotent ID %s of producer %s: %s"
              .formatted(quoted(entry.idempotentId()), quoted(entry.producer()), entry.id());
      case StreamChange.RemoveProduced c ->
          "remove idempotent ID %s of producer %s"
              .formatted(quoted(c.idempotentId()), quoted(c.producer()));
      case StreamChange.TrimProduced c -> "remove idempotent IDs through " + c.last();
    };
  }

  private String in(Bytes group, Bytes consumer) {
    return quoted(consumer) + " of group " + quoted(group);
  }

  private static String cause(@Nullable ShardSplit split) {
    return split == null
        ? ""
        : ": shard %d was split off shard %d at sequence %d"
            .formatted(split.child(), split.parent(), split.sequence());
  }

  private static String digestMark(DigestRange range) {
    return "digest is taken: slot %d, hash order [%d, %d)"
        .formatted(range.slot(), range.fromOrder(), range.toOrder());
  }

  private String putString(EffectRecord.PutString put) {
    return "%s: %s, %s, %s"
        .formatted(
            named("put string", put),
            quoted(put.value()),
            put.encoding().wireName(),
            expiry(put.expiresAtMs()));
  }

  private String putCollection(EffectRecord.PutCollection put) {
    long bytes = 0;
    for (EffectRecord.Row row : put.rows()) {
      bytes += row.row().length() + row.value().length();
    }
    return "%s: %d rows of %d bytes, %s, %s"
        .formatted(
            named("put " + put.type().wireName(), put),
            put.rows().size(),
            bytes,
            put.encoding().wireName(),
            expiry(put.expiresAtMs()));
  }

  private static String transfer(EffectRecord.Transfer effect) {
    return "%s from %s in space %d, %s"
        .formatted(
            named(effect.isMove() ? "move to" : "copy to", effect),
            QuotedText.of(effect.source(), MAX_KEY_BYTES),
            effect.sourceSpace(),
            expiry(effect.expiresAtMs()));
  }

  private static String named(String what, EffectRecord effect) {
    return "%s %s in space %d"
        .formatted(what, QuotedText.of(effect.key(), MAX_KEY_BYTES), effect.space());
  }

  private String with(String words, Bytes member) {
    return words + ": " + quoted(member);
  }

  private String quoted(Bytes value) {
    return QuotedText.of(value, maxValueBytes);
  }

  private static String side(boolean first) {
    return first ? "first" : "last";
  }

  private static String expiry(long expiresAtMs) {
    return expiresAtMs == 0 ? "never expires" : "expires " + Instant.ofEpochMilli(expiresAtMs);
  }
}
