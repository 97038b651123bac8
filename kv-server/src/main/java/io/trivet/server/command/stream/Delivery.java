package io.trivet.server.command.stream;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.StreamEditor;
import io.trivet.storage.txn.StreamView;
import io.trivet.storage.txn.WrongTypeException;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ConsumerGroup;
import io.trivet.storage.value.PendingEntry;
import io.trivet.storage.value.StreamChange;
import io.trivet.storage.value.StreamConsumer;
import io.trivet.storage.value.StreamEntries;
import io.trivet.storage.value.StreamEntry;
import io.trivet.storage.value.StreamId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// What one command gives to one consumer. It is collected first and [made][#make] as a whole, so
/// that nothing has changed if the command is refused on the way.
final class Delivery {
  private final KeyspaceTxn txn;
  private final Bytes key;
  private final StreamEditor stream;
  private final ConsumerGroup group;
  private final Bytes consumer;
  private final EntryReplies replies;
  private final Map<StreamId, PendingEntry> given = new LinkedHashMap<>();
  private final List<StreamId> dropped = new ArrayList<>(0);
  private StreamId lastDeliveredId;
  private long entriesRead;
  private boolean isActive;
  private long nextIdleAtMs = Long.MAX_VALUE;

  /// @param missing what is said, of key and group, if there is no such group
  /// @throws CommandError if there is none, or the key holds no stream
  Delivery(
      KeyspaceTxn txn,
      Bytes key,
      Bytes groupName,
      Bytes consumer,
      EntryReplies replies,
      ErrorText missing) {
    txn.raiseMisses(true);
    var _ = txn.exists(key); // a hit or a miss
    txn.raiseMisses(false);
    this.txn = txn;
    this.key = key;
    this.stream = edit(txn, key);
    ConsumerGroup found = stream.value().groups().get(groupName);
    if (found == null) {
      throw new CommandError(missing, key, groupName);
    }
    this.group = found;
    this.consumer = consumer;
    this.replies = replies;
    this.lastDeliveredId = found.lastDeliveredId();
    this.entriesRead = found.entriesRead();
  }

  private static StreamEditor edit(KeyspaceTxn txn, Bytes key) {
    try {
      return txn.edit(CollectionType.STREAM, key);
    } catch (WrongTypeException _) {
      throw new CommandError(ErrorText.WRONG_TYPE); // which ends a wait, too
    }
  }

  StreamView stream() {
    return stream.view();
  }

  ConsumerGroup group() {
    return group;
  }

  /// The pending entry with this id, as it will be; null if there is none.
  @Nullable PendingEntry pending(StreamId id) {
    PendingEntry entry = given.get(id);
    return entry == null ? group.pending(id) : entry;
  }

  /// Whether XCLAIM or XAUTOCLAIM may take an entry that [#pending] returned.
  boolean isClaimable(PendingEntry entry, long minIdleMs) {
    return entry.isIdleFor(minIdleMs, txn.nowMs())
        || (group.isReleased(entry.id()) && !given.containsKey(entry.id()));
  }

  /// Gives the pending entries that have been idle for so long, at most `count`: released ones
  /// first, then the longest idle. Those that have left the stream stay as they are.
  List<Reply> giveIdle(long minIdleMs, long count) {
    StreamEntries entries = stream.value().entries();
    List<PendingEntry> idle;
    do {
      idle = findIdle(minIdleMs, count);
      stream().requireEntries(idle.stream().map(PendingEntry::id).toList(), count);
    } while (!idle.stream().allMatch(pending -> entries.contains(pending.id())));
    List<Reply> shown = new ArrayList<>();
    for (PendingEntry pending : idle) {
      StreamEntry entry = Objects.requireNonNull(replies.find(stream(), pending.id()));
      shown.add(EntryReplies.of(entry, pending.idleMs(txn.nowMs()), pending.deliveries()));
      give(new PendingEntry(pending.id(), txn.nowMs(), pending.nextDeliveries()));
    }
    return shown;
  }

