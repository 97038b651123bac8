package io.trivet.server.crossshard.strategy;

import io.trivet.server.command.Call;
import io.trivet.server.command.ChunkLimits;
import io.trivet.server.command.ChunkedCommand;
import io.trivet.server.command.ChunkedCommand.Combination;
import io.trivet.server.command.ChunkedCommand.Computation;
import io.trivet.server.command.ChunkedCommand.Store;
import io.trivet.server.command.ChunkedCommand.Transfer;
import io.trivet.server.command.ChunkedHandler;
import io.trivet.server.command.Composition;
import io.trivet.server.command.LongWords;
import io.trivet.server.command.ShardStrategy;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.step.ChunkOperation;
import io.trivet.server.crossshard.step.Operation;
import io.trivet.server.crossshard.step.SourceInfo;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ChunkCell;
import io.trivet.storage.value.ValueChunk;
import io.trivet.storage.value.ValueType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Plans a command whose values travel in chunks, one per round (ADR 0115).
///
/// 1. Every shard describes its sources.
/// 2. Home reads the sources one by one, and writes each chunk to the *builder*: the shard of the
///    target, or home for a reply. A source far larger than the result can be is not read, but
///    asked for the members of the small one.
/// 3. The builder merges them, unless it only copies one.
/// 4. The changed keys enter the drafts.
final class Chunking {
  /// Looking a member up takes about as long as reading so many.
  private static final int PROBE_COST = 16;

  /// Each member of a probe may need a page of its own in memory.
  private static final int PROBE_MEMBERS = 256;

  private final Planner planner;
  private final Call call;
  private final ChunkedCommand command;
  private final Operation.Run run;
  private final int chunkBytes;
  private final int mergesPerRound;
  private final int builder;
  private final List<SourceInfo> sources = new ArrayList<>();

  /// Indexes of sources, in the order in which they are written.
  private final Queue<Integer> unread = new ArrayDeque<>();

  /// The source that has all members of the result; null if any may add some.
  private @Nullable Integer superset;

  private Chunking(Planner planner, Call call, ChunkedCommand command, ChunkLimits limits) {
    this.planner = planner;
    this.call = call;
    this.command = command;
    this.run = new Operation.Run(call.databaseIndex(), call.spec().name(), call.request());
    this.chunkBytes = limits.chunkBytes();
    this.mergesPerRound =
        command.output() instanceof ChunkedCommand.Members ? 1 : limits.mergesPerRound();
    this.builder =
        command.output() instanceof Store store
            ? planner.ranges().shardOf(store.target().key())
            : planner.home().number();
  }

  /// Null if the call cannot run in chunks, or has no need to.
  ///
  /// @param movedBytes what would otherwise be sent between shards or put into a draft
  static @Nullable Plan plan(Planner planner, Call call, long movedBytes) {
    ChunkLimits limits = planner.home().chunkLimits().get();
    ChunkedCommand command = limits == null ? null : ChunkedHandler.describe(call);
    if (limits == null || command == null || movedBytes <= limits.sentWholeBytes()) {
      return null;
    }
    if (hasPatterns(call) && planner.readsPatternKeys()) {
      return null; // home computes the result, and then calls storeList
    }
    if (command.output() instanceof Store(DatabaseKey target, _)) {
      if (target.database() < 0 || target.database() >= planner.home().databases()) {
        return new Plan.Done(Reply.error(ErrorText.DB_INDEX));
      }
    } else if (planner.isInOneShard(call)) {
      return null;
    }
    return new Chunking(planner, call, command, limits).describe();
  }

  private static boolean hasPatterns(Call call) {
    return call.spec().strategy() instanceof ShardStrategy.BorrowByPatterns strategy
        && strategy.hasPatterns().test(call);
  }

