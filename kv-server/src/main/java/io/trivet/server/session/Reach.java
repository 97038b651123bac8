package io.trivet.server.session;

import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.FlowHandler;
import io.trivet.server.command.RemoteCallHandler;
import io.trivet.server.command.ScriptHandler;

/// How far a command of a client reaches that knows nothing of shards. It follows from the
/// declaration, which tells proxies what to do as that of Redis does.
enum Reach {
  /// No data, or the session's own affair.
  HERE,
  /// The session's own affair, after which its commands may go over other lanes.
  LANES,
  /// This node, and then the others, which must see what the client has written.
  NODES,
  /// Those who listen, who may then look for what the client has written.
  LISTENERS,
  /// Keys of one shard.
  SHARD,
  /// Keys of one shard, for which it may wait.
  SHARD_IN_TIME,
  /// Keys of one shard, until EXEC.
  WATCHED,
  /// What was queued since MULTI.
  TRANSACTION,
  /// Keys of any shards: each gets its part, and the answers are put together.
  PARTS,
  /// All that the client has written, wherever it is.
  WRITTEN,
  /// All keys of the cluster.
  EVERYTHING;

  static Reach of(CommandSpec spec) {
    if (spec.handler() instanceof FlowHandler flow) {
      return switch (flow) {
        case EXEC -> TRANSACTION;
        case WATCH -> WATCHED;
      };
    }
    if (spec.name().equals("client|tracking") || spec.name().equals("reset")) {
      return LANES;
    }
    if (spec.has(CommandFlag.ALL_NODES)) {
      return NODES;
    }
    if (spec.has(CommandFlag.PUBSUB) && spec.has(CommandFlag.MAY_REPLICATE)) {
      return LISTENERS;
    }
    if (spec.has(CommandFlag.NAMES_SLOT)) {
      return SHARD;
    }
    boolean isForProxies =
        spec.hints().stream().anyMatch(hint -> hint.startsWith("request_policy"));
    if (spec.group() == CommandGroup.SCRIPTING && !spec.hasKeys()) {
      if (isForProxies && !spec.hints().contains("response_policy:special")) {
        return EVERYTHING;
      }
      return spec.handler() instanceof ScriptHandler ? SHARD : HERE; // all have the same libraries
    }
    if (!spec.hasKeys()) {
      if (spec.hints().contains("response_policy:agg_min")) {
        return WRITTEN;
      }
      boolean usesData = spec.has(CommandFlag.READONLY) || spec.has(CommandFlag.WRITE);
      return isForProxies && usesData ? EVERYTHING : HERE;
    }
    if (spec.has(CommandFlag.PUBSUB)) {
      return HERE;
    }
    if (isForProxies) {
      return PARTS;
    }
    return spec.handler() instanceof BlockingHandler || spec.handler() instanceof RemoteCallHandler
        ? SHARD_IN_TIME
        : SHARD;
  }
}
