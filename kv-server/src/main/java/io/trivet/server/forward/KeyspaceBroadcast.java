package io.trivet.server.forward;

import io.netty.buffer.ByteBuf;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.ResponsePolicy;
import io.trivet.server.command.ScanHandler;
import io.trivet.server.resp.Request;
import io.trivet.server.route.Route;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.ShardFacts;
import java.util.function.Consumer;

/// Repeats a KEYS, DBSIZE or non-atomic flush if the placement rules have changed between the
/// answers of its shards, which would miss a moved key or count it twice. Each repetition needs
/// another change.
///
/// Threads: the client's event loop.
record KeyspaceBroadcast(
    Asker asker, LaneLoop lanes, long rulesId, CommandSpec spec, Request request) implements Asker {
  /// An asker for a request to all shards. SCAN needs none, because its cursor names the rules.
  static Asker wrap(
      Asker asker, LaneLoop lanes, Route.Scatter route, CommandSpec spec, Request request) {
    boolean readsAllKeys =
        spec.handler() instanceof ScanHandler && spec.routing().response() != ResponsePolicy.CURSOR;
    return (readsAllKeys || isFlush(spec))
        ? new KeyspaceBroadcast(asker, lanes, route.facts().rules().id(), spec, request.copy())
        : asker;
  }

  /// Whether a request to all shards deletes their keys.
  static boolean isFlush(CommandSpec spec) {
    return spec.has(CommandFlag.WRITE) && spec.group() != CommandGroup.SCRIPTING;
  }

  @Override
  public void ask(ShardFacts shard, Request part, boolean isWrite, Consumer<WholeReply> answered) {
    asker.ask(shard, part, isWrite, answered);
  }

  @Override
  public void answer(ByteBuf reply) {
    ClusterFacts facts = lanes.cluster().facts();
    if (facts.rules().id() <= rulesId || !facts.coversAllSlots()) {
      asker.answer(reply);
      return;
    }
    reply.release();
    Route.Scatter again = new Route.Scatter(Route.Scatter.Kind.ALL, facts, facts.shards());
    Gathering.scatter(
        wrap(asker, lanes, again, spec, request), again, spec, request, lanes.nowNs());
  }
}