  /// Stores the result of a SORT that home has computed; null if the call cannot run in chunks.
  static @Nullable Plan storeList(Planner planner, Call call, List<Bytes> elements) {
    ChunkLimits limits = planner.home().chunkLimits().get();
    if (limits == null || !(ChunkedHandler.describe(call) instanceof Computation command)) {
      return null;
    }
    elements.forEach(element -> LongWords.requireElement(element.length()));
    // With its patterns the step would need the whole shard, from which a cache could not evict.
    Bytes target = command.output().target().key();
    Call store =
        Planner.parse(Composition.command("sort", target, Bytes.utf8("STORE"), target), call);
    Chunking chunking = new Chunking(planner, store, command, limits);
    List<Claim> claims = List.of(new Claim.Key(call.databaseIndex(), target, true));
    ChunkOperation begin = new ChunkOperation.Begin(chunking.run, chunking.chunkBytes);
    return new Plan.Round(
        List.of(new Plan.Part(chunking.builder, claims, step -> step.chunked(begin))),
        false,
        _ -> chunking.writeList(elements, 0));
  }

  private Plan writeList(List<Bytes> elements, int from) {
    if (from == elements.size()) {
      return finish(Reply.integer(from), KeyspaceTxn.NEVER);
    }
    List<ChunkCell> cells = new ArrayList<>();
    for (long bytes = 0; bytes < chunkBytes && from + cells.size() < elements.size(); ) {
      cells.add(ChunkCell.ofListElement(elements.get(from + cells.size())));
      bytes += cells.getLast().storedBytes();
    }
    Bytes chunk = new ValueChunk(ValueType.LIST, 0, 0, from, cells).encode();
    return chunkRound(
        List.of(part(builder, new ChunkOperation.Write(0, chunk))),
        _ -> writeList(elements, from + cells.size()));
  }

  private Plan describe() {
    Map<Integer, List<Claim>> claims = new TreeMap<>();
    for (UsedKey key : planner.keys(call)) {
      claims.computeIfAbsent(planner.shardOf(key), _ -> new ArrayList<>()).add(key.claim());
    }
    if (hasPatterns(call)) {
      claims.values().forEach(own -> own.add(new Claim.Shard(false)));
    }
    List<Plan.Part> parts = new ArrayList<>();
    claims.forEach((shard, own) ->
        parts.add(
            new Plan.Part(shard, own, step -> step.chunked(new ChunkOperation.Describe(run)))));
    if (command instanceof Transfer transfer) {
      DatabaseKey target = transfer.output().target();
      parts.add(planner.inspect(new UsedKey(target.database(), target.key(), true, false)));
    }
    return new Plan.Round(
        parts,
        false,
        results -> {
          collectSources(List.copyOf(claims.keySet()), results);
          return switch (command) {
            case Transfer transfer ->
                beginCopy(transfer.replaces() || !results.getLast().keyInfo().exists());
            case Computation _ -> beginCopy(true);
            case Combination combination -> begin(combination);
          };
        });
  }

  private void collectSources(List<Integer> shards, List<Plan.Result> results) {
    int[] taken = new int[shards.size()];
    for (int i = 0; i < command.sources().size(); i++) {
      int part = shards.indexOf(shardOf(i));
      sources.add(
          SourceInfo.decode(Merging.elements(results.get(part).reply()).get(taken[part]++)));
    }
  }

  private Plan beginCopy(boolean mayStore) {
    if (sources.getFirst().bytes() <= chunkBytes) {
      return planner.planWhole(call);
    }
    if (!mayStore) {
      return new Plan.Done(Reply.integer(0));
    }
    unread.add(0);
    return nextSource(new ChunkOperation.Begin(run, chunkBytes));
  }

  private Plan begin(Combination combination) {
    if (sources.stream()
        .map(SourceInfo::type)
        .anyMatch(type -> type != null && !combination.accepts(type))) {
      return new Plan.Done(Reply.error(ErrorText.WRONG_TYPE));
    }
    IntStream.range(0, sources.size())
        .boxed()
        .sorted(Comparator.comparingLong(i -> sources.get(i).count()))
        .forEach(unread::add);
    if (combination.join() != ChunkedCommand.Join.UNION) {
      superset = combination.join() == ChunkedCommand.Join.INTERSECTION ? unread.element() : 0;
    }
    unread.removeIf(source -> sources.get(scannedFor(source)).count() == 0);
    return nextSource(new ChunkOperation.Begin(run, chunkBytes));
  }

