package io.trivet.server.command.geo;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.float64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.GEO;
import static io.trivet.server.command.KeyFlag.RW;
import static io.trivet.server.command.KeyFlag.UPDATE;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.Choice;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Float64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.Token;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.ZSetEditor;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.PutOutcome;
import io.trivet.storage.value.ZSetValue;

/// GEOADD: ZADD with the geohashes of positions as scores.
final class GeoAdd {
  /// Only new members, or only those that are there.
  enum Condition {
    NX,
    XX
  }

  private static final KeyArg KEY = key("key", RW, UPDATE);
  private static final Choice<Condition> CONDITION = oneOf("condition", Condition.class);
  private static final Token CH = token("CH");
  private static final Float64Arg LONGITUDE = float64("longitude");
  private static final Float64Arg LATITUDE = float64("latitude");
  private static final BytesArg MEMBER = bytes("member");
  private static final Repeated PLACES = repeated("data", LONGITUDE, LATITUDE, MEMBER);

  static final CommandSpec SPEC =
      CommandSpec.named("GEOADD")
          .since("3.2.0")
          .group(GEO)
          .summary("Adds places to a sorted set, or moves them.")
          .complexity("O(log N) for each place, N being the number of places")
          .flags(WRITE, DENY_OOM)
          .arguments(KEY, CONDITION, CH, PLACES)
          .handler(GeoAdd::execute);

  private GeoAdd() {}

  /// Replies with the number of new places; with CH, of those that are new or have moved.
  private static Reply execute(Call call, KeyspaceTxn txn) {
    long[] scores = new long[call.count(PLACES)];
    int next = 0;
    for (Call place : call.each(PLACES)) {
      Position position = Position.of(place.get(LONGITUDE), place.get(LATITUDE));
      scores[next++] = Cell.of(position, Cell.FINEST).firstScore();
    }
    Condition condition = call.get(CONDITION);
    ZSetEditor places = txn.edit(CollectionType.ZSET, call.get(KEY));
    ColdPages.require(txn, places.value(), () -> want(places.value(), call, scores));
    int added = 0;
    int changed = 0;
    next = 0;
    for (Call place : call.each(PLACES)) {
      Bytes member = place.get(MEMBER);
      double score = (double) scores[next++];
      if (condition == null || places.value().contains(member) == (condition == Condition.XX)) {
        PutOutcome outcome = places.put(member, score);
        added += outcome == PutOutcome.ADDED ? 1 : 0;
        changed += outcome == PutOutcome.SAME ? 0 : 1;
      }
    }
    if (changed > 0) {
      txn.raise(KeyEvent.ZADD, call.get(KEY));
    }
    return Reply.integer(call.has(CH) ? changed : added);
  }

  private static void want(ZSetValue places, Call call, long[] scores) {
    int next = 0;
    for (Call place : call.each(PLACES)) {
      places.want(place.get(MEMBER), (double) scores[next++]);
    }
  }
}
