package io.trivet.server.command.pubsub;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.pattern;
import static io.trivet.server.command.Arguments.repeated;

import io.trivet.raft.NodeId;
import io.trivet.server.bytes.GlobPattern;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Help;
import io.trivet.server.command.Patterns;
import io.trivet.server.command.Repeated;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.pubsub.RemoteSubscriptions;
import io.trivet.server.pubsub.Subscriber;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// PUBSUB: which channels somebody listens to.
///
/// On the port of a shard's member only the clients of that member count: clients of a cluster add
/// up what all members answer, and a node has several. On the node port the subscribers of all
/// reachable nodes count.
final class PubSub {
  private static final BytesArg PATTERN = pattern("pattern").optional();
  private static final BytesArg SHARD_PATTERN = pattern("pattern").optional();
  private static final Repeated CHANNELS = repeated("channel", bytes("channel")).optional();
  private static final Repeated SHARD_CHANNELS =
      repeated("shardchannel", bytes("shardchannel")).optional();

  private static final CommandSpec CHANNEL_NAMES =
      subcommand("CHANNELS", "2.8.0")
          .summary("Lists the channels that somebody listens to.")
          .complexity("O(N) where N is the number of channels")
          .arguments(PATTERN)
          .surplusError(ErrorText.UNKNOWN_SUBCOMMAND_OR_ARITY)
          .handler((Call call, SessionAccess session) ->
              names(call, PATTERN, ChannelKind.CHANNEL, session));

  private static final CommandSpec NUMPAT =
      subcommand("NUMPAT", "2.8.0")
          .summary("Counts the patterns that somebody listens by.")
          .complexity("O(1)")
          .handler(PubSub::patterns);

  private static final CommandSpec NUMSUB =
      subcommand("NUMSUB", "2.8.0")
          .summary("Counts who listens to channels, patterns left aside.")
          .complexity("O(N) where N is the number of channels asked for")
          .arguments(CHANNELS)
          .handler((Call call, SessionAccess session) ->
              counts(call, CHANNELS, ChannelKind.CHANNEL, session));

  private static final CommandSpec SHARDCHANNELS =
      subcommand("SHARDCHANNELS", "7.0.0")
          .summary("Lists the channels of shards that somebody listens to.")
          .complexity("O(N) where N is the number of channels of shards")
          .arguments(SHARD_PATTERN)
          .surplusError(ErrorText.UNKNOWN_SUBCOMMAND_OR_ARITY)
          .handler((Call call, SessionAccess session) ->
              names(call, SHARD_PATTERN, ChannelKind.SHARD, session));

  private static final CommandSpec SHARDNUMSUB =
      subcommand("SHARDNUMSUB", "7.0.0")
          .summary("Counts who listens to channels of shards.")
          .complexity("O(N) where N is the number of channels asked for")
          .arguments(SHARD_CHANNELS)
          .handler((Call call, SessionAccess session) ->
              counts(call, SHARD_CHANNELS, ChannelKind.SHARD, session));

  static final CommandSpec SPEC =
      CommandSpec.named("PUBSUB")
          .since("2.8.0")
          .group(CommandGroup.PUBSUB)
          .summary("Commands about channels.")
          .complexity("Depends on the subcommand.")
          .subcommands(
              CHANNEL_NAMES,
              RelayedEvent.SPEC,
              Help.of("PUBSUB", "6.2.0", CommandGroup.PUBSUB),
              NUMPAT,
              NUMSUB,
              SHARDCHANNELS,
              SHARDNUMSUB,
              RelayedSubscribers.SPEC)
          .container();

  private PubSub() {}

  private static CommandSpec.Builder subcommand(String name, String since) {
    return CommandSpec.named("PUBSUB|" + name)
        .since(since)
        .group(CommandGroup.PUBSUB)
        .flags(CommandFlag.PUBSUB, CommandFlag.LOADING, CommandFlag.STALE, CommandFlag.ANY_SESSION);
  }

  private static Reply names(Call call, BytesArg pattern, ChannelKind kind, SessionAccess session) {
    Collection<Bytes> names = names(kind, session);
    Bytes wanted = call.find(pattern);
    if (wanted == null) {
      return Reply.bulks(List.copyOf(names));
    }
    GlobPattern glob = Patterns.of(wanted);
    return Reply.bulks(names.stream().filter(glob::matches).toList());
  }

  private static Collection<Bytes> names(ChannelKind kind, SessionAccess session) {
    Collection<Bytes> all = session.server().channels().names(kind);
    if (session.isOnShardPort()) {
      return all.stream().filter(name -> count(kind, name, session) > 0).toList();
    }
    ClusterAccess cluster = session.server().cluster();
    if (cluster == null) {
      return all;
    }
    Set<Bytes> union = new LinkedHashSet<>(all);
    remote(session, cluster).addNames(kind, cluster.facts()::isHeard, union);
    return List.copyOf(union);
  }

  private static RemoteSubscriptions remote(SessionAccess session, ClusterAccess cluster) {
    RemoteSubscriptions remote = session.server().channels().remote();
    NodeId incomplete = remote.incomplete(cluster.facts()::isHeard);
    if (incomplete != null) {
      throw new CommandError(ErrorText.TOO_MANY_SUBSCRIPTIONS, incomplete);
    }
    return remote;
  }

  private static Reply patterns(Call call, SessionAccess session) {
    return Reply.integer(names(ChannelKind.PATTERN, session).size());
  }

  /// Replies with names and counts alternating, the same in both versions of the protocol.
  private static Reply counts(Call call, Repeated names, ChannelKind kind, SessionAccess session) {
    List<Reply> counts = new ArrayList<>();
    for (Bytes name : call.all(names)) {
      counts.add(Reply.bulk(name));
      counts.add(Reply.integer(count(kind, name, session)));
    }
    return Reply.array(counts);
  }

  private static long count(ChannelKind kind, Bytes name, SessionAccess session) {
    Collection<Subscriber> all = session.server().channels().subscribers(kind, name);
    if (session.isOnShardPort()) {
      return all.stream().filter(subscriber -> isOfSameMember(subscriber, session)).count();
    }
    ClusterAccess cluster = session.server().cluster();
    return cluster == null
        ? all.size()
        : all.size() + remote(session, cluster).subscribers(kind, name, cluster.facts()::isHeard);
  }

  private static boolean isOfSameMember(Subscriber subscriber, SessionAccess session) {
    return subscriber instanceof SessionAccess other && other.server().equals(session.server());
  }
}
