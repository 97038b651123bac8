package io.trivet.server.crossshard.strategy;

import io.trivet.server.reply.Reply;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/// Plans the first TIME of a script (ADR 0107).
///
/// Home proposes its own time to the shards of the declared keys, which answer once those are
/// reserved. If one has seen a later time, or the round has waited, a second round tells all of
/// them the time that the script gets instead.
final class ScriptTime {
  /// A proposal is replaced if its round takes longer.
  private static final long FRESH_US = 5_000;

  private final Set<Integer> shards = new TreeSet<>();
  private final LongSupplier wallUs;
  private final HomeShard home;

  ScriptTime(Planner planner, List<Bytes> keys, LongSupplier wallUs) {
    this.wallUs = wallUs;
    this.home = planner.home();
    shards.add(home.number());
    keys.forEach(key -> shards.add(planner.ranges().shardOf(key)));
  }

  Plan plan() {
    if (!home.hasPeerVersion4()) { // a round without steps still reserves the keys
      return new Plan.Round(List.of(), false, _ -> done(wallUs.getAsLong()));
    }
    long proposedUs = wallUs.getAsLong();
    return new Plan.Round(advance(proposedUs), false, results -> decide(proposedUs, results));
  }

  private Plan decide(long proposedUs, List<Plan.Result> results) {
    long seenUs =
        results.stream()
            .mapToLong(each -> ((Reply.Int64) each.reply()).value())
            .max()
            .orElseThrow();
    long nowUs = wallUs.getAsLong();
    if (seenUs == proposedUs && nowUs - proposedUs <= FRESH_US) {
      return done(proposedUs);
    }
    long timeUs = Math.max(seenUs, nowUs);
    return new Plan.Round(advance(timeUs), false, _ -> done(timeUs));
  }

  private List<Plan.Part> advance(long timeUs) {
    return shards.stream()
        .map(shard -> new Plan.Part(shard, List.of(), step -> step.advanceClock(timeUs)))
        .toList();
  }

  private static Plan done(long timeUs) {
    return new Plan.Done(Reply.integer(timeUs));
  }
}
