package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Composition;
import io.trivet.server.command.KeyPartition;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Plans a command whose shards each run it for their own keys, or one that is a [Composition] of
/// such commands.
final class Splitting {

  /// A command of which each shard runs its part.
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Split(CommandSpec spec, List<Call> parts, int[] order) {}

  private final Planner planner;
  private final Call call;

  Splitting(Planner planner, Call call) {
    this.planner = planner;
    this.call = call;
  }

  Plan plan() {
    Split split = split(call);
    return new Plan.Round(
        split.parts().stream().map(planner::run).toList(),
        true,
        results ->
            Plan.ofParts(
                results,
                call.spec().has(CommandFlag.WRITE),
                replies -> Merging.merge(call.spec(), replies, split.order())));
  }

  private Split split(Call whole) {
    CommandSpec spec = whole.spec();
    if (spec.strategy() == null) {
      return new Split(spec, List.of(whole), new int[1]);
    }
    KeyPartition partition = KeyPartition.of(spec, whole.request(), planner.ranges()::shardOf);
    List<Call> parts =
        partition.requests().stream().map(part -> spec.parse(part, whole.databaseIndex())).toList();
    return new Split(spec, parts, partition.order());
  }

  Plan compose(Composition composition) {
    return switch (composition) {
      case Composition.Done(Reply reply) -> new Plan.Done(reply);
      case Composition.Check check -> check(check);
      case Composition.Write(List<Request> commands, Reply reply) ->
          new Plan.Round(
              parts(split(commands)).map(planner::run).toList(),
              true,
              results -> Plan.ofParts(results, true, _ -> reply));
    };
  }

  private List<Split> split(List<Request> commands) {
    return commands.stream().map(command -> split(Planner.parse(command, call))).toList();
  }

  private static Stream<Call> parts(List<Split> commands) {
    return commands.stream().flatMap(command -> command.parts().stream());
  }

  private Plan check(Composition.Check check) {
    List<Split> commands = split(check.commands());
    return new Plan.Round(
        parts(commands).map(this::dryRun).toList(),
        false,
        results -> {
          List<Reply> replies = new ArrayList<>();
          int from = 0;
          for (Split command : commands) {
            int to = from + command.parts().size();
            replies.add(reply(command, results.subList(from, to)));
            from = to;
          }
          return compose(check.next().apply(replies));
        });
  }

  /// Reserves the keys for the writes that follow, because an upgrade could conflict.
  private Plan.Part dryRun(Call command) {
    Plan.Part part = planner.dryRun(command);
    List<Claim> claims =
        planner.keys(command).stream()
            .<Claim>map(key -> new Claim.Key(key.database(), key.key(), true))
            .toList();
    return new Plan.Part(part.shard(), claims, part.operation());
  }

  private static Reply reply(Split command, List<Plan.Result> results) {
    List<Reply> replies = results.stream().map(Plan.Result::reply).toList();
    return replies.stream()
        .filter(Reply.Failure.class::isInstance)
        .findFirst()
        .orElseGet(() -> Merging.merge(command.spec(), replies, command.order()));
  }
}
