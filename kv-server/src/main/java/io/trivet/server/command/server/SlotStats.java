package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.either;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.ShardStrategy.Plain.UNSUPPORTED;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.command.SlotQuery;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.ShardFacts;
import io.trivet.server.view.UsageFacts;
import io.trivet.storage.txn.KeyspaceTxn;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

/// CLUSTER SLOT-STATS: the keys of this shard's slots and, with `cluster-slot-stats-enabled`, the
/// time and bytes of the commands on them.
final class SlotStats {
  private enum Order {
    ASC,
    DESC
  }

  /// The metrics of a slot, each read once.
  private record Row(int slot, Map<String, Long> values) {}

  static final CommandSpec SPEC =
      CommandSpec.named("CLUSTER|SLOT-STATS")
          .since("8.0.0")
          .group(CommandGroup.CLUSTER)
          .summary("Returns the key count, CPU time and network bytes of slots.")
          .complexity("O(N) where N is the number of slots")
          .flags(CommandFlag.LOADING, CommandFlag.STALE)
          .hints("nondeterministic_output", "request_policy:all_shards")
          .arguments(
              either(
                  "filter",
                  block("slotsrange", int64("start-slot"), int64("end-slot")).after("SLOTSRANGE"),
                  block(
                          "orderby",
                          bytes("metric"),
                          int64("limit").after("LIMIT").optional(),
                          oneOf("order", Order.class))
                      .after("ORDERBY")))
          .freeWords()
          .routing(Routing.allShardsIf(_ -> true, ResponsePolicy.SLOT_STATS))
          .acrossShards(UNSUPPORTED)
          .wholeKeyspaceHandler(new ShardHandler(SlotStats::execute));

  private SlotStats() {}

  private static Reply execute(Call call, ServerAccess server, KeyspaceTxn txn) {
    SlotQuery query = SlotQuery.of(call.request());
    Map<String, IntToLongFunction> metrics = metrics(server, txn);
    if (!query.metric().isEmpty() && !metrics.containsKey(query.metric())) {
      throw new CommandError(ErrorText.SLOT_STATS_METRIC);
    }
    List<Row> rows =
        query.select(
            ownSlots(Cluster.cluster(server))
                .filter(slot -> slot >= query.first() && slot <= query.last())
                .mapToObj(slot -> row(slot, metrics)),
            Row::slot,
            row -> row.values().getOrDefault(query.metric(), 0L));
    return Reply.array(rows.stream().map(SlotStats::reply).toList());
  }

  private static IntStream ownSlots(ClusterAccess cluster) {
    ShardFacts own = cluster.facts().shard(cluster.shard());
    return own == null
        ? IntStream.empty()
        : own.shard().slots().stream()
            .flatMapToInt(range -> IntStream.rangeClosed(range.first(), range.last()));
  }

  private static Map<String, IntToLongFunction> metrics(ServerAccess server, KeyspaceTxn txn) {
    UsageFacts usage = server.statistics().usage();
    Map<String, IntToLongFunction> metrics = new LinkedHashMap<>();
    metrics.put("key-count", slot -> txn.scan().sizeInAllDatabases(slot));
    if (usage.slotNs().isEnabled()) {
      metrics.put("cpu-usec", slot -> TimeUnit.NANOSECONDS.toMicros(usage.slotNs().get(slot)));
    }
    if (usage.slotBytesIn().isEnabled()) {
      metrics.put("network-bytes-in", usage.slotBytesIn()::get);
      metrics.put("network-bytes-out", usage.slotBytesOut()::get);
    }
    return metrics;
  }

  private static Row row(int slot, Map<String, IntToLongFunction> metrics) {
    Map<String, Long> values = new LinkedHashMap<>();
    metrics.forEach((name, metric) -> values.put(name, metric.applyAsLong(slot)));
    return new Row(slot, values);
  }

  private static Reply reply(Row row) {
    List<Reply> fields = new ArrayList<>();
    row.values()
        .forEach((name, value) -> fields.addAll(List.of(Reply.bulk(name), Reply.integer(value))));
    return Reply.array(Reply.integer(row.slot()), Reply.map(fields));
  }
}
