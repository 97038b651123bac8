package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.Composition;
import io.trivet.server.command.PatternSteps;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.step.StepBuilder;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Plans the [PatternSteps] of SORT with BY or GET. It reserves the keys that the patterns lead to,
/// and escalates to whole shards if they are many.
final class PatternReads {
  private static final List<Claim> WHOLE_SHARD = List.of(new Claim.Shard(false));

  private final Planner planner;
  private final Call call;
  private final Escalation escalation;

  PatternReads(Planner planner, Call call, Escalation escalation) {
    this.planner = planner;
    this.call = call;
    this.escalation = escalation;
  }

  Plan plan(ShardStrategy.BorrowByPatterns strategy) {
    if (!planner.readsPatternKeys()) {
      int shard = planner.ranges().ownerOf(0);
      List<Claim> claims = new ArrayList<>(WHOLE_SHARD);
      claims.addAll(Planner.claims(call, planner.home()));
      return Planner.only(Planner.run(shard, claims, call));
    }
    return plan(strategy.steps().apply(call));
  }

  private Plan plan(PatternSteps steps) {
    return switch (steps) {
      case PatternSteps.Done(Reply reply) -> new Plan.Done(reply);
      case PatternSteps.Read(List<Request> commands, var next) -> {
        boolean areFew = escalation.addPatternKeys(commands.size());
        yield new Plan.Round(
            commands.stream().map(command -> read(command, areFew)).toList(),
            false,
            results -> plan(next.apply(results.stream().map(Plan.Result::reply).toList())));
      }
      case PatternSteps.Store(Bytes target, List<Bytes> elements) ->
          elements.isEmpty() ? delete(target) : store(target, elements);
    };
  }

  private Plan.Part read(Request command, boolean reservesKey) {
    Bytes key = command.word(1);
    List<Claim> claims =
        reservesKey ? List.of(new Claim.Key(call.databaseIndex(), key, false)) : WHOLE_SHARD;
    return new Plan.Part(planner.ranges().shardOf(key), claims, step -> run(step, command));
  }

  private int run(StepBuilder step, Request command) {
    return step.run(call.databaseIndex(), command.word(0).toString(), command);
  }

  private Plan delete(Bytes target) {
    return new Plan.Round(
        List.of(planner.run(Planner.parse(Composition.command("del", target), call))),
        true,
        results -> Plan.ofParts(results, true, _ -> Reply.integer(0)));
  }

  private Plan store(Bytes target, List<Bytes> elements) {
    Plan chunked = planner.prefersChunks(call) ? Chunking.storeList(planner, call, elements) : null;
    return chunked != null ? chunked : storeWhole(target, elements);
  }

  /// Pushing to the target would raise the wrong events. So another shard builds the list, exports
  /// it and rolls it back, and the target's shard stores that copy with a SORT that does not sort.
  private Plan storeWhole(Bytes target, List<Bytes> elements) {
    int owner = planner.ranges().shardOf(target);
    int other =
        planner.ranges().shards().stream()
            .filter(shard -> shard != owner)
            .findFirst()
            .orElseThrow();
    Bytes list = planner.anyKeyOf(other, "\0sort:");
    List<Bytes> pushed = new ArrayList<>(elements);
    pushed.addFirst(list);
    List<Claim> claims = List.of(new Claim.Key(call.databaseIndex(), list, true));
    return new Plan.Round(
        List.of(
            Plan.Part.withoutResult(other, claims, StepBuilder::savepoint),
            new Plan.Part(other, claims, step -> run(step, Composition.command("del", list))),
            new Plan.Part(other, claims, step -> run(step, Composition.command("rpush", pushed))),
            new Plan.Part(other, claims, step -> step.export(call.databaseIndex(), list, true)),
            Plan.Part.withoutResult(other, claims, StepBuilder::rollBack)),
        false,
        results -> {
          Composition.requireSuccess(results.get(2).reply());
          return storeCopy(list, results.get(3).exported(), target);
        });
  }

  private Plan storeCopy(Bytes list, Bytes copy, Bytes target) {
    Request sort =
        Composition.command(
            "sort", list, Bytes.utf8("BY"), Bytes.utf8("nosort"), Bytes.utf8("STORE"), target);
    return Planner.only(
        new Plan.Part(
            planner.ranges().shardOf(target),
            List.of(new Claim.Key(call.databaseIndex(), target, true)),
            step -> step.runBorrowing(call.databaseIndex(), "sort", sort, List.of(copy))));
  }
}
