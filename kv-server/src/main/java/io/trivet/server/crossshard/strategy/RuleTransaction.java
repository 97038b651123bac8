package io.trivet.server.crossshard.strategy;

import io.trivet.server.crossshard.protocol.Execution;
import io.trivet.server.crossshard.protocol.Step;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.step.Operation;
import io.trivet.server.crossshard.step.RuleOperation;
import io.trivet.server.crossshard.step.StepBuilder;
import io.trivet.server.crossshard.step.StepResult;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// One attempt to commit a [RuleChange], with all shards reserved:
///
/// 1. Each shard lists its keys that get another slot.
/// 2. It exports them.
/// 3. It drafts their deletion, the new rules, and the keys that it receives.
///
/// If a shard has lost an earlier change, it may still have keys that have moved. The new owner's
/// version of such a key is the later one, and stays.
///
/// Threads: the shard's.
final class RuleTransaction {
  /// A key in the lists here and in its operations, besides its name.
  private static final int KEY_BYTES = 128;

  private static final Caller NO_TOUCH = new Caller(true, false, false);

  private final Execution execution;
  private final RuleChange.Request request;
  private final PlacementRules target;
  private final Consumer<Reply> refused;
  private final Map<Integer, ShardPart> parts = new TreeMap<>();
  private boolean isExporting;

  /// @param rules that the shard has now
  /// @param possibleDuplicates arriving keys that the shard may have already
  private record ShardPart(
      PlacementRules rules,
      List<DatabaseKey> leaving,
      List<DatabaseKey> possibleDuplicates,
      List<Bytes> arriving) {}

  /// @param refused gets the error if the attempt rolls back
  RuleTransaction(Execution execution, RuleChange.Request request, Consumer<Reply> refused) {
    this.execution = execution;
    this.request = request;
    this.target = request.target();
    this.refused = refused;
  }

  /// A step for each shard that has operations. They claim nothing.
  static Map<Integer, Step> steps(Execution execution, IntFunction<List<Operation>> ofShard) {
    Map<Integer, Step> steps = new TreeMap<>();
    for (int shard : execution.ranges().shards()) {
      StepBuilder step = new StepBuilder(NO_TOUCH);
      List<Operation> operations = ofShard.apply(shard);
      operations.forEach(step::add);
      if (!operations.isEmpty()) {
        steps.put(shard, step.build());
      }
    }
    return steps;
  }

  /// Whether it waits for the copies of the keys.
  boolean isExporting() {
    return isExporting;
  }

  /// @param reserved runs when it holds all shards
  void start(Runnable reserved) {
    execution.run(
        steps(execution, _ -> List.of(new RuleOperation.ListKeys(target))),
        results -> {
          reserved.run();
          listed(results);
        });
  }

  private void listed(Map<Integer, Bytes> results) {
    results.forEach((shard, result) -> parts.put(shard, parse(StepResult.decode(result).reply(0))));
    List<DatabaseKey> keys =
        parts.values().stream().flatMap(part -> part.leaving.stream()).toList();
    if (parts.values().stream().anyMatch(part -> part.rules.id() > request.basis().id())) {
      rollBack(Reply.error(ErrorText.RULES_INTERRUPTED));
    } else if (keys.size() > request.maxKeys()) {
      rollBack(Reply.error(ErrorText.RULES_TOO_MANY_KEYS, request.maxKeys()));
    } else if (execution.hold(bytesOf(results) + (long) KEY_BYTES * keys.size())) {
      keys.stream()
          .filter(key -> ownerOf(key).rules.slotOf(key.key()) == target.slotOf(key.key()))
          .forEach(key -> ownerOf(key).possibleDuplicates.add(key));
      isExporting = true;
      execution.run(steps(execution, shard -> reads(partOf(shard))), this::exported);
    }
  }

  private static ShardPart parse(Reply listing) {
    List<? extends Reply> fields = Merging.elements(listing);
    List<DatabaseKey> keys = new ArrayList<>();
    for (int i = 1; i < fields.size(); i += 2) {
      keys.add(
          new DatabaseKey(
              (int) ((Reply.Int64) fields.get(i)).value(),
              ((Reply.Bulk) fields.get(i + 1)).value()));
    }
    PlacementRules rules =
        PlacementRules.parse(((Reply.Bulk) fields.getFirst()).value().toString());
    return new ShardPart(rules, keys, new ArrayList<>(), new ArrayList<>());
  }

  private static List<Operation> reads(ShardPart part) {
    List<Operation> operations = new ArrayList<>();
    part.leaving.forEach(
        key -> operations.add(new Operation.Export(key.database(), key.key(), true)));
    part.possibleDuplicates.forEach(
        key -> operations.add(new Operation.Inspect(key.database(), key.key())));
    return operations;
  }

  private void exported(Map<Integer, Bytes> results) {
    isExporting = false;
    if (!execution.hold(bytesOf(results))) {
      return;
    }
    Map<DatabaseKey, List<Bytes>> copies = new LinkedHashMap<>();
    List<DatabaseKey> duplicates = new ArrayList<>();
    results.forEach((shard, encoded) -> {
      StepResult result = StepResult.decode(encoded);
      int index = 0;
      for (DatabaseKey key : partOf(shard).leaving) {
        copies.computeIfAbsent(key, _ -> new ArrayList<>(1)).add(result.exported(index++));
      }
      for (DatabaseKey key : partOf(shard).possibleDuplicates) {
        if (result.keyInfo(index++).type() != null) {
          duplicates.add(key);
        }
      }
    });
    duplicates.forEach(copies::remove);
    copies.forEach((key, found) -> ownerOf(key).arriving.addAll(found));
    execution.runLast(
        steps(
            execution,
            shard ->
                List.of(
                    new RuleOperation.Relocate(
                        target, partOf(shard).leaving, partOf(shard).arriving))),
        _ -> execution.commit());
  }

  private void rollBack(Reply error) {
    refused.accept(error);
    execution.rollBack();
  }

  private ShardPart ownerOf(DatabaseKey key) {
    return partOf(execution.ranges().ownerOf(target.slotOf(key.key())));
  }

  private ShardPart partOf(int shard) {
    return Objects.requireNonNull(parts.get(shard));
  }

  private static long bytesOf(Map<Integer, Bytes> results) {
    return results.values().stream().mapToLong(Bytes::length).sum();
  }
}
