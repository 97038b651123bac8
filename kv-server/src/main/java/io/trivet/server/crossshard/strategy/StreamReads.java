package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.WaitedKeys;
import io.trivet.server.crossshard.step.StepBuilder;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Plans XREAD and XREADGROUP. Each stream is read by a call of its own, so the first error and the
/// entries come in the order of the keys. After an error, XREADGROUP returns to a savepoint on each
/// shard.
final class StreamReads {
  private final Planner planner;
  private final Call call;
  private final List<Call> reads = new ArrayList<>();

  StreamReads(Planner planner, Call call) {
    this.planner = planner;
    this.call = call;
    KeyPositions positions = new KeyPositions();
    call.spec().keys(call, positions);
    for (int i = 0; i < positions.count(); i++) {
      reads.add(Planner.narrowed(call, positions, List.of(i)));
    }
  }

  Plan plan() {
    List<Plan.Part> parts = reads.stream().map(planner::run).toList();
    if (!call.spec().has(CommandFlag.WRITE)) {
      return new Plan.Round(parts, true, this::join);
    }
    List<Plan.Part> savepoints = onEachShard(parts, StepBuilder::savepoint);
    return new Plan.Round(
        Stream.concat(savepoints.stream(), parts.stream()).toList(),
        false,
        results -> {
          try {
            return join(results.subList(savepoints.size(), results.size()));
          } catch (CommandError e) {
            return new Plan.Round(
                onEachShard(parts, StepBuilder::rollBack), true, _ -> new Plan.Done(e.reply()));
          }
        });
  }

  private static List<Plan.Part> onEachShard(
      List<Plan.Part> parts, Consumer<StepBuilder> operation) {
    return parts.stream()
        .map(Plan.Part::shard)
        .distinct()
        .map(shard -> Plan.Part.withoutResult(shard, List.of(), operation))
        .toList();
  }

  private Plan join(List<Plan.Result> results) {
    List<Reply> found = new ArrayList<>();
    for (Plan.Result result : results) {
      found.addAll(Merging.elements(WaitedKeys.ignoringType(call, result.reply())));
    }
    if (found.isEmpty()) {
      remember(results);
      return new Plan.Done(Reply.absentArray());
    }
    return new Plan.Done(Reply.mapOrPairs(found));
  }

  /// Leaves in the call what its handler would have left there for the next attempt.
  private void remember(List<Plan.Result> results) {
    if (call.spec().has(CommandFlag.WRITE)) {
      long atMs = Long.MAX_VALUE;
      for (Plan.Result result : results) {
        atMs = Math.min(atMs, result.step().retryAtMs(result.index()));
      }
      call.remember(new BlockingHandler.RetryAt(atMs));
    } else if (call.remembered() == null) {
      Request whole = call.request();
      List<Bytes> words = new ArrayList<>(whole.words(0, whole.count() - reads.size()));
      for (int i = 0; i < reads.size(); i++) {
        Request resolved = results.get(i).step().resolved(results.get(i).index());
        Request read = resolved == null ? reads.get(i).request() : resolved;
        words.add(read.word(read.count() - 1));
      }
      call.remember(Request.of(words));
    }
  }
}
