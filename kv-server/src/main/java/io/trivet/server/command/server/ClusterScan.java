package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.parsed;
import static io.trivet.server.command.ShardStrategy.Plain.UNSUPPORTED;

import io.trivet.server.bytes.GlobPattern;
import io.trivet.server.command.AclCategory;
import io.trivet.server.command.ArgumentType;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.KeyFlag;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.command.ScanOptions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.key.Slot;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// CLUSTERSCAN: SCAN over the whole cluster, in the order of the slots. The [ClusterCursor] is
/// routed like a key, so each call reaches the shard that has the next slots.
final class ClusterScan {
  private static final String START_AND_END = "0";
  private static final int DEFAULT_COUNT = 10;

  private static final KeyArg CURSOR = key("cursor", KeyFlag.NOT_KEY);
  private static final ParsedArg<GlobPattern> MATCH = ScanOptions.matchArg();
  private static final Int64Arg COUNT = ScanOptions.countArg();
  private static final ParsedArg<ValueType> TYPE =
      parsed("type", ArgumentType.STRING, ClusterScan::type).after("TYPE").optional();
  private static final Int64Arg SLOT =
      int64("slot")
          .orError(ErrorText.SLOT_OUT_OF_RANGE)
          .between(0, Slot.COUNT - 1, ErrorText.SLOT_OUT_OF_RANGE)
          .after("SLOT")
          .optional();

  static final CommandSpec SPEC =
      CommandSpec.named("CLUSTERSCAN")
          .since("9.1.0")
          .group(CommandGroup.CLUSTER)
          .summary("Iterates over the keys of the whole cluster, or of one slot.")
          .complexity("O(1) a call, O(N) for all calls together, N being the number of keys")
          .hints("nondeterministic_output", "request_policy:special", "response_policy:special")
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.KEYSPACE)
          .arguments(CURSOR, MATCH, COUNT, TYPE, SLOT)
          .acrossShards(UNSUPPORTED)
          .wholeKeyspaceHandler(new ShardHandler(ClusterScan::execute));

  private ClusterScan() {}

  private static ValueType type(Bytes name) {
    return Arrays.stream(ValueType.values())
        .filter(type -> type.wireName().equalsIgnoreCase(name.toString()))
        .findFirst()
        .orElseThrow(() -> new CommandError(ErrorText.UNKNOWN_TYPE_NAME, name));
  }

  /// The first call only returns a cursor, because `0` does not hash to the first slot.
  private static Reply execute(Call call, ServerAccess server, KeyspaceTxn txn) {
    Bytes text = call.get(CURSOR);
    PlacementRules rules = txn.keyspace().rules();
    boolean isStart = text.equals(Bytes.utf8(START_AND_END));
    long cursor = isStart ? 0 : ClusterCursor.decode(text);
    if (isStart || ClusterCursor.isOutdated(text, rules)) {
      return reply(
          ClusterCursor.encode(ClusterCursor.startOf((int) call.get(SLOT, 0)), rules), List.of());
    }
    int slot = ClusterCursor.slot(cursor);
    if (call.get(SLOT, slot) != slot) {
      throw new CommandError(ErrorText.CLUSTER_CURSOR_SLOT);
    }
    int toSlot = call.has(SLOT) ? slot + 1 : endOfRange(Cluster.cluster(server).facts(), slot);
    List<Bytes> found = new ArrayList<>();
    long next = scan(call, txn, cursor, toSlot, found);
    if (next == 0 && !call.has(SLOT) && toSlot < Slot.COUNT) {
      next = ClusterCursor.startOf(toSlot);
    }
    return reply(next == 0 ? START_AND_END : ClusterCursor.encode(next, rules), found);
  }

  /// The first slot after the range of its shard in which `slot` is.
  private static int endOfRange(ClusterFacts facts, int slot) {
    ShardFacts shard = facts.ofSlot(slot);
    if (shard == null) {
      throw new CommandError(ErrorText.SLOT_NOT_SERVED);
    }
    return shard.shard().slots().stream()
        .filter(range -> range.first() <= slot && slot <= range.last())
        .mapToInt(range -> range.last() + 1)
        .findFirst()
        .orElseThrow();
  }

  private static long scan(Call call, KeyspaceTxn txn, long cursor, int toSlot, List<Bytes> found) {
    GlobPattern pattern = call.find(MATCH);
    ValueType type = call.find(TYPE);
    ReplySize size = new ReplySize();
    return txn.scan()
        .scan(
            cursor,
            toSlot,
            Math.min(call.get(COUNT, DEFAULT_COUNT), Integer.MAX_VALUE),
            (key, kind, _) -> {
              if ((type == null || type == kind.type())
                  && (pattern == null
                      || pattern.isAll()
                      || pattern.matches(key.array(), 0, key.length()))) {
                size.add(key);
                found.add(key);
              }
            });
  }

  private static Reply reply(String cursor, List<Bytes> keys) {
    return Reply.array(Reply.bulk(cursor), Reply.bulks(keys));
  }
}
