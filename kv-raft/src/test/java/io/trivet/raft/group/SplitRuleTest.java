package io.trivet.raft.group;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.member;
import static io.trivet.raft.Shards.PAIR;
import static io.trivet.raft.Shards.UPPER;
import static io.trivet.raft.Shards.after;
import static io.trivet.raft.Shards.shrinking;
import static io.trivet.raft.Shards.split;
import static io.trivet.raft.Shards.wanting;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.GroupConfig;
import io.trivet.raft.Member;
import io.trivet.raft.Proposal;
import io.trivet.raft.RosterChange.AbortSplit;
import io.trivet.raft.RosterChange.ClearSplit;
import io.trivet.raft.Shards;
import io.trivet.raft.group.Lineage.EpochStart;
import io.trivet.raft.group.NominationRule.Verdict;
import io.trivet.raft.group.SplitRule.CloneFate;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When a clone is kept, used or discarded (E10).
final class SplitRuleTest {
  private static final GroupConfig SPLIT = after(PAIR, split(PAIR));
  private static final Member CLONE = Shards.cloneOn(B);

  @Test
  void cloneIsKeptWhileASplitMayStillNameIt() {
    assertThat(fate(PAIR)).isEqualTo(CloneFate.KEEP);
    assertThat(fate(wanting(shrinking(PAIR, B), 2))).isEqualTo(CloneFate.KEEP);
    assertThat(fate(GroupConfig.NONE)).isEqualTo(CloneFate.KEEP);
  }

  @Test
  void cloneIsDiscardedAfterAnAbortOrALaterEpochThatOwnsItsSlots() {
    assertThat(fate(after(PAIR, new AbortSplit(2)))).isEqualTo(CloneFate.DISCARD);
    assertThat(fate(reappointed(PAIR))).isEqualTo(CloneFate.DISCARD);
  }

  @Test
  void namedCloneJoinsTheChildEvenIfItsNodeNeverSeesTheRecord() {
    assertThat(fate(SPLIT)).isEqualTo(CloneFate.JOIN_CHILD);
    assertThat(fate(after(reappointed(SPLIT), new ClearSplit(2)))).isEqualTo(CloneFate.JOIN_CHILD);
  }

  @Test
  void cloneThatTheRecordDoesNotNameIsDiscarded() {
    assertThat(SplitRule.fate(SPLIT, 2, UPPER, 2, member(B))).isEqualTo(CloneFate.DISCARD);
    assertThat(SplitRule.fate(SPLIT, 1, UPPER, 2, CLONE)).isEqualTo(CloneFate.DISCARD);
  }

  @Test
  void onlyACloneWithTheParentsWholeLogAndNoLaterEpochBootstraps() {
    EpochStart third = new EpochStart(3, 0);
    assertThat(judge(new Lineage(List.of(third), 200))).isEqualTo(Verdict.MAY_STAND);
    assertThat(judge(new Lineage(List.of(third), 199))).isEqualTo(Verdict.BELOW_FLOOR);
    assertThat(judge(new Lineage(List.of(third, new EpochStart(4, 200)), 210)))
        .isEqualTo(Verdict.FENCED);
  }

  private static Verdict judge(Lineage log) {
    return SplitRule.judge(SPLIT.shard().split(), CLONE, EpochFence.OPEN, log);
  }

  private static CloneFate fate(GroupConfig parent) {
    return SplitRule.fate(parent, 2, UPPER, PAIR.epoch(), CLONE);
  }

  private static GroupConfig reappointed(GroupConfig config) {
    return after(config, new Proposal.Appoint(config.at(), member(A), config.inSync()));
  }
}
