package io.trivet.raft.group;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.V;
import static io.trivet.raft.Shards.ALL;
import static io.trivet.raft.Shards.PAIR;
import static io.trivet.raft.Shards.admitting;
import static io.trivet.raft.Shards.after;
import static io.trivet.raft.Shards.copy;
import static io.trivet.raft.Shards.moving;
import static io.trivet.raft.Shards.shrinking;
import static io.trivet.raft.Shards.voter;
import static io.trivet.raft.Shards.wanting;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.RosterChange;
import io.trivet.raft.ShardIntent;
import io.trivet.raft.group.PrimaryReturnRule.Candidate;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When a primary goes back to the preferred copy.
final class PrimaryReturnRuleTest {
  private static final long MINUTE_MS = 60_000;
  private static final ShardIntent INTENT =
      new ShardIntent(5, List.of(copy(A), copy(B), voter(V)), ALL, B, null);

  @Test
  void returnsAfterAMinuteInSync() {
    assertThat(returns(new Candidate(1, PAIR, INTENT, MINUTE_MS - 1, 0, 0, false, false)))
        .isFalse();
    assertThat(returns(due(1, PAIR))).isTrue();
    assertThat(returns(due(1, shrinking(PAIR, B)))).isFalse();
  }

  @Test
  void rebalanceDoesNotWaitForTheMinuteAndRetriesWithinSeconds() {
    assertThat(returns(new Candidate(1, PAIR, INTENT, 0, 0, 0, false, true))).isTrue();
    assertThat(returns(new Candidate(1, PAIR, INTENT, 0, 2, 3_999, false, true))).isFalse();
    assertThat(returns(new Candidate(1, PAIR, INTENT, 0, 2, 4_000, false, true))).isTrue();
    assertThat(returns(new Candidate(1, shrinking(PAIR, B), INTENT, 0, 0, 0, false, true)))
        .isFalse();
  }

  @Test
  void returnsOneShardAtATime() {
    List<Candidate> led = List.of(due(4, PAIR), due(2, PAIR));
    assertThat(PrimaryReturnRule.choose(led, false)).isEqualTo(due(2, PAIR));
    assertThat(PrimaryReturnRule.choose(led, true)).isNull();
  }

  @Test
  void waitsTwiceAsLongAfterEachAttempt() {
    assertThat(
            returns(new Candidate(1, PAIR, INTENT, MINUTE_MS, 3, 4 * MINUTE_MS - 1, false, false)))
        .isFalse();
    assertThat(returns(new Candidate(1, PAIR, INTENT, MINUTE_MS, 3, 4 * MINUTE_MS, false, false)))
        .isTrue();
  }

  @Test
  void staysWhileItIsSuspended() {
    assertThat(returns(new Candidate(1, PAIR, INTENT, MINUTE_MS, 0, 0, true, false))).isFalse();
  }

  @Test
  void leavesAMovingShardAlone() {
    assertThat(returns(due(1, moving()))).isFalse();
  }

  @Test
  void waitsUntilANewCopyIsInSync() {
    GroupConfig receiving = after(wanting(PAIR, 3), new RosterChange.SetCopy(V));
    ShardIntent three = new ShardIntent(6, List.of(copy(A), copy(B), copy(V)), ALL, B, null);
    assertThat(returns(new Candidate(1, receiving, three, MINUTE_MS, 0, 0, false, false)))
        .isFalse();
    assertThat(
            returns(
                new Candidate(1, admitting(receiving, V), three, MINUTE_MS, 0, 0, false, false)))
        .isTrue();
  }

  private static Candidate due(int shard, GroupConfig config) {
    return new Candidate(shard, config, INTENT, MINUTE_MS, 0, 0, false, false);
  }

  private static boolean returns(Candidate candidate) {
    return PrimaryReturnRule.choose(List.of(candidate), false) != null;
  }
}
