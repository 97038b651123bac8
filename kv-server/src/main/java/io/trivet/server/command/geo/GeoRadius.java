package io.trivet.server.command.geo;

import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.GEO;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.ShardStrategy.Plain.BORROW;

import io.trivet.server.command.Argument;
import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.function.Function;

/// GEORADIUS, GEORADIUSBYMEMBER and their forms that store nothing: the older searches in a circle.
final class GeoRadius {
  static final String COMPLEXITY =
      "O(log N + M log M), N being the number of places and M that of those near the area";

  private static final KeyArg STORE = key("storekey", OW, UPDATE).after("STORE").optional();
  private static final KeyArg STOREDIST =
      key("storedistkey", OW, UPDATE).after("STOREDIST").optional();

  private static final List<Argument> BY_POSITION =
      List.of(
          SearchWords.SOURCE,
          SearchWords.LONGITUDE,
          SearchWords.LATITUDE,
          SearchWords.RADIUS,
          SearchWords.RADIUS_UNIT);
  private static final List<Argument> BY_MEMBER =
      List.of(SearchWords.SOURCE, SearchWords.MEMBER, SearchWords.RADIUS, SearchWords.RADIUS_UNIT);

  static final CommandSpec GEORADIUS =
      storing("GEORADIUS", BY_POSITION)
          .summary("Replies with the places around a position, or stores them.")
          .handler(storingHandler(GeoRadius::byPosition));

  static final CommandSpec GEORADIUS_RO =
      showing("GEORADIUS_RO", BY_POSITION)
          .summary("Replies with the places around a position.")
          .handler((Call call, KeyspaceTxn txn) -> byPosition(call).show(txn));

  static final CommandSpec GEORADIUSBYMEMBER =
      storing("GEORADIUSBYMEMBER", BY_MEMBER)
          .summary("Replies with the places around a member, or stores them.")
          .handler(storingHandler(GeoRadius::byMember));

  static final CommandSpec GEORADIUSBYMEMBER_RO =
      showing("GEORADIUSBYMEMBER_RO", BY_MEMBER)
          .summary("Replies with the places around a member.")
          .handler((Call call, KeyspaceTxn txn) -> byMember(call).show(txn));

  private GeoRadius() {}

  private static CommandSpec.Builder storing(String name, List<Argument> first) {
    return declaration(name)
        .since("3.2.0")
        .deprecated("6.2.0", "GEOSEARCH and GEOSEARCHSTORE with BYRADIUS")
        .acrossShards(BORROW)
        .flags(WRITE, DENY_OOM)
        .arguments(SearchWords.arguments(first, STORE, STOREDIST));
  }

  private static CommandSpec.Builder showing(String name, List<Argument> first) {
    return declaration(name)
        .since("3.2.10")
        .deprecated("6.2.0", "GEOSEARCH with BYRADIUS")
        .flags(READONLY)
        .arguments(SearchWords.arguments(first));
  }

  private static CommandSpec.Builder declaration(String name) {
    return CommandSpec.named(name).group(GEO).complexity(COMPLEXITY);
  }

  private static SearchWords byPosition(Call call) {
    return SearchWords.aroundPosition(call, SearchWords.circle(call));
  }

  private static SearchWords byMember(Call call) {
    return SearchWords.aroundMember(call, call.get(SearchWords.MEMBER), SearchWords.circle(call));
  }

  private static ChunkedHandler storingHandler(Function<Call, SearchWords> search) {
    return new ChunkedHandler(
        (call, txn) -> showOrStore(search.apply(call), call, txn),
        call -> {
          KeyArg target = isByDistance(call) ? STOREDIST : STORE;
          return call.has(target)
              ? search.apply(call).chunked(target, isByDistance(call), KeyEvent.GEORADIUSSTORE)
              : null;
        });
  }

  /// Of STORE and STOREDIST the later one counts.
  private static boolean isByDistance(Call call) {
    return call.has(STOREDIST) && (!call.has(STORE) || call.word(STOREDIST) > call.word(STORE));
  }

  private static Reply showOrStore(SearchWords search, Call call, KeyspaceTxn txn) {
    boolean byDistance = isByDistance(call);
    Bytes target = call.find(byDistance ? STOREDIST : STORE);
    return target == null
        ? search.show(txn)
        : search.store(txn, target, byDistance, KeyEvent.GEORADIUSSTORE);
  }
}
