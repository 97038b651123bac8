package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.WaitedKeys;
import io.trivet.server.reply.Reply;
import io.trivet.storage.value.ValueType;
import java.util.Collections;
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
  private final int pops;
  private final List<UsedKey> keys;
  private final KeyPositions positions = new KeyPositions();

  /// @param pops how often to pop. If several find a key, the reply is an array with one for each;
  ///   those that come after its last element are absent
  FirstReady(Planner planner, Call call, ValueType type, int pops) {
    this.pops = pops;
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
        pop(leading),
        false,
        results -> {
          Reply reply = results.getFirst().reply();
          if (!(WaitedKeys.ignoringType(call, reply) instanceof Reply.Absent)) {
            return done(results);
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
              return new Plan.Round(pop(List.of(first + i)), true, this::done);
            }
          }
          return new Plan.Done(Reply.absentArray());
        });
  }

  private List<Plan.Part> pop(List<Integer> from) {
    return Collections.nCopies(pops, planner.run(Planner.narrowed(call, positions, from)));
  }

  private Plan done(List<Plan.Result> results) {
    return new Plan.Done(
        pops == 1
            ? results.getFirst().reply()
            : Reply.array(results.stream().map(Plan.Result::reply).toList()));
  }
}
