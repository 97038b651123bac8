package io.trivet.server.command.geo;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.GEO;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.reply.Reply;
import io.trivet.server.reply.ReplySize;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ZSetValue;
import java.util.List;
import java.util.function.Function;

/// GEOPOS and GEOHASH: where places are, in degrees or as standard geohashes.
final class GeoPos {
  private static final KeyArg KEY = key("key", RO, ACCESS);
  private static final Repeated MEMBERS = repeated("member", bytes("member")).optional();

  static final CommandSpec GEOPOS =
      declaration("GEOPOS")
          .summary("Replies with longitude and latitude of places.")
          .handler((Call call, KeyspaceTxn txn) ->
              each(call, txn, Position::reply, Reply.absentArray()));

  static final CommandSpec GEOHASH =
      declaration("GEOHASH")
          .summary("Replies with the standard geohashes of places.")
          .handler((Call call, KeyspaceTxn txn) ->
              each(call, txn, position -> Reply.bulk(Cell.letters(position)), Reply.absent()));

  private GeoPos() {}

  private static CommandSpec.Builder declaration(String name) {
    return CommandSpec.named(name)
        .since("3.2.0")
        .group(GEO)
        .complexity("O(1) for each member")
        .flags(READONLY)
        .arguments(KEY, MEMBERS);
  }

  private static Reply each(
      Call call, KeyspaceTxn txn, Function<Position, Reply> shown, Reply absent) {
    ZSetValue places = txn.view(CollectionType.ZSET, call.get(KEY));
    ReplySize size = new ReplySize(2);
    List<Reply> replies = size.listFor(call.count(MEMBERS));
    List<Bytes> members = call.all(MEMBERS);
    ColdPages.gather(
        members.size(),
        i -> {
          Position position = Position.of(places, members.get(i));
          replies.add(position == null ? absent : shown.apply(position));
          size.add(replies.getLast());
        });
    return Reply.array(replies);
  }
}
