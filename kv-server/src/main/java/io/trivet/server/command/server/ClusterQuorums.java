package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;

import io.trivet.raft.NodeId;
import io.trivet.raft.QuorumRecovery;
import io.trivet.server.command.Answer;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ServerAccess;
import io.trivet.server.view.SessionAccess;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// CLUSTER QUORUMS and REBUILD-QUORUM, which Redis does not have: with them `kv cluster recover`
/// and `kv group recover` find and repair a lost quorum. Both wait, so they run in the background.
final class ClusterQuorums {
  static final BytesArg GROUP = bytes("group");

  private ClusterQuorums() {}

  static @Nullable Reply list(Call call, SessionAccess session, Answer answer) {
    QuorumRecovery quorums = quorums(session.server());
    Runnable survey =
        () -> answer.give(Reply.array(quorums.survey().stream().map(ClusterQuorums::of).toList()));
    session.server().background().execute(survey);
    return null;
  }

  static @Nullable Reply rebuild(Call call, SessionAccess session, Answer answer) {
    QuorumRecovery quorums = quorums(session.server());
    String groupId = new String(call.get(GROUP).array(), StandardCharsets.UTF_8);
    session.server().background().execute(() -> answer.give(outcome(quorums.rebuild(groupId))));
    return null;
  }

  private static QuorumRecovery quorums(ServerAccess server) {
    boolean isStandaloneGroup = server.cluster() == null && server.group().facts() != null;
    return isStandaloneGroup ? server.group().quorums() : Cluster.cluster(server).maps().quorums();
  }

  private static Reply of(QuorumRecovery.Status status) {
    QuorumRecovery.Shard shard = status.shard();
    return Reply.map(
        List.of(
            Reply.bulk("group"),
            Reply.bulk(status.groupId()),
            Reply.bulk("majority"),
            Reply.oneIf(status.hasMajority()),
            Reply.bulk("rejoining"),
            Reply.integer(status.rejoining()),
            Reply.bulk("version"),
            Reply.integer(status.version()),
            Reply.bulk("in_sync"),
            names(status.inSync()),
            Reply.bulk("voters"),
            Reply.integer(status.voters()),
            Reply.bulk("shard"),
            Reply.integer(shard == null ? 0 : shard.number()),
            Reply.bulk("copies"),
            names(shard == null ? List.of() : shard.copies()),
            Reply.bulk("unfinished_split"),
            Reply.oneIf(shard != null && shard.isUnfinishedSplit())));
  }

  private static Reply names(List<NodeId> nodes) {
    return Reply.bulk(nodes.stream().map(NodeId::text).collect(Collectors.joining(",")));
  }

  private static Reply outcome(@Nullable String refusal) {
    return refusal == null ? Reply.OK : Reply.error(ErrorText.QUORUM_NOT_REBUILT, refusal);
  }
}
