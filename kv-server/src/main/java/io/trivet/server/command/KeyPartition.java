package io.trivet.server.command;

import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/// A request divided by the shards of its keys. The command must have one run of keys.
///
/// @param shards in the order of their first keys
/// @param requests for each of the shards, with only its keys
/// @param order for each key, the index of its shard
@SuppressWarnings("ArrayRecordComponent") // never compared
public record KeyPartition(List<Integer> shards, List<Request> requests, int[] order) {

  /// Divides a well-formed request.
  public static KeyPartition of(CommandSpec spec, Request request, ToIntFunction<Bytes> shardOf) {
    KeyPositions keys = new KeyPositions();
    var _ = spec.keys(request, keys);
    List<Integer> shards = new ArrayList<>();
    List<List<Integer>> indexes = new ArrayList<>();
    int[] order = new int[keys.count()];
    for (int i = 0; i < order.length; i++) {
      int shard = shardOf.applyAsInt(request.word(keys.word(i)));
      order[i] = shards.indexOf(shard);
      if (order[i] < 0) {
        order[i] = shards.size();
        shards.add(shard);
        indexes.add(new ArrayList<>());
      }
      indexes.get(order[i]).add(i);
    }
    List<Request> requests = new ArrayList<>(indexes.size());
    for (List<Integer> kept : indexes) {
      requests.add(narrowed(spec, request, keys, kept));
    }
    return new KeyPartition(shards, requests, order);
  }

  /// The same request with only some of its keys, and with the values or stream ids that belong to
  /// them.
  ///
  /// @param keys all keys of the request
  /// @param kept indexes into `keys`
  public static Request narrowed(
      CommandSpec spec, Request request, KeyPositions keys, List<Integer> kept) {
    KeySpec.Find find = spec.keySpecs().getFirst().find();
    int step = step(find);
    List<Bytes> words = new ArrayList<>(keys.word(0) + step * kept.size());
    words.addAll(request.words(0, keys.word(0)));
    if (find instanceof KeySpec.Find.Counted) {
      words.set(words.size() - 1, Bytes.utf8(Integer.toString(kept.size())));
    }
    for (int index : kept) {
      for (int word = keys.word(index); word < keys.word(index) + step; word++) {
        words.add(request.word(word));
      }
    }
    int end = keys.word(keys.count() - 1) + step;
    if (find instanceof KeySpec.Find.Range range && range.limit() > 1) {
      kept.forEach(index -> words.add(request.word(end + index)));
    } else {
      words.addAll(request.words(end, request.count()));
    }
    return Request.of(words);
  }

  /// How many words a key and its values are.
  private static int step(KeySpec.Find find) {
    return switch (find) {
      case KeySpec.Find.Range range -> range.step();
      case KeySpec.Find.Counted counted -> counted.step();
      case KeySpec.Find.Unknown _ -> 1;
    };
  }
}
