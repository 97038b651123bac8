package io.trivet.server.command.server;

import static io.trivet.server.command.Arguments.bytes;
import static io.trivet.server.command.Arguments.oneOf;
import static io.trivet.server.command.Arguments.repeated;

import io.trivet.raft.PeerVersions;
import io.trivet.server.command.Answer;
import io.trivet.server.command.Call;
import io.trivet.server.command.Repeated;
import io.trivet.server.command.RequiredChoice;
import io.trivet.server.crossshard.host.RunningShard;
import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.server.reply.Reply;
import io.trivet.server.view.ClusterAccess;
import io.trivet.server.view.ClusterFacts;
import io.trivet.server.view.SessionAccess;
import io.trivet.server.view.ShardFacts;
import io.trivet.storage.key.PlacementRules;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// CLUSTER COLOCATE, which Redis does not have: lists, adds and removes placement rules (ADR 0131).
final class ClusterColocate {
  /// For all shards to serve under a committed change.
  private static final long ANNOUNCED_WITHIN_NS = TimeUnit.SECONDS.toNanos(30);

  enum Action {
    LIST,
    ADD,
    REMOVE
  }

  static final RequiredChoice<Action> ACTION = oneOf("action", Action.class).required();
  static final Repeated PATTERNS = repeated("pattern", bytes("pattern")).optional();

  private ClusterColocate() {}

  /// Replies with the patterns that are in force afterwards. A repeated change changes nothing.
  static @Nullable Reply execute(Call call, SessionAccess session, Answer answer) {
    ClusterAccess cluster = Cluster.cluster(session.server());
    ClusterFacts facts = cluster.facts();
    if (call.all(PATTERNS).isEmpty() != (call.get(ACTION) == Action.LIST)) {
      throw new CommandError(ErrorText.SYNTAX_ERROR);
    }
    PlacementRules target = target(call, facts);
    if (target.patterns().equals(facts.rules().patterns())) {
      return patternsOf(facts);
    }
    if (!facts.allowsPlacementRules()) {
      throw new CommandError(
          ErrorText.NEEDS_PEER_VERSION, "CLUSTER COLOCATE", PeerVersions.WITH_LARGE_REQUESTS);
    }
    List<RunningShard> primaries = cluster.runningShards().all();
    if (primaries.isEmpty() || !session.isOnOwnPort()) { // the change closes a shard port's clients
      throw new CommandError(ErrorText.RULES_NO_PRIMARY);
    }
    RunningShard home = primaries.getFirst();
    Announcement announcement =
        new Announcement(cluster, session.server().clock(), home.loop(), facts, target, answer);
    home.ruleChanger().change(facts.rules(), target, announcement::ended);
    return null;
  }

  private static PlacementRules target(Call call, ClusterFacts facts) {
    Set<String> patterns = new TreeSet<>(facts.rules().patterns());
    try {
      for (Bytes given : call.all(PATTERNS)) {
        int length = Math.min(given.length(), PlacementRules.MAX_PATTERN_BYTES + 1);
        String pattern = PlacementRules.normalize(given.slice(0, length).toString());
        var _ = call.get(ACTION) == Action.ADD ? patterns.add(pattern) : patterns.remove(pattern);
      }
      return facts.newestRules().next(patterns);
    } catch (IllegalArgumentException e) {
      throw new CommandError(ErrorText.RULES_INVALID, String.valueOf(e.getMessage()));
    }
  }

  private static Reply patternsOf(ClusterFacts facts) {
    return Reply.bulks(facts.rules().patterns().stream().map(Bytes::utf8).toList());
  }

  /// Answers once all shards serve under the new rules. The change ends its coordinator's epoch, so
  /// the coordinator itself may not know the outcome.
  private record Announcement(
      ClusterAccess cluster,
      Clock clock,
      ScheduledExecutorService loop,
      ClusterFacts before,
      PlacementRules target,
      Answer answer) {
    void ended(Reply outcome) {
      if (outcome instanceof Reply.Failure(String error) && !error.startsWith("INDOUBT")) {
        answer.give(outcome);
      } else {
        await(clock.monotonicNs() + ANNOUNCED_WITHIN_NS);
      }
    }

    private void await(long deadlineNs) {
      ClusterFacts facts = cluster.facts();
      long leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - clock.monotonicNs());
      boolean isAnnounced = facts.rules().equals(target);
      boolean isServed = facts.shards().stream().allMatch(this::hasResumed);
      if (leftMs > 0 && facts.rules().id() <= target.id() && !(isAnnounced && isServed)) {
        cluster.await(facts, leftMs, loop, () -> await(deadlineNs));
      } else {
        ErrorText error = isAnnounced ? ErrorText.RULES_NOT_SERVED : ErrorText.RULES_IN_DOUBT;
        answer.give(isAnnounced && isServed ? patternsOf(facts) : Reply.error(error));
      }
    }

    /// A shard counts as served while it still applies the change, so its epoch must be new too.
    private boolean hasResumed(ShardFacts shard) {
      ShardFacts former = before.shard(shard.number());
      return shard.isServed() && (former == null || shard.epoch() > former.epoch());
    }
  }
}
