package io.trivet.server.command.geo;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.float64;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.key;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.parsed;
import static io.trivet.server.command.Arguments.token;
import static io.trivet.server.command.KeyFlag.ACCESS;
import static io.trivet.server.command.KeyFlag.RO;

import io.trivet.server.bytes.Float64Text;
import io.trivet.server.command.Argument;
import io.trivet.server.command.ArgumentType;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.Choice;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.Float64Arg;
import io.trivet.server.command.GrowingResult;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.ParsedArg;
import io.trivet.server.command.Token;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.event.KeyEvent;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ZSetValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The arguments that all searches share, and what a call says by them.
final class SearchWords {
  static final KeyArg SOURCE = key("key", RO, ACCESS);

  static final BytesArg MEMBER = bytes("member");
  static final Float64Arg LONGITUDE = float64("longitude");
  static final Float64Arg LATITUDE = float64("latitude");

  static final ParsedArg<Double> RADIUS = length("radius", ErrorText.GEO_NEGATIVE_RADIUS);
  static final ParsedArg<Unit> RADIUS_UNIT = Unit.argument();
  static final ParsedArg<Double> WIDTH = length("width", ErrorText.GEO_NEGATIVE_BOX);
  static final ParsedArg<Double> HEIGHT = length("height", ErrorText.GEO_NEGATIVE_BOX);
  static final ParsedArg<Unit> BOX_UNIT = Unit.argument();

  private static final Token WITHCOORD = token("WITHCOORD");
  private static final Token WITHDIST = token("WITHDIST");
  private static final Token WITHHASH = token("WITHHASH");
  private static final Int64Arg COUNT =
      int64("count").atLeast(1, ErrorText.GEO_COUNT).after("COUNT").optional();
  private static final Token ANY = token("ANY");
  private static final Choice<Search.Order> ORDER = oneOf("order", Search.Order.class).lastWins();

  private final Call call;
  private final Function<@Nullable ZSetValue, @Nullable Position> center;
  private final Shape shape;

  private SearchWords(
      Call call, Function<@Nullable ZSetValue, @Nullable Position> center, Shape shape) {
    this.call = call;
    this.center = center;
    this.shape = shape;
  }

  /// The arguments of a search: its own first ones, the options of all, its own last ones.
  static Argument[] arguments(List<Argument> first, Argument... last) {
    List<Argument> all = new ArrayList<>(first);
    all.addAll(List.of(WITHCOORD, WITHDIST, WITHHASH, COUNT, ANY, ORDER));
    all.addAll(List.of(last));
    return all.toArray(Argument[]::new);
  }

  /// A search around the call's longitude and latitude.
  static SearchWords aroundPosition(Call call, Shape shape) {
    Position position = Position.of(call.get(LONGITUDE), call.get(LATITUDE));
    return new SearchWords(call, _ -> position, shape);
  }

  /// A search around a member.
  static SearchWords aroundMember(Call call, Bytes member, Shape shape) {
    return new SearchWords(call, places -> Position.of(places, member), shape);
  }

  /// A search in a polygon.
  static SearchWords within(Call call, Polygon polygon) {
    return new SearchWords(call, _ -> polygon.centroid(), polygon);
  }

  static Shape circle(Call call) {
    return new Shape.Circle(call.get(RADIUS), call.get(RADIUS_UNIT));
  }

  static Shape box(Call call) {
    return new Shape.Box(call.get(WIDTH), call.get(HEIGHT), call.get(BOX_UNIT));
  }

  /// Replies with the places.
  Reply show(KeyspaceTxn txn) {
    return Reply.array(find(txn).stream().map(this::reply).toList());
  }

  /// Puts the places into a sorted set, and replies with their number.
  ///
  /// @param byDistance whether their scores are their distances instead of their positions
  Reply store(KeyspaceTxn txn, Bytes target, boolean byDistance, KeyEvent event) {
    ZSetValue result = result(txn, byDistance, event);
    txn.putCollection(target, result, KeyspaceTxn.NEVER);
    txn.raise(event, target);
    return Reply.integer(result.size());
  }

  /// [#store] in chunks.
  ChunkedCommand chunked(KeyArg target, boolean byDistance, KeyEvent event) {
    return new ChunkedCommand.Computation(
        call.get(SOURCE),
        new ChunkedCommand.Store(call, target, event),
        txn -> result(txn, byDistance, event));
  }

  private ZSetValue result(KeyspaceTxn txn, boolean byDistance, KeyEvent event) {
    if (wantsDetails()) {
      String what =
          event == KeyEvent.GEOSEARCHSTORE ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS";
      throw new CommandError(ErrorText.GEO_STORE_WITH, what);
    }
    List<Search.Place> places = find(txn);
    ZSetValue result = ZSetValue.create();
    for (Search.Place place : places) {
      double score = byDistance ? shape.unit().ofMeters(place.distanceMeters()) : place.score();
      result.put(place.member(), score, txn.keyspace().limits());
      GrowingResult.requireRoom(result, txn);
    }
    return result;
  }

  /// Redis reports ANY without COUNT after every other error in the arguments.
  private List<Search.Place> find(KeyspaceTxn txn) {
    if (call.has(ANY) && !call.has(COUNT)) {
      throw new CommandError(ErrorText.GEO_ANY);
    }
    ZSetValue places = txn.view(CollectionType.ZSET, call.get(SOURCE));
    if (places == null) {
      return List.of();
    }
    Position position = center.apply(places);
    if (position == null) {
      throw new CommandError(ErrorText.GEO_NO_MEMBER);
    }
    Search.Order order = call.get(ORDER);
    if (order == null && call.has(COUNT) && !call.has(ANY)) {
      order = Search.Order.ASC;
    }
    int most = (int) Math.min(call.get(COUNT, Integer.MAX_VALUE), Integer.MAX_VALUE);
    return new Search(new Area(position, shape), order, most, call.has(ANY)).in(places);
  }

  private boolean wantsDetails() {
    return call.has(WITHDIST) || call.has(WITHHASH) || call.has(WITHCOORD);
  }

  private Reply reply(Search.Place place) {
    if (!wantsDetails()) {
      return Reply.bulk(place.member());
    }
    List<Reply> details = new ArrayList<>(List.of(Reply.bulk(place.member())));
    if (call.has(WITHDIST)) {
      details.add(shape.unit().reply(place.distanceMeters()));
    }
    if (call.has(WITHHASH)) {
      details.add(Reply.integer((long) place.score()));
    }
    if (call.has(WITHCOORD)) {
      details.add(Cell.ofScore(place.score()).center().reply());
    }
    return Reply.array(details);
  }

  private static ParsedArg<Double> length(String name, ErrorText negative) {
    return parsed(
        name,
        ArgumentType.DOUBLE,
        word -> {
          double length = Float64Text.parse(word);
          if (Double.isNaN(length) || length < 0) {
            throw new CommandError(length < 0 ? negative : ErrorText.GEO_NOT_NUMERIC, name);
          }
          return length;
        });
  }
}
