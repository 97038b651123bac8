package io.trivet.raft.group;

import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.V;
import static io.trivet.raft.Configs.member;
import static io.trivet.raft.Shards.PAIR;
import static io.trivet.raft.Shards.Y;
import static io.trivet.raft.Shards.after;
import static io.trivet.raft.Shards.copy;
import static io.trivet.raft.Shards.moving;
import static io.trivet.raft.Shards.wanting;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Roster;
import io.trivet.raft.RosterChange.Enlist;
import io.trivet.raft.RosterChange.Retire;
import io.trivet.raft.RosterChange.SetCopy;
import io.trivet.raft.RosterChange.SetVoter;
import io.trivet.raft.group.RetentionRule.Retention;
import org.junit.jupiter.api.Test;

/// Which rosters let a member delete its copy or its vote (E7).
final class RetentionRuleTest {
  private static final GroupConfig MOVING = moving();
  private static final long ENLISTED = MOVING.roster().version();
  private static final GroupConfig CANCELLED = after(MOVING, new Retire(Y));

  @Test
  void rosterFromBeforeTheEnlistmentDropsNothing() {
    assertThat(RetentionRule.ofCopy(PAIR, member(Y), ENLISTED)).isEqualTo(Retention.KEEP);
    assertThat(RetentionRule.mayDeleteVote(PAIR.roster(), Y, ENLISTED)).isFalse();
    assertThat(RetentionRule.ofCopy(GroupConfig.NONE, member(Y), 0)).isEqualTo(Retention.KEEP);
  }

  @Test
  void newerRosterWithoutTheMemberDropsCopyAndVote() {
    assertThat(RetentionRule.ofCopy(CANCELLED, member(Y), ENLISTED)).isEqualTo(Retention.DELETE);
    assertThat(RetentionRule.mayDeleteVote(CANCELLED.roster(), Y, ENLISTED)).isTrue();
    assertThat(RetentionRule.ofCopy(CANCELLED.roster(), B, 0)).isEqualTo(Retention.KEEP);
    assertThat(RetentionRule.mayDeleteVote(CANCELLED.roster(), B, 0)).isFalse();
  }

  @Test
  void memberThatIsEnlistedAgainStartsEmpty() {
    GroupConfig again = after(CANCELLED, new Enlist(copy(Y)));
    assertThat(RetentionRule.ofCopy(again, member(Y), ENLISTED)).isEqualTo(Retention.DELETE);
    assertThat(RetentionRule.isEnlistedAgain(again.roster(), Y, ENLISTED)).isTrue();
    assertThat(RetentionRule.isEnlistedAgain(MOVING.roster(), Y, again.roster().version()))
        .isFalse();
  }

  @Test
  void copyThatBecomesAVoterKeepsItsVote() {
    Roster roster = after(wanting(PAIR, 1), new SetVoter(B), new SetCopy(B)).roster();
    assertThat(RetentionRule.ofCopy(roster, B, 0)).isEqualTo(Retention.DELETE);
    assertThat(RetentionRule.mayDeleteVote(roster, B, 0)).isFalse();
  }

  @Test
  void inSyncCopyIsKeptEvenIfItHasLostItsVersion() {
    assertThat(RetentionRule.ofCopy(MOVING, member(Y), 0)).isEqualTo(Retention.KEEP);
  }

  @Test
  void copyThatARebuiltQuorumMayHaveMissedIsSetAside() {
    GroupConfig rebuilt = after(RebuildRule.rebuilt(PAIR), new SetCopy(V));
    assertThat(RetentionRule.ofCopy(rebuilt, member(Y), ENLISTED)).isEqualTo(Retention.SET_ASIDE);
  }
}
