package io.trivet.it.matrix;

import io.trivet.it.matrix.DataSet.Type;
import io.trivet.it.matrix.Scenario.Data;
import io.trivet.it.matrix.Scenario.Placement;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// The data and the calls of one case. They follow from the scenario, the command and a seed.
///
/// @param fill requests that create the data
/// @param release sent by another client to end the wait of [Context#BLOCKED]; else empty
record CasePlan(
    Type type, KeyNames names, List<List<String>> fill, List<Call> calls, List<String> release) {
  private static final int MAX_ATTEMPTS = 500;

  /// Tries options until the reference accepts them on small data.
  ///
  /// @param reference has no keys of this case, before and afterwards
  static CasePlan of(Scenario scenario, DataCommand command, long seed, String id, Wire reference)
      throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    List<Type> types = scenario.data() == Data.BEYOND_NODE ? List.of(Type.STRING) : command.types();
    Type type = types.get(random.nextInt(types.size()));
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      long callSeed = random.nextLong();
      if (isAccepted(command, type, callSeed, new KeyNames(id, false), reference)) {
        boolean isSpread = scenario.placement() == Placement.ACROSS_SHARDS;
        return build(
            scenario,
            command,
            type,
            callSeed,
            scenario.movesKeys() ? KeyNames.untagged(id) : new KeyNames(id, isSpread));
      }
    }
    throw new AssertionError("CallGenerator needs values for the arguments of " + command.name());
  }

  /// All keys that the case creates.
  List<String> keys() {
    Stream<String> filled = fill.stream().flatMap(request -> request.stream().skip(1).limit(2));
    return Stream.concat(Call.keysOf(calls).stream(), filled)
        .filter(key -> key.startsWith(KeyNames.PREFIX))
        .distinct()
        .toList();
  }

  /// Deletes them.
  void delete(Wire wire, int database) throws IOException {
    List<String> keys = keys();
    for (int each : List.of(CallGenerator.TARGET_DATABASE, 0, database)) {
      Replies.require(wire, "SELECT", "" + each);
      Replies.requireAll(wire, keys.stream().map(key -> List.of("DEL", key)).toList());
    }
  }

  private static boolean isAccepted(
      DataCommand command, Type type, long seed, KeyNames names, Wire reference)
      throws IOException {
    List<Call> calls = List.of(CallGenerator.generate(command, names, seed, 3));
    List<List<String>> fill = new DataSet(type, Data.SMALL, 0, seed).fill(calls, names, true);
    Replies.requireAll(reference, fill);
    reference.send(calls.getFirst().arguments());
    boolean isAccepted = !reference.read().isError();
    new CasePlan(type, names, fill, calls, List.of()).delete(reference, 0);
    return isAccepted;
  }

  private static CasePlan build(
      Scenario scenario, DataCommand command, Type type, long seed, KeyNames names) {
    int keyCount = DataSet.keyCount(scenario.data());
    // A script takes many keys one by one, as one that purges a prefix does.
    boolean isOneByOne =
        scenario.context() == Context.SCRIPT && keyCount > 1 && !command.isKeyless();
    List<Call> calls = new ArrayList<>();
    for (int keys = 0; keys < keyCount; keys += Math.max(1, calls.getLast().sources().size())) {
      calls.add(
          CallGenerator.generate(command, names, seed, isOneByOne ? 1 : Math.max(3, keyCount)));
    }
    List<List<String>> fill =
        new DataSet(type, scenario.data(), scenario.server().maxMemoryBytes(), seed)
            .fill(calls, names, command.waitsForKey());
    List<String> release =
        scenario.context() == Context.BLOCKED ? block(command, names, fill, calls) : List.of();
    if (popsTwice(scenario, command, calls.getFirst())) {
      calls.add(calls.getFirst());
    }
    // With this write, a transaction on one key crosses shards too. It needs no disk space.
    if (!command.isKeyless()) {
      fill.addFirst(List.of("RPUSH", names.named("queue"), "1", "2", "3"));
      calls.add(Call.of("lpop", names.named("queue")));
    }
    return new CasePlan(type, names, fill, calls, release);
  }

  /// A connection's second pop from several keys is coordinated where the first has written (ADR
  /// 0139). Every key must have elements, and the data could not tell which of two calls in doubt
  /// was applied.
  private static boolean popsTwice(Scenario scenario, DataCommand command, Call call) {
    return command.waitsForKey()
        && command.name().contains("pop")
        && call.sources().size() > 1
        && scenario.context() != Context.BLOCKED
        && scenario.data() != Data.MOSTLY_EXPIRED
        && !scenario.data().isHeavy()
        && !scenario.event().stopsNode();
  }

  /// Makes the first call wait, and returns the request that releases it.
  private static List<String> block(
      DataCommand command, KeyNames names, List<List<String>> fill, List<Call> calls) {
    if (!command.waitsForKey()) {
      fill.addFirst(List.of("RPUSH", names.named("gate"), "open"));
      calls.addFirst(Call.of("blpop", names.named("gate"), "100"));
    }
    List<String> awaited = calls.getFirst().sources();
    fill.replaceAll(request ->
        awaited.contains(request.get(1))
            ? request.stream().map(each -> awaited.contains(each) ? each + ":next" : each).toList()
            : request);
    return List.of("RENAME", awaited.getLast() + ":next", awaited.getLast());
  }
}
