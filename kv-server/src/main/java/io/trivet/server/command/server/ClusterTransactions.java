package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.oneOf;

import io.trivet.server.command.Answer;
import io.trivet.server.command.BytesArg;
import io.trivet.server.command.Call;
import io.trivet.server.command.RequiredChoice;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.PreparedTransaction;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.SessionAccess;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// CLUSTER TRANSACTIONS and RESOLVE-TRANSACTION, which Redis does not have: with them `kv cluster
/// transactions` lists and resolves the prepare records of a primary (ADR 0097).
final class ClusterTransactions {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterTransactions.class);

  private static final int MOST_KEYS = 10;
  private static final long DURABLE_WITHIN_MS = 10_000;

  enum Resolution {
    COMMIT,
    ABORT
  }

  static final BytesArg ID = bytes("id");
  static final RequiredChoice<Resolution> RESOLUTION =
      oneOf("resolution", Resolution.class).required();

  private ClusterTransactions() {}

  static @Nullable Reply list(Call call, SessionAccess session, Answer answer) {
    primary(session)
        .execute(shard ->
            answer.give(
                Reply.array(shard.prepared().stream().map(ClusterTransactions::of).toList())));
    return null;
  }

  static @Nullable Reply resolve(Call call, SessionAccess session, Answer answer) {
    String id = call.get(ID).toString();
    boolean commits = call.get(RESOLUTION) == Resolution.COMMIT;
    RunningShard primary = primary(session);
    answer.giveAfter(DURABLE_WITHIN_MS, () -> Reply.error(ErrorText.RESOLUTION_IN_DOUBT));
    primary.execute(shard -> {
      PreparedTransaction found =
          shard.prepared().stream()
              .filter(each -> each.attempt().toString().equals(id))
              .findAny()
              .orElse(null);
      if (found == null) {
        answer.give(Reply.error(ErrorText.TRANSACTION_UNKNOWN));
      } else if (!found.isOverdue()) {
        answer.give(Reply.error(ErrorText.TRANSACTION_NOT_OVERDUE));
      } else {
        LOG.warn(
            "an operator resolves a prepared transaction; it may be applied on only some of its"
                + " shards shard={} transaction={} commit={}",
            found.shard(),
            id,
            commits);
        shard.resolve(found.attempt(), commits, () -> answer.give(Reply.OK));
      }
    });
    return null;
  }

  /// On a node port, a command does not say which shard it means.
  private static RunningShard primary(SessionAccess session) {
    ClusterAccess cluster = Cluster.cluster(session.server());
    RunningShard primary =
        session.spansNode() ? null : cluster.runningShards().find(cluster.shard());
    if (primary == null) {
      throw new CommandError(ErrorText.TRANSACTIONS_NEED_PRIMARY);
    }
    return primary;
  }

  private static Reply of(PreparedTransaction prepared) {
    List<Claim.Key> keys =
        prepared.claims().stream()
            .filter(Claim.Key.class::isInstance)
            .map(Claim.Key.class::cast)
            .toList();
    return Reply.map(
        List.of(
            Reply.bulk("id"),
            Reply.bulk(prepared.attempt().toString()),
            Reply.bulk("coordinator"),
            Reply.integer(prepared.attempt().home()),
            Reply.bulk("age_ms"),
            Reply.integer(prepared.ageMs()),
            Reply.bulk("overdue"),
            Reply.oneIf(prepared.isOverdue()),
            Reply.bulk("whole_shard"),
            Reply.oneIf(keys.size() < prepared.claims().size()),
            Reply.bulk("key_count"),
            Reply.integer(keys.size()),
            Reply.bulk("keys"),
            Reply.array(
                keys.stream().limit(MOST_KEYS).map(key -> Reply.bulk(key.key())).toList())));
  }
}
