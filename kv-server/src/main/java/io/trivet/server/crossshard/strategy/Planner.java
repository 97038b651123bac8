package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyPartition;
import io.trivet.server.command.KeyPositions;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.ShardRanges;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Chooses how a command runs, from its declared strategy and the shards of its keys.
///
/// Threads: the shard's. One per attempt.
final class Planner {
  private final HomeShard home;
  private final ShardRanges ranges;
  private final Escalation escalation;

  Planner(HomeShard home, ShardRanges ranges, Escalation escalation) {
    this.home = home;
    this.ranges = ranges;
    this.escalation = escalation;
  }

  HomeShard home() {
    return home;
  }

  ShardRanges ranges() {
    return ranges;
  }

  /// What a call is known to reserve, whatever the data are.
  static List<Claim> claims(Call call, HomeShard home) {
    CommandSpec spec = call.spec();
    List<Claim> claims = new ArrayList<>();
    if (spec.strategy() == ShardStrategy.Plain.WHOLE_SHARDS) {
      claims.add(new Claim.Shard(spec.has(CommandFlag.WRITE)));
    } else {
      UsedKey.of(call, home.databases()).forEach(key -> claims.add(key.claim()));
    }
    return claims;
  }

  /// The same for a call that is the whole request. A pop reserves only the keys that it gets to,
  /// and the one round of a split command claims all of its keys anyway.
  static List<Claim> claimsAlone(Call call, HomeShard home) {
    ShardStrategy strategy = call.spec().strategy();
    return strategy instanceof ShardStrategy.FirstReady || strategy == ShardStrategy.Plain.SPLIT
        ? List.of()
        : claims(call, home);
  }

  /// The plan of a request, which a syntax error ends at once.
  Plan plan(int database, CommandSpec spec, Request request) {
    return orError(() -> plan(spec.parse(request, database)));
  }

  /// Turns an error that is thrown into the command's reply.
  static Plan orError(Supplier<Plan> plan) {
    try {
      return plan.get();
    } catch (CommandError e) {
      return new Plan.Done(e.reply());
    }
  }

  Plan plan(Call call) {
    Plan chunked = prefersChunks(call) ? Chunking.plan(this, call, Long.MAX_VALUE) : null;
    return chunked != null ? chunked : planWhole(call);
  }

  /// See [Escalation#usesChunks].
  boolean prefersChunks(Call call) {
    return escalation.usesChunks(call);
  }

  /// Whether home reads the keys of SORT's patterns, instead of one shard running all of it.
  boolean readsPatternKeys() {
    return ranges().shards().size() > 1 || escalation.usesBatches();
  }

  /// The plan of a call whose values are not known to be large.
  Plan planWhole(Call call) {
    if (call.spec().selectsDatabase()) {
      return new Plan.Done(selectReply(call));
    }
    return switch (call.spec().strategy()) {
      case null -> inOneShard(call);
      case ShardStrategy.Plain plain -> plan(plain, call);
      case ShardStrategy.BorrowByPatterns patterns when patterns.hasPatterns().test(call) ->
          new PatternReads(this, call, escalation).plan(patterns);
      case ShardStrategy _ when isInOneShard(call) -> inOneShard(call);
      case ShardStrategy.BorrowByPatterns _ -> new Borrowing(this, call).plan();
      case ShardStrategy.EachStream _ -> new StreamReads(this, call).plan();
      case ShardStrategy.FirstReady(ValueType type) -> new FirstReady(this, call, type, 1).plan();
      case ShardStrategy.Compose compose ->
          new Splitting(this, call).compose(compose.steps().apply(call));
    };
  }

  private Plan plan(ShardStrategy.Plain strategy, Call call) {
    return switch (strategy) {
      case SPLIT -> new Splitting(this, call).plan();
      case BORROW -> isInOneShard(call) ? inOneShard(call) : new Borrowing(this, call).plan();
      case WHOLE_SHARDS -> new WholeShards(this, call).plan();
      case ANY_SHARD -> only(run(home.number(), List.of(new Claim.Shard(false)), call));
      case SCRIPT, UNSUPPORTED ->
          new Plan.Done(Reply.error(ErrorText.NOT_ACROSS_SHARDS, call.spec().name()));
    };
  }

  /// The client's node selects the database after the commit.
  private Reply selectReply(Call call) {
    long number = call.request().int64(call.spec().databaseWord(call.request()));
    return number >= 0 && number < home.databases() ? Reply.OK : Reply.error(ErrorText.DB_INDEX);
  }

  List<UsedKey> keys(Call call) {
    return UsedKey.of(call, home.databases());
  }

  int shardOf(UsedKey key) {
    return ranges.shardOf(key.key());
  }

  /// The first key of a shard in [#ranges] that consists of this prefix and a number.
  Bytes anyKeyOf(int shard, String prefix) {
    return IntStream.range(0, Integer.MAX_VALUE)
        .mapToObj(number -> Bytes.utf8(prefix + number))
        .filter(key -> ranges.shardOf(key) == shard)
        .findFirst()
        .orElseThrow();
  }

  boolean isInOneShard(Call call) {
    return keys(call).stream().mapToInt(this::shardOf).distinct().count() <= 1;
  }

  /// The whole of a call whose keys are in one shard.
  Plan inOneShard(Call call) {
    return only(run(call));
  }

  /// The plan whose reply is that of one part.
  static Plan only(Plan.Part part) {
    return new Plan.Round(List.of(part), true, done -> new Plan.Done(done.getFirst().reply()));
  }

  /// The part that runs a call whose keys are in one shard.
  Plan.Part run(Call call) {
    List<UsedKey> keys = keys(call);
    int shard = keys.isEmpty() ? home.number() : shardOf(keys.getFirst());
    List<Claim> claims = new ArrayList<>(keys.size());
    for (UsedKey key : keys) {
      claims.add(key.claim());
    }
    return run(shard, claims, call);
  }

  static Plan.Part run(int shard, List<Claim> claims, Call call) {
    return new Plan.Part(
        shard, claims, step -> step.run(call.databaseIndex(), call.spec().name(), call.request()));
  }

  /// Like [#run(Call)], but the part changes nothing.
  Plan.Part dryRun(Call call) {
    Plan.Part real = run(call);
    return new Plan.Part(
        real.shard(),
        real.claims(),
        step -> step.dryRun(call.databaseIndex(), call.spec().name(), call.request()));
  }

  /// The part that gives a key's type and size.
  Plan.Part inspect(UsedKey key) {
    return new Plan.Part(
        shardOf(key), List.of(key.claim()), step -> step.inspect(key.database(), key.key()));
  }

  /// A call with only the keys at these positions.
  static Call narrowed(Call call, KeyPositions keys, List<Integer> kept) {
    Request request = call.remembered() instanceof Request resolved ? resolved : call.request();
    return call.spec()
        .parse(KeyPartition.narrowed(call.spec(), request, keys, kept), call.databaseIndex());
  }

  /// The call of a command that another one uses.
  static Call parse(Request request, Call user) {
    CommandSpec spec = user.spec().table().findDeclared(request.word(0).toString());
    return Objects.requireNonNull(spec).parse(request, user.databaseIndex());
  }
}
