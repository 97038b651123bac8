package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.WaitedKeys;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.ValueType;
import java.util.List;
import java.util.stream.IntStream;

/// Plans a pop from the first of several keys that has elements.
///
/// If the leading keys are home's, they are tried first. A pop that finds data there needs no other
/// shard. Otherwise one round finds the types of the other keys, and the next pops.
final class FirstReady {
  private final Planner planner;
  private final Call call;
  private final ValueType type;
  private final List<UsedKey> keys;
  private final KeyPositions positions = new KeyPositions();

  FirstReady(Planner planner, Call call, ValueType type) {
    this.planner = planner;
    this.call = call;
    this.type = type;
    this.keys = planner.keys(call);
    call.spec().keys(call, positions);
  }

  Plan plan() {
    List<Integer> leading =
        IntStream.range(0, keys.size())
            .takeWhile(i -> planner.shardOf(keys.get(i)) == planner.home().number())
            .boxed()
            .toList();
    if (leading.isEmpty()) {
      return inspectFrom(0);
    }
    return new Plan.Round(
        List.of(planner.run(Planner.narrowed(call, positions, leading))),
        false,
        results -> {
          Reply reply = results.getFirst().reply();
          if (!(WaitedKeys.ignoringType(call, reply) instanceof Reply.Absent)) {
            return new Plan.Done(reply);
          }
          // A key of another type, which a waiting client ignores, may hide a leading key with
          // data.
          return inspectFrom(reply instanceof Reply.Failure ? 0 : leading.size());
        });
  }

  private Plan inspectFrom(int first) {
    return new Plan.Round(
        keys.subList(first, keys.size()).stream().map(planner::inspect).toList(),
        false,
        results -> {
          for (int i = 0; i < results.size(); i++) {
            ValueType found = results.get(i).keyInfo().type();
            if (WaitedKeys.isReady(call, found, type)) {
              return planner.inOneShard(Planner.narrowed(call, positions, List.of(first + i)));
            }
          }
          return new Plan.Done(Reply.absentArray());
        });
  }
}
