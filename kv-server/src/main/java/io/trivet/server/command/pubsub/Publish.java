package io.trivet.server.command.pubsub;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.channel;
import static io.trivet.server.command.Arguments.key;

import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyArg;
import io.trivet.server.command.KeyFlag;
import io.trivet.server.command.RequestPolicy;
import io.trivet.server.command.Routing;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.pubsub.Publication;
import io.trivet.server.pubsub.RemoteSubscriptions;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.value.Bytes;

/// PUBLISH and SPUBLISH: a message to all who listen.
final class Publish {
  private static final BytesArg CHANNEL = channel("channel");
  private static final KeyArg SHARD_CHANNEL = key("shardchannel", KeyFlag.NOT_KEY);
  private static final BytesArg MESSAGE = bytes("message");

  static final CommandSpec PUBLISH =
      declaration("PUBLISH", "2.0.0")
          .summary("Sends a message to a channel.")
          .complexity(
              "O(N+M) where N is the number of clients that listen to the channel and M the number"
                  + " of all patterns that clients listen by")
          .arguments(CHANNEL, MESSAGE)
          .handler(Publish::toChannel);

  static final CommandSpec SPUBLISH =
      declaration("SPUBLISH", "7.0.0")
          .summary("Sends a message to a channel of a shard.")
          .complexity("O(N) where N is the number of clients that listen to the channel")
          .arguments(SHARD_CHANNEL, MESSAGE)
          .handler(Publish::toShard);

  private Publish() {}

  private static CommandSpec.Builder declaration(String name, String since) {
    return CommandSpec.named(name)
        .since(since)
        .group(CommandGroup.PUBSUB)
        .routing(Routing.of(RequestPolicy.PUBLISH))
        .flags(
            CommandFlag.PUBSUB,
            CommandFlag.LOADING,
            CommandFlag.STALE,
            CommandFlag.FAST,
            CommandFlag.MAY_REPLICATE);
  }

  /// Replies with the number of messages sent.
  private static Reply toChannel(Call call, SessionAccess session) {
    Bytes channel = call.get(CHANNEL);
    Publication publication = session.server().channels().publish(channel, call.get(MESSAGE));
    return send(publication, ChannelKind.CHANNEL, channel, session);
  }

  private static Reply toShard(Call call, SessionAccess session) {
    Bytes channel = call.get(SHARD_CHANNEL);
    Publication publication =
        session.server().channels().publishToShard(channel, call.get(MESSAGE));
    return send(publication, ChannelKind.SHARD, channel, session);
  }

  /// A shard port counts only this node, as in Redis Cluster.
  private static Reply send(
      Publication publication, ChannelKind kind, Bytes channel, SessionAccess session) {
    session.publish(publication);
    ClusterAccess cluster = session.server().cluster();
    if (cluster == null || session.isOnShardPort() || session.isNodeRelay()) {
      return Reply.integer(publication.count());
    }
    RemoteSubscriptions remote = session.server().channels().remote();
    return Reply.integer(
        publication.count() + remote.receivers(kind, channel, cluster.facts()::isHeard));
  }
}
