package io.trivet.server.command.stream;

import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamView;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.Idempotency;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.ProducedEntry;
import io.trivet.storage.value.StreamConsumer;
import io.trivet.storage.value.StreamEntries;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import io.trivet.storage.value.StreamProducers;
import io.trivet.storage.value.StreamValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/// The replies of XINFO.
final class StreamReport {
  private final StreamView view;
  private final StreamValue stream;
  private final GroupProgress progress;
  private final KeyspaceTxn txn;
  private final EntryReplies replies = new EntryReplies();

  StreamReport(StreamView view, KeyspaceTxn txn) {
    this.txn = txn;
    this.view = view;
    this.stream = view.value();
    this.progress = new GroupProgress(stream);
  }

  /// The stream with its first and last entry.
  Reply brief() {
    return head()
        .with("groups", stream.groups().size())
        .with("first-entry", entry(stream.entries().firstId()))
        .with("last-entry", entry(stream.entries().lastId()))
        .map();
  }

  /// The stream with its groups and consumers, and at most `count` entries in each list.
  Reply full(long count) {
    return head()
        .with(
            "entries",
            EntryReplies.of(replies.range(view, StreamId.MIN, StreamId.MAX, count, false)))
        .with("groups", each(stream.groups().values(), Long.MAX_VALUE, group -> full(group, count)))
        .map();
  }

  /// The groups.
  Reply groups() {
    return each(
        stream.groups().values(),
        Long.MAX_VALUE,
        group -> {
          Fields fields =
              new Fields(group.name())
                  .with("consumers", group.consumers().size())
                  .with("pending", group.owners().size());
          return withProgress(fields, group).map();
        });
  }

  /// The consumers of a group.
  static Reply consumers(ConsumerGroup group, long nowMs) {
    return each(
        group.consumers().values(),
        Long.MAX_VALUE,
        consumer -> {
          long activeAtMs = consumer.activeAtMs();
          return new Fields(consumer.name())
              .with("pending", consumer.pending().size())
              .with("idle", Math.max(0, nowMs - consumer.seenAtMs()))
              .with(
                  "inactive",
                  activeAtMs == StreamConsumer.NEVER_ACTIVE ? -1 : Math.max(0, nowMs - activeAtMs))
              .map();
        });
  }

  /// Blocks stand for the keys of Redis's radix tree, and with the head for its nodes.
  private Fields head() {
    StreamEntries entries = stream.entries();
    Fields fields =
        new Fields()
            .with("length", entries.length())
            .with("radix-tree-keys", entries.blockCount())
            .with("radix-tree-nodes", entries.blockCount() + 1L)
            .with("last-generated-id", IdText.reply(stream.head().lastId()))
            .with("max-deleted-entry-id", IdText.reply(stream.head().maxDeletedId()))
            .with("entries-added", stream.head().entriesAdded())
            .with("recorded-first-entry-id", IdText.reply(entries.firstId()));
    return withProducers(fields);
  }

  /// Expired idempotent IDs do not count, nor do producers whose newest ID has expired.
  private Fields withProducers(Fields fields) {
    StreamProducers producers = stream.producers();
    Idempotency settings = Deduplication.settings(stream, txn);
    List<ProducedEntry> expired = Deduplication.expired(stream, txn).toList();
    long expiredProducers =
        expired.stream().filter(each -> producers.of(each.producer()).last().equals(each)).count();
    return fields
        .with("idmp-duration", settings.durationSeconds())
        .with("idmp-maxsize", settings.maxSize())
        .with("pids-tracked", producers.names().size() - expiredProducers)
        .with("iids-tracked", producers.all().size() - expired.size())
        .with("iids-added", settings.added())
        .with("iids-duplicates", settings.duplicates());
  }

  private Reply entry(StreamId id) {
    StreamEntry entry = view.get(id);
    return entry == null ? Reply.absent() : EntryReplies.of(entry);
  }

  private Reply full(ConsumerGroup group, long count) {
    return withProgress(new Fields(group.name()), group)
        .with("pel-count", group.owners().size())
        .with("nacked-count", group.released().size())
        .with(
            "pending",
            each(
                group.owners().entrySet(),
                count,
                owned -> pending(group, owned.getKey(), owned.getValue())))
        .with(
            "consumers", each(group.consumers().values(), Long.MAX_VALUE, one -> full(one, count)))
        .map();
  }

  private Reply pending(ConsumerGroup group, StreamId id, StreamConsumer owner) {
    replies.countPending(group.name(), owner.name());
    PendingEntry entry = Objects.requireNonNull(owner.pending().get(id));
    return Reply.array(
        IdText.reply(id),
        Reply.bulk(owner.name()),
        Reply.integer(entry.deliveredAtMs()),
        Reply.integer(entry.deliveries()));
  }

  private static Reply full(StreamConsumer consumer, long count) {
    return new Fields(consumer.name())
        .with("seen-time", consumer.seenAtMs())
        .with("active-time", consumer.activeAtMs())
        .with("pel-count", consumer.pending().size())
        .with("pending", each(consumer.pending().values(), count, StreamReport::pending))
        .map();
  }

  private static Reply pending(PendingEntry entry) {
    return Reply.array(
        IdText.reply(entry.id()),
        Reply.integer(entry.deliveredAtMs()),
        Reply.integer(entry.deliveries()));
  }

  private Fields withProgress(Fields fields, ConsumerGroup group) {
    return fields
        .with("last-delivered-id", IdText.reply(group.lastDeliveredId()))
        .with("entries-read", GroupProgress.entriesRead(group))
        .with("lag", progress.lag(group));
  }

  private static <T> Reply each(Collection<T> items, long count, Function<T, Reply> reply) {
    return Reply.array(items.stream().limit(count).map(reply).toList());
  }

  /// The names and values of a map, in order.
  private static final class Fields {
    private final List<Reply> flat = new ArrayList<>();

    Fields() {}

    Fields(Bytes name) {
      flat.add(Reply.bulk("name"));
      flat.add(Reply.bulk(name));
    }

    Fields with(String name, long number) {
      return with(name, Reply.integer(number));
    }

    Fields with(String name, Reply value) {
      flat.add(Reply.bulk(name));
      flat.add(value);
      return this;
    }

    Reply map() {
      return Reply.map(flat);
    }
  }
}