  /// The source whose members are read to learn what the result needs of this one.
  private int scannedFor(int source) {
    return superset != null
            && PROBE_COST * sources.get(superset).count() < sources.get(source).count()
        ? superset
        : source;
  }

  /// @param pending for the builder; it shares its round with the next read
  private Plan nextSource(ChunkOperation pending) {
    Integer source = unread.poll();
    if (source != null) {
      return read(source, sources.get(scannedFor(source)).from(), pending);
    }
    return chunkRound(
        List.of(part(builder, pending)),
        _ ->
            switch (command) {
              case Transfer transfer -> finish(transfer.reply(), sources.getFirst().expiresAtMs());
              case Computation _ -> finish(Reply.integer(computedSize()), KeyspaceTxn.NEVER);
              case Combination _ ->
                  merge(
                      command.output() instanceof ChunkedCommand.Members members
                          ? members.newReply().get()
                          : null,
                      false);
            });
  }

  private Plan read(int source, long from, ChunkOperation pending) {
    int scanned = scannedFor(source);
    long end = sources.get(scanned).to();
    if (from == end) {
      return nextSource(pending);
    }
    long to = scanned == source ? end : Math.min(end, from + PROBE_MEMBERS);
    ChunkOperation read =
        new ChunkOperation.Read(
            run.database(), command.sources().get(scanned), from, to, chunkBytes);
    return chunkRound(
        List.of(part(builder, pending), part(shardOf(scanned), read)),
        result ->
            scanned == source
                ? read(source, number(result), new ChunkOperation.Write(source, result.exported()))
                : probe(source, result.exported(), number(result)));
  }

  private Plan probe(int source, Bytes members, long next) {
    ChunkOperation probe =
        new ChunkOperation.Probe(run.database(), command.sources().get(source), members);
    return chunkRound(
        List.of(part(shardOf(source), probe)),
        found -> read(source, next, new ChunkOperation.Write(source, found.exported())));
  }

  /// @param hasMembers whether the last round has brought some. They stay in the reply, so such
  ///   rounds count as ordinary ones
  private Plan merge(ChunkedCommand.@Nullable MemberReply members, boolean hasMembers) {
    return new Plan.Round(
        Collections.nCopies(mergesPerRound, part(builder, new ChunkOperation.Merge())),
        false,
        !hasMembers,
        results -> {
          Plan.Result result = results.getLast();
          if (members != null && !result.exported().isEmpty()) {
            ValueChunk chunk = ValueChunk.decode(result.exported());
            chunk
                .cells()
                .forEach(cell ->
                    members.visit(
                        cell.name().array(), 0, cell.name().length(), chunk.scoreOf(cell)));
          }
          if (number(result) < 0) {
            return merge(members, !result.exported().isEmpty());
          }
          return command.output() instanceof Store
              ? finish(result.reply(), KeyspaceTxn.NEVER)
              : new Plan.Done(members == null ? result.reply() : members.reply());
        });
  }

  private Plan finish(Reply reply, long expiresAtMs) {
    boolean removesSource = command instanceof Transfer transfer && transfer.removal() != null;
    List<Plan.Part> parts =
        IntStream.of(builder, removesSource ? shardOf(0) : builder)
            .distinct()
            .mapToObj(shard -> part(shard, new ChunkOperation.Finish(run, expiresAtMs)))
            .toList();
    return new Plan.Round(parts, true, _ -> new Plan.Done(reply));
  }

  /// A sorted set has two cells for each member.
  private long computedSize() {
    SourceInfo result = sources.getFirst();
    return result.type() == ValueType.ZSET ? result.count() / 2 : result.count();
  }

  private int shardOf(int source) {
    return planner.ranges().shardOf(command.sources().get(source));
  }

  /// @param next gets the result of the last part
  private static Plan chunkRound(List<Plan.Part> parts, Function<Plan.Result, Plan> next) {
    return new Plan.Round(parts, false, true, results -> next.apply(results.getLast()));
  }

  private static Plan.Part part(int shard, ChunkOperation operation) {
    return new Plan.Part(shard, List.of(), step -> step.chunked(operation));
  }

  private static long number(Plan.Result result) {
    return ((Reply.Int64) result.reply()).value();
  }
}
