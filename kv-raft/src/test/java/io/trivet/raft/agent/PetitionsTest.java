package io.trivet.raft.agent;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigQuorum;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.Configs;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.Proposal;
import io.trivet.raft.Shards;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.group.GroupConfigMachine;
import io.trivet.raft.group.Lineage;
import io.trivet.raft.group.Lineage.EpochStart;
import io.trivet.raft.group.PrimaryTenure;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How a standby that has caught up comes into the in-sync set (I4), and what that costs commits.
final class PetitionsTest {
  private static final long MS = 1_000_000;
  private static final long WROTE = 100_000_000;
  private static final GroupConfig LONE = Configs.lone(AckLevel.WRITTEN);
  private static final CommitPolicy LAX =
      new CommitPolicy(WritePolicy.PRIMARY, AckLevel.WRITTEN, 1);

  private boolean isThere;
  private boolean isDeaf;
  private final StillClock clock = new StillClock();
  private final Quorum quorum = new Quorum();
  private final CommitPoint point = new CommitPoint((epoch, sequence) -> {});
  private final Petitions petitions =
      new Petitions(
          new Surroundings(
              new AgentSettings(List.of(A, B), CommitPolicy.DEFAULT, AgentTimes.DEFAULT),
              member(A),
              quorum,
              new Replica(),
              new BareListener(),
              clock,
              new Random(1),
              node -> isThere),
          point,
          LONE,
          config -> {});

  private long own;
  private long synced;

  @BeforeEach
  void beginAlone() {
    point.begin(PrimaryTenure.begin(LONE, true, 100));
    point.joined(LONE.epoch(), member(B));
    petitions.joined(member(B), 0);
    write(WROTE);
  }

  @Test
  void standbyThatHoldsEverythingIsAdmittedAtOnce() {
    standbyHolds(own);
    petitions.tick(clock.nowNs, true);
    assertThat(quorum.proposals).singleElement().isInstanceOf(Proposal.Admit.class);
  }

  @Test
  void commitsWaitForOneThatIsNearUntilItIsProposed() {
    standbyHolds(own - 10_000);
    petitions.tick(clock.nowNs, true);
    long committed = own;
    write(5_000);
    assertThat(point.committedSequence()).isEqualTo(committed);
    standbyHolds(committed);
    tickAfter(20);
    assertThat(quorum.proposals).singleElement().isInstanceOf(Proposal.Admit.class);
  }

  @Test
  void commitsWaitForNobodyLongerThanTheyMay() {
    standbyHolds(own - 10_000);
    petitions.tick(clock.nowNs, true);
    write(5_000);
    tickAfter(AgentTimes.DEFAULT.retryMs());
    assertThat(point.committedSequence()).isEqualTo(own);
  }

  /// It comes nearer by itself; meanwhile clients would wait for all that it lacks.
  @Test
  void commitsDoNotWaitForOneThatIsFarBehind() {
    for (long lag = 4 << 20; lag > 64 << 10; lag /= 4) {
      standbyHolds(own - lag);
      tickAfter(20);
      write(5_000);
      assertThat(point.committedSequence()).isEqualTo(own);
    }
  }

  @Test
  void oneThatComesNoNearerIsWaitedForInTheEnd() {
    boolean isWaitedFor = false;
    for (int i = 0; i < 10 && !isWaitedFor; i++) {
      standbyHolds(own - (2 << 20));
      tickAfter(AgentTimes.DEFAULT.retryMs());
      write(5_000);
      isWaitedFor = point.committedSequence() < own;
    }
    assertThat(isWaitedFor).isTrue();
  }

  /// Where a primary commits alone it is ahead of its standbys. One that is vouched for could not
  /// stand if it lacked the floor.
  @Test
  void standbyIsAdmittedWithAFloorThatItHolds() {
    ConfigVersion next = new ConfigVersion(LONE.epoch(), LONE.at().version() + 1);
    GroupConfig lax = new GroupConfig(next, A, false, LONE.inSync(), LAX, LONE.floor(), 0);
    point.observing(lax);
    petitions.observed(lax);
    long held = own - 10_000;
    standbyHolds(held);
    petitions.tick(clock.nowNs, true);
    assertThat(quorum.proposals)
        .singleElement()
        .isInstanceOfSatisfying(
            Proposal.Admit.class, admit -> assertThat(admit.floor().sequence()).isEqualTo(held));
  }

  /// A machine that has too much to do would else lose a copy whenever one is late.
  @Test
  void silentStandbyWhoseNodeIsThereIsWaitedForLonger() {
    admitted();
    isThere = true;
    long silentMs = 0;
    while (silentMs < 1_400) {
      tickAfter(100);
      silentMs += 100;
    }
    assertThat(quorum.proposals).isEmpty();
    isThere = false;
    tickAfter(100);
    assertThat(quorum.proposals).singleElement().isInstanceOf(Proposal.Shrink.class);
  }

