package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Plans a command that needs the values of several shards together. It runs on the shard with the
/// most input, with copies of the other keys, and their owners then adopt what it changed in them.
/// A key that is only overwritten travels without its value.
final class Borrowing {

  private record Name(int database, Bytes key) {}

  private final Planner planner;
  private final Call call;
  private final Map<Name, UsedKey> keys = new LinkedHashMap<>();

  Borrowing(Planner planner, Call call) {
    this.planner = planner;
    this.call = call;
    planner.keys(call).forEach(this::add);
  }

  private void add(UsedKey key) {
    keys.merge(
        new Name(key.database(), key.key()),
        key,
        (one, other) ->
            new UsedKey(
                one.database(),
                one.key(),
                one.isWritten() || other.isWritten(),
                one.isInput() || other.isInput()));
  }

  Plan plan() {
    List<UsedKey> inputs = keys.values().stream().filter(UsedKey::isInput).toList();
    if (inputs.stream().mapToInt(planner::shardOf).distinct().count() == 1) {
      return exportTo(planner.shardOf(inputs.getFirst()));
    }
    return new Plan.Round(
        inputs.stream().map(planner::inspect).toList(),
        false,
        results -> {
          Map<Integer, Long> sizes = new TreeMap<>();
          for (int i = 0; i < inputs.size(); i++) {
            sizes.merge(
                planner.shardOf(inputs.get(i)), results.get(i).keyInfo().bytes(), Long::sum);
          }
          int largest = Collections.max(sizes.entrySet(), Map.Entry.comparingByValue()).getKey();
          sizes.remove(largest);
          Plan chunked =
              Chunking.plan(
                  planner, call, sizes.values().stream().mapToLong(Long::longValue).sum());
          return chunked != null ? chunked : exportTo(largest);
        });
  }

  private Plan exportTo(int shard) {
    List<UsedKey> borrowed =
        keys.values().stream().filter(key -> planner.shardOf(key) != shard).toList();
    return borrowed.isEmpty()
        ? runOn(shard, borrowed, List.of())
        : new Plan.Round(
            borrowed.stream().map(this::export).toList(),
            false,
            results ->
                runOn(shard, borrowed, results.stream().map(Plan.Result::exported).toList()));
  }

  private Plan.Part export(UsedKey key) {
    return new Plan.Part(
        planner.shardOf(key),
        List.of(key.claim()),
        step -> step.export(key.database(), key.key(), key.isInput()));
  }

  private Plan runOn(int shard, List<UsedKey> borrowed, List<Bytes> copies) {
    List<Claim> own =
        keys.values().stream()
            .filter(key -> planner.shardOf(key) == shard)
            .map(UsedKey::claim)
            .toList();
    List<UsedKey> written =
        call.spec().has(CommandFlag.WRITE)
            ? borrowed.stream().filter(UsedKey::isWritten).toList()
            : List.of();
    Plan.Part run =
        new Plan.Part(
            shard,
            own,
            step ->
                step.runBorrowing(
                    call.databaseIndex(), call.spec().name(), call.request(), copies));
    return written.isEmpty()
        ? Planner.only(run)
        : new Plan.Round(List.of(run), false, results -> adopt(written, results.getFirst()));
  }

  private Plan adopt(List<UsedKey> written, Plan.Result run) {
    Bytes changes = run.changes();
    if (changes.isEmpty()) {
      return new Plan.Done(run.reply());
    }
    Map<Integer, List<Claim>> owners = new TreeMap<>();
    for (UsedKey key : written) {
      owners.computeIfAbsent(planner.shardOf(key), _ -> new ArrayList<>()).add(key.claim());
    }
    List<Plan.Part> parts = new ArrayList<>();
    owners.forEach((shard, claims) ->
        parts.add(Plan.Part.withoutResult(shard, claims, step -> step.adopt(changes))));
    return new Plan.Round(parts, true, _ -> new Plan.Done(run.reply()));
  }
}
