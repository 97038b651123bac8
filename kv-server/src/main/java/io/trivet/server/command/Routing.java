package io.trivet.server.command;

import io.trivet.raft.PeerVersions;
import io.trivet.server.resp.Request;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// How a cluster routes a command (ADR 0110). [RoutingHints] checks it against the hints that
/// COMMAND publishes for proxies.
///
/// A command that declares nothing goes to the shard of its keys, or runs on the client's node if
/// it has none.
///
/// @param strategy in a transaction across shards; null if the command uses one key at most
/// @param forAllShards the requests of a local command that go to all shards instead
/// @param condition an option that concerns all keys together, so that it prevents a split
/// @param splitPeerVersion from which all primaries know the command, so that it may be split
/// @param pattern the argument that limits the keys which a command on all shards reads
public record Routing(
    RequestPolicy request,
    ResponsePolicy response,
    @Nullable ShardStrategy strategy,
    @Nullable Predicate<Request> forAllShards,
    @Nullable Argument condition,
    int splitPeerVersion,
    @Nullable Argument pattern) {

  /// For a command that has only one reply.
  public static Routing of(RequestPolicy request) {
    return of(request, ResponsePolicy.SAME);
  }

  /// For a command whose replies are merged.
  public static Routing of(RequestPolicy request, ResponsePolicy response) {
    return new Routing(request, response, null, null, null, PeerVersions.FIRST, null);
  }

  /// For a local command of which some requests go to all shards, unless they are queued.
  public static Routing allShardsIf(Predicate<Request> requests, ResponsePolicy response) {
    return new Routing(
        RequestPolicy.LOCAL, response, null, requests, null, PeerVersions.FIRST, null);
  }

  /// The routing of a command that declares none.
  static Routing derived(CommandHandler handler, boolean hasKeys) {
    return of(
        switch (handler) {
          case FlowHandler.EXEC -> RequestPolicy.EXEC;
          case FlowHandler.WATCH -> RequestPolicy.WATCH;
          case BlockingHandler _, RemoteCallHandler _ -> RequestPolicy.BLOCKING;
          case ScriptHandler _ -> RequestPolicy.KEYS;
          default -> hasKeys ? RequestPolicy.KEYS : RequestPolicy.LOCAL;
        });
  }

  /// The same routing with a [#condition] and a [#splitPeerVersion].
  public Routing splitUnless(Argument option, int peerVersion) {
    return new Routing(request, response, strategy, forAllShards, option, peerVersion, pattern);
  }

  /// The same routing with a [#pattern].
  public Routing matching(Argument keys) {
    return new Routing(
        request, response, strategy, forAllShards, condition, splitPeerVersion, keys);
  }

  Routing with(@Nullable ShardStrategy method) {
    return new Routing(
        request, response, method, forAllShards, condition, splitPeerVersion, pattern);
  }

  /// The policy of one request outside a transaction.
  public RequestPolicy policyOf(Request arguments) {
    return forAllShards != null && forAllShards.test(arguments)
        ? RequestPolicy.ALL_SHARDS
        : request;
  }
}
