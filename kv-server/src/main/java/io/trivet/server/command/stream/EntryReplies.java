package io.trivet.server.command.stream;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.memory.RequestMeter;
import io.trivet.storage.txn.StreamView;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The entries of one reply. As a reply they take many times the heap that they take in their
/// blocks, so a request for more than the heap can spare is refused, before anything is changed.
final class EntryReplies {
  private static final long SPARE_BYTES = RequestBudget.NODE_BYTES / 2;

  /// The heap that an entry, and each of its words, takes in a reply without its bytes, about.
  private static final int ENTRY_BYTES = 224;

  private static final int WORD_BYTES = 48;

  /// So many are refused for certain: no more need be read from the disk to find that out.
  private static final long TOO_MANY = SPARE_BYTES / (ENTRY_BYTES + 2 * WORD_BYTES) + 1;

  private long bytes;

  /// The entries from `first` to `last`, beginning at either end; at most `count`, which is
  /// positive.
  List<StreamEntry> range(
      StreamView stream, StreamId first, StreamId last, long count, boolean isReverse) {
    return stream.range(first, last, Math.min(count, TOO_MANY), isReverse, this::take);
  }

  /// The entries behind an id, at most `count`, which is positive.
  List<StreamEntry> behind(StreamView stream, StreamId id, long count) {
    StreamId first = id.next();
    return first == null ? List.of() : range(stream, first, StreamId.MAX, count, false);
  }

  /// The entry with an id, or null.
  @Nullable StreamEntry find(StreamView stream, StreamId id) {
    StreamEntry entry = stream.get(id);
    return entry == null ? null : take(entry);
  }

  /// Counts a pending entry, which has these names.
  void countPending(Bytes group, Bytes consumer) {
    count((long) ENTRY_BYTES + ConsumerGroup.PART_BYTES + group.length() + consumer.length());
  }

  /// The heap that has been counted, which is more than the effects of it take.
  long bytes() {
    return bytes;
  }

  private StreamEntry take(StreamEntry entry) {
    count(ENTRY_BYTES + (long) WORD_BYTES * entry.words().size() + entry.contentBytes());
    return entry;
  }

  private void count(long more) {
    bytes += more;
    if (bytes > SPARE_BYTES) {
      throw new CommandError(ErrorText.STREAM_TOO_MANY);
    }
    RequestMeter.reply(bytes);
  }

  static Reply of(List<StreamEntry> entries) {
    List<Reply> replies = new ArrayList<>(entries.size());
    entries.forEach(entry -> replies.add(of(entry)));
    return Reply.array(replies);
  }

  static Reply of(StreamEntry entry) {
    return Reply.array(IdText.reply(entry.id()), Reply.bulks(entry.words()));
  }

  /// As XREADGROUP CLAIM shows it: with its idle time and its deliveries before this one.
  static Reply of(StreamEntry entry, long idleMs, long deliveries) {
    return Reply.array(
        IdText.reply(entry.id()),
        Reply.bulks(entry.words()),
        Reply.integer(idleMs),
        Reply.integer(deliveries));
  }
}
