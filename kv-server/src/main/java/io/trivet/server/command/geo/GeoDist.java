package io.trivet.server.command.geo;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandGroup.GEO;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.reply.Reply;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.ZSetValue;

/// GEODIST: the distance between two places.
final class GeoDist {
  private static final KeyArg KEY = key("key", RO, ACCESS);
  private static final BytesArg FROM = bytes("member1");
  private static final BytesArg TO = bytes("member2");
  private static final ParsedArg<Unit> UNIT = Unit.argument().optional();

  static final CommandSpec SPEC =
      CommandSpec.named("GEODIST")
          .since("3.2.0")
          .group(GEO)
          .summary("Replies with the distance between two places, in M, KM, FT or MI.")
          .complexity("O(1)")
          .flags(READONLY)
          .arguments(KEY, FROM, TO, UNIT)
          .handler(GeoDist::execute);

  private GeoDist() {}

  private static Reply execute(Call call, KeyspaceTxn txn) {
    ZSetValue places = txn.view(CollectionType.ZSET, call.get(KEY));
    Position from = Position.of(places, call.get(FROM));
    Position to = Position.of(places, call.get(TO));
    Unit unit = call.has(UNIT) ? call.get(UNIT) : Unit.M;
    return from == null || to == null ? Reply.absent() : unit.reply(from.metersTo(to));
  }
}
