package io.trivet.server.command.geo;

import static io.trivet.server.command.Arguments.block;
import static io.trivet.server.command.Arguments.either;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.repeated;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.CommandFlag.DENY_OOM;
import static io.trivet.server.command.CommandFlag.READONLY;
import static io.trivet.server.command.CommandFlag.WRITE;
import static io.trivet.server.command.CommandGroup.GEO;
import static io.trivet.server.command.KeyFlag.OW;
import static io.trivet.server.command.KeyFlag.UPDATE;
import static io.trivet.server.command.ShardStrategy.Plain.BORROW;

import io.trivet.server.command.Alternatives;
import io.trivet.server.command.Block;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.Token;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.KeyspaceTxn;
import java.util.ArrayList;
import java.util.List;

/// GEOSEARCH and GEOSEARCHSTORE: the places in a circle, a box or a polygon.
final class GeoSearch {
  /// Each candidate place is tested against every edge, on the event loop.
  private static final int MAX_VERTICES = 1000;

  private static final KeyArg TARGET = key("destination", OW, UPDATE);
  private static final BytesArg FROMMEMBER = SearchWords.MEMBER.after("FROMMEMBER");
  private static final Block FROMLONLAT =
      block("fromlonlat", SearchWords.LONGITUDE, SearchWords.LATITUDE).after("FROMLONLAT");
  private static final Block BYRADIUS =
      block("circle", SearchWords.RADIUS, SearchWords.RADIUS_UNIT).after("BYRADIUS");
  private static final Block BYBOX =
      block("box", SearchWords.WIDTH, SearchWords.HEIGHT, SearchWords.BOX_UNIT).after("BYBOX");
  private static final Int64Arg VERTEX_COUNT =
      int64("num-vertices")
          .orError(ErrorText.GEO_VERTEX_COUNT)
          .atLeast(3, ErrorText.GEO_TOO_FEW_VERTICES);
  private static final Repeated VERTICES =
      repeated("vertices", SearchWords.LONGITUDE, SearchWords.LATITUDE)
          .countedBy(VERTEX_COUNT, ErrorText.GEO_TOO_FEW_VERTICES);
  private static final Block BYPOLYGON =
      block("polygon", VERTEX_COUNT, VERTICES).after("BYPOLYGON");
  private static final Alternatives FROM =
      either("from", FROMMEMBER, FROMLONLAT).orError(ErrorText.GEO_NO_CENTER).unless(BYPOLYGON);
  private static final Alternatives BY =
      either("by", BYRADIUS, BYBOX, BYPOLYGON).orError(ErrorText.GEO_NO_SHAPE);
  private static final Token STOREDIST = token("STOREDIST");

  static final CommandSpec GEOSEARCH =
      declaration("GEOSEARCH")
          .summary("Replies with the places in a circle, a box or a polygon.")
          .flags(READONLY)
          .arguments(SearchWords.arguments(List.of(SearchWords.SOURCE, FROM, BY)))
          .handler((Call call, KeyspaceTxn txn) -> search(call).show(txn));

  static final CommandSpec GEOSEARCHSTORE =
      declaration("GEOSEARCHSTORE")
          .summary("Stores the places in a circle, box or polygon; the WITH options are refused.")
          .flags(WRITE, DENY_OOM)
          .arguments(
              SearchWords.arguments(List.of(TARGET, SearchWords.SOURCE, FROM, BY), STOREDIST))
          .acrossShards(BORROW)
          .handler(
              new ChunkedHandler(
                  GeoSearch::store,
                  call ->
                      search(call).chunked(TARGET, call.has(STOREDIST), KeyEvent.GEOSEARCHSTORE)));

  private GeoSearch() {}

  private static CommandSpec.Builder declaration(String name) {
    return CommandSpec.named(name)
        .since("6.2.0")
        .group(GEO)
        .complexity(GeoRadius.COMPLEXITY)
        .history("9.0.0", "BYPOLYGON, as in Valkey.");
  }

  private static Reply store(Call call, KeyspaceTxn txn) {
    return search(call).store(txn, call.get(TARGET), call.has(STOREDIST), KeyEvent.GEOSEARCHSTORE);
  }

  private static SearchWords search(Call call) {
    if (call.has(BYPOLYGON)) {
      return SearchWords.within(call, polygon(call));
    }
    Shape shape = call.has(BYBOX) ? SearchWords.box(call) : SearchWords.circle(call);
    return call.has(FROMMEMBER)
        ? SearchWords.aroundMember(call, call.get(FROMMEMBER), shape)
        : SearchWords.aroundPosition(call, shape);
  }

  private static Polygon polygon(Call call) {
    if (call.count(VERTICES) > MAX_VERTICES) {
      throw new CommandError(ErrorText.GEO_TOO_MANY_VERTICES, MAX_VERTICES);
    }
    List<Position> vertices = new ArrayList<>(call.count(VERTICES));
    for (Call vertex : call.each(VERTICES)) {
      vertices.add(
          Position.of(vertex.get(SearchWords.LONGITUDE), vertex.get(SearchWords.LATITUDE)));
    }
    return new Polygon(vertices);
  }
}
