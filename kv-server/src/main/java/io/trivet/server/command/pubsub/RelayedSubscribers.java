package io.trivet.server.command.pubsub;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.int64;
import static io.trivet.server.command.Arguments.repeated;

import io.trivet.raft.NodeId;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.Int64Arg;
import io.trivet.server.command.Repeated;
import io.trivet.server.pubsub.ChannelKind;
import io.trivet.server.pubsub.RemoteSubscriptions;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.SessionAccess;
import io.trivet.storage.value.Bytes;
import java.util.Arrays;

/// PUBSUB SUBSCRIBERS, by which a node tells another how many subscribers its channels and patterns
/// have now. A kind is `subscribe`, `psubscribe` or `ssubscribe`.
///
/// The counts hold until the connection ends. The reply is 1, or 0 if the sender is to start over
/// on a new connection. From peer version 3 on; between versions: never change, never reuse.
final class RelayedSubscribers {
  private static final BytesArg NODE = bytes("node");
  private static final BytesArg KIND = bytes("kind");
  private static final BytesArg NAME = bytes("name");
  private static final Int64Arg COUNT = int64("count");
  private static final Repeated COUNTS = repeated("data", KIND, NAME, COUNT);

  static final CommandSpec SPEC =
      CommandSpec.named("PUBSUB|SUBSCRIBERS")
          .since("1.0.0")
          .group(CommandGroup.PUBSUB)
          .summary("Announces a node's subscribers; only between the nodes of a cluster.")
          .complexity("O(N) where N is the number of names")
          .flags(CommandFlag.ADMIN, CommandFlag.NOSCRIPT, CommandFlag.LOADING, CommandFlag.STALE)
          .arguments(NODE, COUNTS)
          .handler(RelayedSubscribers::store);

  private RelayedSubscribers() {}

  private static Reply store(Call call, SessionAccess session) {
    if (!session.isNodeRelay()) {
      throw new CommandError(ErrorText.ONLY_BETWEEN_NODES);
    }
    NodeId node = new NodeId(call.get(NODE).toString());
    RemoteSubscriptions.Table table = session.subscriptions().announcedBy(node, session.id());
    for (Call item : call.each(COUNTS)) {
      table.put(kind(item.get(KIND)), item.get(NAME), item.get(COUNT));
    }
    return Reply.oneIf(!table.needsRefresh());
  }

  private static ChannelKind kind(Bytes word) {
    return Arrays.stream(ChannelKind.values())
        .filter(kind -> kind.began().equals(word.toString()))
        .findFirst()
        .orElseThrow(() -> new CommandError(ErrorText.SYNTAX_ERROR));
  }
}
