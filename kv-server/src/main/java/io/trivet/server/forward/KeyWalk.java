package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.raft.SlotRange;
import io.trivet.server.command.ScanCursor;
import io.trivet.server.resp.Request;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.value.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.random.RandomGenerator;

/// SCAN and RANDOMKEY, which ask one shard after the other, in the order of their first slots.
///
/// A cursor of SCAN begins with the slot at which it goes on, as
/// [io.trivet.storage.txn.KeyspaceScan] makes it: so it names its shard, and 0 is the beginning of
/// the first one. It stays valid when a shard is split.
///
/// Threads: the client's event loop.
final class KeyWalk {
  private static final int SLOT_SHIFT = 32;

  private final Asker asker;
  private final ClusterFacts facts;
  private final List<ShardFacts> shards;

  /// @param shards to walk over, among them that of the cursor
  KeyWalk(Asker asker, ClusterFacts facts, List<ShardFacts> shards) {
    this.asker = asker;
    this.facts = facts;
    this.shards = shards.stream().sorted(Comparator.comparingInt(KeyWalk::firstSlot)).toList();
  }

  /// Answers a step of SCAN.
  void step(Request request) {
    long slot = ScanCursor.position(cursor(request.word(1))) >>> SLOT_SHIFT;
    ShardFacts shard = slot < SlotRange.SLOTS ? facts.ofSlot((int) slot) : shards.getLast();
    ShardFacts asked = shard == null ? shards.getFirst() : shard;
    asker.ask(
        asked,
        request,
        false,
        reply -> {
          if (!reply.isError()) {
            asker.answer(goOn(reply, asked));
            reply.release();
          } else {
            asker.answer(reply.bytes());
          }
        });
  }

  /// What is no cursor the shard refuses.
  private static long cursor(Bytes text) {
    try {
      return Long.parseUnsignedLong(new String(text.array(), StandardCharsets.US_ASCII));
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  /// The answer of a shard, with the cursor that goes on to the next one at its end.
  private ByteBuf goOn(WholeReply reply, ShardFacts shard) {
    reply.number(); // two elements, the first of which is a string of some length
    reply.number();
    String next = Long.toUnsignedString(after(shard, Long.parseUnsignedLong(reply.text())));
    String head = "*2\r\n$" + next.length() + "\r\n" + next + "\r\n";
    ByteBuf out;
    try {
      out = reply.bytes().alloc().directBuffer(head.length() + reply.bytes().readableBytes());
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      return Question.withoutMemory(false);
    }
    out.writeCharSequence(head, StandardCharsets.US_ASCII);
    reply.copyRest(out);
    return out;
  }

  /// Where the walk goes on after a shard has come to a cursor; 0 at the end of all.
  long after(ShardFacts shard, long cursor) {
    return ScanCursor.isRestart(cursor)
        ? cursor
        : ScanCursor.of(positionAfter(shard, ScanCursor.position(cursor)), facts.rules());
  }

  private long positionAfter(ShardFacts shard, long cursor) {
    if (cursor != 0) {
      int from = (int) (cursor >>> SLOT_SHIFT);
      int slot = from;
      while (slot < SlotRange.SLOTS && !shard.equals(facts.ofSlot(slot))) {
        slot++;
      }
      if (slot < SlotRange.SLOTS) {
        return slot == from ? cursor : (long) slot << SLOT_SHIFT;
      }
    }
    int next = shards.indexOf(shard) + 1;
    return next == shards.size() ? 0 : (long) firstSlot(shards.get(next)) << SLOT_SHIFT;
  }

  private static int firstSlot(ShardFacts shard) {
    return shard.shard().slots().getFirst().first();
  }

  /// Answers RANDOMKEY: a key of any shard that has one.
  void random(Request request, RandomGenerator random) {
    List<ShardFacts> left = new ArrayList<>(shards);
    tryNext(request, left, random);
  }

  private void tryNext(Request request, List<ShardFacts> left, RandomGenerator random) {
    ShardFacts shard = left.remove(random.nextInt(left.size()));
    asker.ask(
        shard,
        request,
        false,
        reply -> {
          if (reply.isNull() && !left.isEmpty()) {
            reply.release();
            tryNext(request, left, random);
          } else {
            asker.answer(reply.bytes());
          }
        });
  }
}
