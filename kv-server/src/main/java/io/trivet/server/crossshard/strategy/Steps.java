package io.trivet.server.crossshard.strategy;

import io.trivet.server.crossshard.protocol.Step;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.crossshard.step.StepBuilder;
import io.trivet.server.crossshard.step.StepResult;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// Collects the parts of one round into a step per shard, and hands each command its results.
///
/// Threads: the shard's.
final class Steps {

  private static final int ITEM_BYTES = 40;

  private record Place(int shard, int index) {}

  private record Receiver(List<Place> places, Consumer<List<Plan.Result>> results) {}

  private final Caller caller;
  private final Map<Integer, StepBuilder> builders = new TreeMap<>();
  private final List<Receiver> receivers = new ArrayList<>();

  Steps(Caller caller) {
    this.caller = caller;
  }

  void add(List<Plan.Part> parts, Consumer<List<Plan.Result>> results) {
    List<Place> places = new ArrayList<>(parts.size());
    for (Plan.Part part : parts) {
      StepBuilder step = builders.computeIfAbsent(part.shard(), _ -> new StepBuilder(caller));
      part.claims().forEach(step::claim);
      places.add(new Place(part.shard(), part.operation().applyAsInt(step)));
    }
    receivers.add(new Receiver(places, results));
  }

  Map<Integer, Step> build() {
    Map<Integer, Step> steps = new TreeMap<>();
    builders.forEach((shard, step) -> steps.put(shard, step.build()));
    return steps;
  }

  /// Decodes the results, and passes them on.
  ///
  /// @param fits is asked with the decoded size of each result, which can be many times the encoded
  /// @return false, and delivers nothing, if one does not fit
  boolean deliver(Map<Integer, Bytes> encoded, LongPredicate fits) {
    Map<Integer, StepResult> decoded = new TreeMap<>();
    for (Map.Entry<Integer, Bytes> each : encoded.entrySet()) {
      StepResult result = StepResult.decode(each.getValue());
      if (!fits.test(heapBytes(result))) {
        return false;
      }
      decoded.put(each.getKey(), result);
    }
    for (Receiver receiver : receivers) {
      List<Plan.Result> results = new ArrayList<>(receiver.places().size());
      for (Place place : receiver.places()) {
        results.add(
            new Plan.Result(Objects.requireNonNull(decoded.get(place.shard())), place.index()));
      }
      receiver.results().accept(results);
    }
    return true;
  }

  private static long heapBytes(StepResult result) {
    long bytes = 0;
    for (StepResult.Item item : result.items()) {
      bytes += ITEM_BYTES + ReplySize.bytes(item.reply()) + ReplySize.bytes(item.detail());
    }
    return bytes;
  }
}
