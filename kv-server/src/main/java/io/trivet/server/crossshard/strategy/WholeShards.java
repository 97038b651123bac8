package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.ScanCursor;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.reply.Reply;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.util.List;

/// Plans a command that reads or changes the whole keyspace or the function libraries.
final class WholeShards {
  /// A cursor of SCAN begins with the slot at which it goes on.
  private static final int SLOT_SHIFT = 32;

  private final Planner planner;
  private final Call call;
  private final boolean writes;

  WholeShards(Planner planner, Call call) {
    this.planner = planner;
    this.call = call;
    this.writes = call.spec().has(CommandFlag.WRITE);
  }

  Plan plan() {
    ResponsePolicy response = call.spec().routing().response();
    if (response == ResponsePolicy.CURSOR) {
      return scan();
    }
    boolean picksOne = response == ResponsePolicy.RANDOM_KEY;
    return new Plan.Round(
        planner.ranges().shards().stream().map(this::runOn).toList(),
        true,
        results ->
            Plan.ofParts(
                results,
                writes,
                replies ->
                    picksOne ? anyKey(replies) : Merging.merge(call.spec(), replies, new int[0])));
  }

  private Plan.Part runOn(int shard) {
    return Planner.run(shard, List.of(new Claim.Shard(writes)), call);
  }

  private Reply anyKey(List<Reply> replies) {
    List<Reply> keys = replies.stream().filter(Reply.Bulk.class::isInstance).toList();
    return keys.isEmpty() ? Reply.absent() : keys.get(planner.home().random().nextInt(keys.size()));
  }

  /// Only the cursor's shard is asked, as outside a transaction.
  private Plan scan() {
    long slot =
        Math.min(
            ScanCursor.position(cursor(call.request().word(1))) >>> SLOT_SHIFT, Slot.COUNT - 1);
    int shard = planner.ranges().ownerOf((int) slot);
    long end = planner.ranges().slotsOf(shard).last() + 1L;
    return new Plan.Round(
        List.of(runOn(shard)),
        true,
        results -> Plan.ofParts(results, false, replies -> continued(replies.getFirst(), end)));
  }

  /// @param end the first slot after the shard's
  private Reply continued(Reply reply, long end) {
    List<? extends Reply> elements = Merging.elements(reply);
    long next = cursor(text(elements.getFirst()));
    if (next == 0 || ScanCursor.position(next) >>> SLOT_SHIFT >= end) {
      next = end == Slot.COUNT ? 0 : ScanCursor.of(end << SLOT_SHIFT, planner.ranges().rules());
    }
    return Reply.array(Reply.bulk(Long.toUnsignedString(next)), elements.getLast());
  }

  private static Bytes text(Reply reply) {
    return reply instanceof Reply.BulkText(String text)
        ? Bytes.utf8(text)
        : ((Reply.Bulk) reply).value();
  }

  /// The parser accepts a few forms that this does not, all of which begin a scan.
  private static long cursor(Bytes text) {
    try {
      return Long.parseUnsignedLong(text.toString());
    } catch (NumberFormatException _) {
      return 0;
    }
  }
}