  @Test
  void silentStandbyOfAnIdleShardIsAdmittedAgainOnlyWhenItIsHeard() {
    standbyHolds(own);
    tickAfter(0);
    GroupConfig both = commitLast(LONE);
    for (int i = 0; i < 20 && quorum.proposals.size() == 1; i++) {
      tickAfter(100);
    }
    assertThat(commitLast(both).inSync().contains(B)).isFalse();
    tickAfter(100);
    assertThat(quorum.proposals).hasSize(2);
    standbyHolds(own);
    tickAfter(20);
    assertThat(quorum.proposals.getLast()).isInstanceOf(Proposal.Admit.class);
  }

  @Test
  void dismissedStandbyIsTakenOutAtOnceAndAdmittedOnlyInANewSession() {
    standbyHolds(own);
    tickAfter(0);
    GroupConfig both = commitLast(LONE);
    petitions.dismiss(B);
    tickAfter(0);
    assertThat(commitLast(both).inSync().contains(B)).isFalse();
    tickAfter(1_000);
    assertThat(quorum.proposals).hasSize(2);
    petitions.joined(member(B), 0);
    tickAfter(20);
    assertThat(quorum.proposals.getLast()).isInstanceOf(Proposal.Admit.class);
  }

  /// Else a command that takes long would leave one copy.
  @Test
  void standbyThatThisNodeDoesNotHearIsNotSilent() {
    admitted();
    isDeaf = true;
    for (int i = 0; i < 50; i++) {
      tickAfter(100);
    }
    assertThat(quorum.proposals).isEmpty();
    isDeaf = false;
    for (int i = 0; i < 6; i++) {
      tickAfter(100);
    }
    assertThat(quorum.proposals).singleElement().isInstanceOf(Proposal.Shrink.class);
  }

  /// Its disk was put back to an older state: whoever vouches for it would lose what it has lost.
  @Test
  void standbyThatHoldsLessThanItSaidIsTakenOut() {
    admitted();
    standbyHolds(own);
    tickAfter(100);
    assertThat(quorum.proposals).isEmpty();

    point.joined(LONE.epoch(), member(B));
    standbyHolds(own - 1_000);
    tickAfter(100);

    assertThat(quorum.proposals).singleElement().isInstanceOf(Proposal.Shrink.class);
  }

  /// Where commits do not wait for the standby, no sync would ever catch up with them.
  @Test
  void silentStandbyIsTakenOutThoughThePrimaryCommitsAloneAllTheTime() {
    admitted(LAX);
    for (int i = 0; i < 10; i++) {
      writeUnsynced();
      tickAfter(100);
    }
    assertThat(quorum.proposals).singleElement().isInstanceOf(Proposal.Shrink.class);
  }

  @Test
  void commitsWaitForNoSyncWhenTheStandbyIsBackInTime() {
    admitted(LAX);
    for (int i = 0; i < 10 && synced == WROTE; i++) {
      writeUnsynced();
      tickAfter(100);
    }
    writeUnsynced();
    assertThat(point.committedSequence()).isEqualTo(synced);

    standbyHolds(own);
    tickAfter(20);

    assertThat(point.committedSequence()).isEqualTo(own);
    assertThat(quorum.proposals).isEmpty();
  }

  /// Else the operator is told that the old policy holds, and the other one comes into force later.
  @Test
  void wishForThePolicyInForceWaitsForAnotherOneThatIsProposedAndUndoesIt() {
    List<PolicyOutcome> told = new ArrayList<>();
    petitions.changePolicy(LAX, told::add);
    tickAfter(20);
    petitions.changePolicy(LONE.policy(), told::add);
    assertThat(told).containsExactly(PolicyOutcome.REPLACED);

    GroupConfig lax = commitLast(LONE);
    assertThat(lax.policy()).isEqualTo(LAX);
    tickAfter(20);
    assertThat(told).containsExactly(PolicyOutcome.REPLACED);

    assertThat(commitLast(lax).policy()).isEqualTo(LONE.policy());
    assertThat(told).containsExactly(PolicyOutcome.REPLACED, PolicyOutcome.COMMITTED);
  }

  @Test
  void wishForThePolicyInForceWithdrawsOneThatIsNotProposedYet() {
    List<PolicyOutcome> told = new ArrayList<>();
    petitions.changePolicy(LAX, told::add);
    petitions.changePolicy(LONE.policy(), told::add);
    tickAfter(20);
    assertThat(told).containsExactly(PolicyOutcome.REPLACED, PolicyOutcome.COMMITTED);
    assertThat(quorum.proposals).isEmpty();
  }

