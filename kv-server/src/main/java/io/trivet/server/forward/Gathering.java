package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCountUtil;
import io.trivet.raft.NodeId;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyPartition;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.resp.Request;
import io.trivet.server.route.Route;
import io.trivet.server.thread.BufferShortage;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One command of which several shards or nodes execute a part, each by itself: if one fails, the
/// others may have done theirs.
///
/// Threads: the client's event loop.
final class Gathering {
  private final Asker asker;
  private final EncodedMerge merge;

  /// Where the parts are executed, for errors; empty if each has its own keys.
  private final List<Supplier<String>> places;

  private final int[] order;
  private final @Nullable WholeReply[] replies;
  private int awaited;
  private @Nullable SpecialMerge special;

  private Gathering(
      Asker asker, EncodedMerge merge, List<Supplier<String>> places, int[] order, int parts) {
    this.asker = asker;
    this.merge = merge;
    this.places = places;
    this.order = order;
    this.replies = new WholeReply[parts];
    this.awaited = parts;
  }

  /// Follows a route of the kind KEYS or ALL, or asks for COPIES once.
  ///
  /// @param seed for RANDOMKEY
  static void scatter(
      Asker asker, Route.Scatter route, CommandSpec spec, Request request, long seed) {
    if (route.kind() == Route.Scatter.Kind.KEYS) {
      byKeys(asker, spec, request, route.facts());
    } else if (spec.routing().response() == ResponsePolicy.CURSOR) {
      new KeyWalk(asker, route.facts(), route.shards()).step(request);
    } else if (spec.routing().response() == ResponsePolicy.RANDOM_KEY) {
      new KeyWalk(asker, route.facts(), route.shards())
          .random(request.copy(), new SplittableRandom(seed));
    } else {
      of(asker, spec, request, route.shards());
    }
  }

  /// Has shards execute a request.
  static void of(Asker asker, CommandSpec spec, Request request, List<ShardFacts> shards) {
    List<Supplier<String>> places = shards.stream().map(Gathering::place).toList();
    Gathering gathering =
        new Gathering(asker, new EncodedMerge(spec), places, new int[0], shards.size());
    gathering.special = SlotRanking.of(spec, request);
    for (int i = 0; i < shards.size(); i++) {
      gathering.ask(i, shards.get(i), spec, request);
    }
  }

  /// Joins the replies of nodes, which the caller gives to each [#part]: this node's first.
  ///
  /// @param special null if the command's declaration says how
  static Gathering ofNodes(
      Asker asker,
      CommandSpec spec,
      @Nullable SpecialMerge special,
      NodeId self,
      List<NodeId> others) {
    List<Supplier<String>> places =
        Stream.concat(Stream.of(self), others.stream()).map(Gathering::place).toList();
    Gathering gathering =
        new Gathering(asker, new EncodedMerge(spec), places, new int[0], places.size());
    gathering.special = special;
    return gathering;
  }

  /// Takes the reply of a part that writes nothing, and owns it.
  Consumer<WholeReply> part(int part) {
    return reply -> answered(part, reply, false);
  }

  /// Has each shard execute a request for its own keys.
  private static void byKeys(Asker asker, CommandSpec spec, Request request, ClusterFacts facts) {
    KeyPartition parts = partition(spec, request, facts);
    int count = parts.shards().size();
    Gathering gathering =
        new Gathering(asker, new EncodedMerge(spec), List.of(), parts.order(), count);
    for (int i = 0; i < count; i++) {
      ShardFacts shard = Objects.requireNonNull(facts.shard(parts.shards().get(i)));
      gathering.ask(i, shard, spec, parts.requests().get(i));
    }
  }

  /// Divides a request by the shards of its keys. The facts must cover all slots.
  static KeyPartition partition(CommandSpec spec, Request request, ClusterFacts facts) {
    return KeyPartition.of(
        spec,
        request,
        key -> Objects.requireNonNull(facts.ofSlot(facts.rules().slotOf(key))).number());
  }

  private void ask(int part, ShardFacts shard, CommandSpec spec, Request request) {
    boolean isWrite = spec.has(CommandFlag.WRITE);
    asker.ask(shard, request, isWrite, reply -> answered(part, reply, isWrite));
  }

  private void answered(int part, WholeReply reply, boolean isWrite) {
    replies[part] = reply;
    awaited--;
    if (awaited > 0) {
      return;
    }
    List<WholeReply> all = Arrays.asList(replies);
    long bytes = all.stream().mapToLong(each -> each.bytes().readableBytes()).sum();
    ByteBuf out = null;
    try {
      if (bytes <= Integer.MAX_VALUE) {
        out = reply.bytes().alloc().directBuffer((int) bytes);
        join(merge.chosen(all), out);
      }
    } catch (OutOfMemoryError e) {
      BufferShortage.require(e);
      ReferenceCountUtil.release(out);
      out = null;
    }
    all.forEach(WholeReply::release);
    asker.answer(out == null ? Question.withoutMemory(isWrite) : out);
  }

  private void join(List<WholeReply> all, ByteBuf out) {
    WholeReply error = all.stream().filter(WholeReply::isError).findFirst().orElse(null);
    if (error != null && (special == null || !special.takesErrors())) {
      String whose = whose(error, all);
      write(error.text() + whose, out);
    } else if (special != null) {
      special.write(all, out);
    } else if (merge.isPossible(all)) {
      merge.write(all, order, out);
    } else {
      write("-" + ErrorText.SHARDS_DIFFER.with(places()), out);
    }
  }

  /// What says of which shard an error is, if others have done what was asked.
  private String whose(WholeReply error, List<WholeReply> all) {
    boolean isOfAll = all.stream().allMatch(WholeReply::isError);
    return places.isEmpty() || isOfAll ? "" : " (" + places.get(all.indexOf(error)).get() + ")";
  }

  private String places() {
    return places.stream().map(Supplier::get).collect(Collectors.joining("; "));
  }

  private static Supplier<String> place(ShardFacts shard) {
    return () -> "shard %d, %s".formatted(shard.number(), shard.address());
  }

  private static Supplier<String> place(NodeId node) {
    return () -> "node " + node;
  }

  private static void write(String line, ByteBuf out) {
    out.writeCharSequence(line + "\r\n", StandardCharsets.ISO_8859_1);
  }
}
