package io.trivet.raft.group;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.V;
import static io.trivet.raft.Configs.member;
import static io.trivet.raft.Shards.PAIR;
import static io.trivet.raft.Shards.Y;
import static io.trivet.raft.Shards.admitting;
import static io.trivet.raft.Shards.after;
import static io.trivet.raft.Shards.moving;
import static io.trivet.raft.Shards.proposal;
import static io.trivet.raft.Shards.split;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.Proposal;
import io.trivet.raft.RosterChange;
import io.trivet.raft.RosterChange.GrantVote;
import io.trivet.raft.RosterChange.Retire;
import io.trivet.raft.RosterChange.SetCopy;
import io.trivet.raft.Shards;
import io.trivet.raft.WritePolicy;
import org.junit.jupiter.api.Test;

/// What a primary's copies must hold before it gives up a copy or slots (E6, E10).
final class ShardTenureTest {
  private static final long END = 200;
  private static final CommitPolicy LAX =
      new CommitPolicy(WritePolicy.PRIMARY, AckLevel.WRITTEN, 1);

  @Test
  void retiresOnlyAfterTheOthersHaveSyncedTheFloorWhateverThePolicy() {
    GroupConfig config = after(moving(), new GrantVote(Y)).withPolicy(LAX);
    Proposal retire = proposal(config, new Retire(B));
    long floor = config.floor().sequence();
    assertThat(mayPropose(config, retire, syncedOn(Y, floor - 1))).isFalse();
    assertThat(mayPropose(config, retire, syncedOn(Y, floor))).isTrue();
    assertThat(mayPropose(config, retire, syncedOn(B, 0))).isTrue();
  }

  @Test
  void splitsOnlyAtTheSyncedEndOfTheLogAndStopsThePrimary() {
    GroupConfig config = PAIR.withPolicy(LAX);
    PrimaryTenure tenure = PrimaryTenure.begin(config, true, 0);
    assertThat(mayPropose(config, split(config), syncedOn(B, END - 1))).isFalse();
    assertThat(mayPropose(config, split(config), (_, _) -> END + 1)).isFalse();
    assertThat(mayPropose(config, split(config), (_, _) -> END)).isTrue();
    assertThat(tenure.mayPropose(split(config), false, END, (_, _) -> END)).isFalse();
    assertThat(tenure.proposing(split(config)).isStopped()).isTrue();
  }

  @Test
  void twoSilentStandbysDoNotBlockEachOthersRemoval() {
    GroupConfig config = admitting(after(PAIR, new SetCopy(V)), V);
    Proposal shrink = new Proposal.Shrink(config.at(), A, B, config.floor());
    assertThat(mayPropose(config, shrink, (member, _) -> member.node().equals(A) ? END : 0))
        .isTrue();
  }

  @Test
  void soleCopyThatMovesCommitsOnlyWhatItHasSyncedAndTheNewCopyHolds() {
    GroupConfig moving = Shards.wanting(PAIR, 1);

    assertThat(committed(moving, syncedOn(A, END - 7))).isEqualTo(END - 7);
    assertThat(committed(moving, syncedOn(B, 0))).isEqualTo(END);
    assertThat(committed(moving.withPolicy(LAX), (member, _) -> member.node().equals(A) ? END : 9))
        .isEqualTo(9);
    assertThat(committed(PAIR, syncedOn(A, 0))).isEqualTo(END);
  }

  @Test
  void goesDownToOneCopyThoughItsFsyncLagsBehindTheWrites() {
    Proposal follow =
        new Proposal.ChangeRoster(PAIR.at(), A, 6, new RosterChange.FollowMap(1), PAIR.floor());

    assertThat(mayPropose(PAIR, follow, syncedOn(A, 0))).isTrue();
  }

  private static long committed(GroupConfig config, Progress progress) {
    return PrimaryTenure.begin(config, true, 0).committedSequence(progress);
  }

  private static boolean mayPropose(GroupConfig config, Proposal proposal, Progress progress) {
    return PrimaryTenure.begin(config, true, END).mayPropose(proposal, true, END, progress);
  }

  private static Progress syncedOn(NodeId node, long sequence) {
    return (member, level) ->
        member.node().equals(node) && level == AckLevel.SYNCED ? sequence : END;
  }
}