  /// Some of them may prove deleted once their blocks are read.
  private List<PendingEntry> findIdle(long minIdleMs, long count) {
    List<PendingEntry> idle = new ArrayList<>();
    Iterator<PendingEntry> all = group.longestIdleFirst();
    while (idle.size() < count && all.hasNext()) {
      PendingEntry pending = all.next();
      if (!pending.isIdleFor(minIdleMs, txn.nowMs())) {
        long atMs = pending.deliveredAtMs() + minIdleMs;
        nextIdleAtMs = atMs < 0 ? Long.MAX_VALUE : atMs;
        break;
      }
      if (!given.containsKey(pending.id()) && stream.value().entries().mayContain(pending.id())) {
        idle.add(pending);
      }
    }
    return idle;
  }

  /// When [#giveIdle], having found nothing, could next find something; `Long.MAX_VALUE` for never.
  long nextIdleAtMs() {
    return nextIdleAtMs;
  }

  /// Gives the entries that are new to the group, at most `count`.
  List<StreamEntry> giveNew(long count, boolean needsAcknowledgement) {
    List<StreamEntry> entries = replies.behind(stream(), lastDeliveredId, count);
    GroupProgress progress = new GroupProgress(stream.value());
    for (StreamEntry entry : entries) {
      entriesRead = progress.readWith(entry.id(), lastDeliveredId, entriesRead);
      lastDeliveredId = entry.id();
      if (needsAcknowledgement) {
        give(new PendingEntry(entry.id(), txn.nowMs(), 1));
      }
    }
    return entries;
  }

  /// Gives the consumer's own pending entries behind an id once more, at most `count`. One that has
  /// left the stream is shown without fields.
  Reply giveAgain(StreamId behind, long count) {
    StreamConsumer known = group.consumers().get(consumer);
    if (known == null) {
      return Reply.emptyArray();
    }
    SortedMap<StreamId, PendingEntry> own = known.pending().tailMap(behind, false);
    stream().requireEntries(own.keySet(), count);
    List<Reply> shown = new ArrayList<>();
    for (PendingEntry pending : own.values()) {
      if (shown.size() == count) {
        break;
      }
      replies.countPending(group.name(), consumer);
      StreamEntry entry = replies.find(stream(), pending.id());
      if (entry == null) {
        shown.add(Reply.array(IdText.reply(pending.id()), Reply.absentArray()));
      } else {
        shown.add(EntryReplies.of(entry));
        given.put(entry.id(), new PendingEntry(entry.id(), txn.nowMs(), pending.nextDeliveries()));
      }
    }
    return Reply.array(shown);
  }

  /// Gives an entry that the stream has, whoever had it; returns it, or its id alone.
  Reply claim(PendingEntry pending, boolean showsIdOnly) {
    give(pending);
    StreamEntry entry = showsIdOnly ? null : replies.find(stream(), pending.id());
    return entry == null ? IdText.reply(pending.id()) : EntryReplies.of(entry);
  }

  private void give(PendingEntry entry) {
    replies.countPending(group.name(), consumer);
    given.put(entry.id(), entry);
    isActive = true;
  }

  /// A pending entry that has left the stream is pending no more.
  void drop(StreamId id) {
    dropped.add(id);
  }

  /// The group has come to this id at least.
  void reach(StreamId id) {
    lastDeliveredId = id.isAfter(lastDeliveredId) ? id : lastDeliveredId;
  }

  /// Changes the stream: the consumer exists and has been seen now, and has what it was given.
  void make() {
    txn.expect(replies.bytes());
    see();
    if (lastDeliveredId.isAfter(group.lastDeliveredId())) {
      stream.apply(new StreamChange.PutGroup(group.name(), lastDeliveredId, entriesRead));
    }
    if (!dropped.isEmpty()) {
      stream.apply(new StreamChange.RemovePending(group.name(), dropped));
    }
    if (!given.isEmpty()) {
      stream.apply(
          new StreamChange.PutPending(group.name(), consumer, List.copyOf(given.values())));
    }
  }

  private void see() {
    long nowMs = txn.nowMs();
    StreamConsumer known = group.consumers().get(consumer);
    long wasActiveAtMs = known == null ? StreamConsumer.NEVER_ACTIVE : known.activeAtMs();
    long activeAtMs = isActive ? nowMs : wasActiveAtMs;
    if (known == null || known.seenAtMs() != nowMs || activeAtMs != wasActiveAtMs) {
      stream.apply(new StreamChange.PutConsumer(group.name(), consumer, nowMs, activeAtMs));
    }
    if (known == null) {
      txn.raise(KeyEvent.XGROUP_CREATECONSUMER, key);
    }
  }
}