  @Test
  void minInSyncAboveTheShardsCopiesIsRefused() {
    CommitPolicy strict = new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, 2);
    List<PolicyOutcome> told = new ArrayList<>();
    GroupConfig sole = Shards.wanting(Shards.PAIR, 1);

    petitions.observed(sole);
    petitions.changePolicy(strict, told::add);
    assertThat(told).containsExactly(PolicyOutcome.TOO_FEW_COPIES);

    petitions.observed(Shards.wanting(sole, 2));
    petitions.changePolicy(strict, told::add);
    assertThat(told).as("it waits for the quorum").hasSize(1);
  }

  /// The other copy may be fenced by a forced promotion that got no answer.
  @ParameterizedTest
  @CsvSource({"1, 1", "2, 3"})
  void idlePrimaryRenewsTheConfigurationOnlyWhileItHasTooFewCopies(int minInSync, int proposals) {
    petitions.left(member(B));
    ConfigVersion next = new ConfigVersion(LONE.epoch(), LONE.at().version() + 1);
    CommitPolicy policy = new CommitPolicy(WritePolicy.IN_SYNC, AckLevel.WRITTEN, minInSync);
    GroupConfig config = new GroupConfig(next, A, false, LONE.inSync(), policy, LONE.floor(), 0);
    point.observing(config);
    petitions.observed(config);

    for (int tick = 0; tick < 30; tick++) {
      int before = quorum.proposals.size();
      tickAfter(AgentTimes.DEFAULT.floorMs() / 10);
      if (quorum.proposals.size() > before) {
        config = commitLast(config);
      }
    }

    assertThat(quorum.proposals)
        .hasSize(proposals)
        .hasOnlyElementsOfType(Proposal.RaiseFloor.class);
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 0"})
  void aChildTakesThePeerVersionOfItsParentWhileItHasNoOtherMember(boolean hasOther, int raises) {
    GroupConfig both = Shards.admitting(LONE, B);
    GroupConfig child =
        both.withPeerVersion(PeerVersions.WITH_ROSTER)
            .withShard((hasOther ? Shards.moving() : Shards.PAIR).shard());
    standbyHolds(own);
    point.observing(child);
    petitions.observed(child);
    petitions.splitFrom(Shards.PAIR.withPeerVersion(PeerVersions.WITH_LARGE_REQUESTS));

    tickAfter(20);

    assertThat(quorum.proposals)
        .filteredOn(Proposal.RaisePeerVersion.class::isInstance)
        .hasSize(raises);
  }

  private GroupConfig commitLast(GroupConfig before) {
    Outcome.Committed outcome =
        (Outcome.Committed) GroupConfigMachine.apply(before, quorum.proposals.getLast());
    quorum.decided.accept(outcome);
    point.observing(outcome.config());
    petitions.observed(outcome.config());
    return outcome.config();
  }

  private void admitted() {
    admitted(CommitPolicy.DEFAULT);
  }

  private void admitted(CommitPolicy policy) {
    ConfigVersion next = new ConfigVersion(LONE.epoch(), LONE.at().version() + 1);
    GroupConfig pair = Configs.pair(AckLevel.WRITTEN);
    GroupConfig both = new GroupConfig(next, A, false, pair.inSync(), policy, pair.floor(), 0);
    point.observing(both);
    petitions.observed(both);
  }

  private void write(long bytes) {
    own += bytes;
    synced = own;
    point.own(own, synced);
  }

  private void writeUnsynced() {
    own += 100;
    point.own(own, synced);
  }

  private void standbyHolds(long sequence) {
    point.heard(LONE.epoch(), member(B), sequence, sequence);
  }

  private void tickAfter(int ms) {
    clock.nowNs += ms * MS;
    petitions.tick(clock.nowNs, true);
  }

  private final class Replica extends BareReplica {
    @Override
    public boolean hearsAt(long nowNs) {
      return !isDeaf;
    }

    @Override
    public long writtenSequence() {
      return own;
    }

    @Override
    public long durableSequence() {
      return synced;
    }

    @Override
    public void sync(Runnable done) {
      synced = own;
      done.run();
    }

    @Override
    public Lineage lineage() {
      return new Lineage(List.of(new EpochStart(LONE.epoch(), 0)), Long.MAX_VALUE);
    }
  }

  /// Keeps what is proposed.
  private static final class Quorum implements ConfigQuorum {
    final List<Proposal> proposals = new ArrayList<>();
    Consumer<Outcome> decided = outcome -> {};

    @Override
    public void propose(Proposal proposal, Consumer<Outcome> decided) {
      proposals.add(proposal);
      this.decided = decided;
    }

    @Override
    public void watch(Consumer<GroupConfig> watcher) {
      throw new AssertionError("it watches nothing");
    }

    @Override
    public void read(Consumer<Reading> answered) {
      throw new AssertionError("it reads nothing");
    }

    @Override
    public void close() {}
  }
}
