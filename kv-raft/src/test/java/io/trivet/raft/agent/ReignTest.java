package io.trivet.raft.agent;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.member;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.Configs;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.Outcome;
import io.trivet.raft.PeerVersions;
import io.trivet.raft.WritePolicy;
import io.trivet.raft.group.GroupConfigMachine;
import io.trivet.raft.group.Lineage;
import io.trivet.raft.group.Lineage.EpochStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/// The beginning and the end of a tenure.
final class ReignTest {
  private static final long TAIL = 100;
  private static final GroupConfig PAIR = Configs.pair(AckLevel.WRITTEN);
  private static final GroupConfig LAX =
      new GroupConfig(
          PAIR.at(), A, false, PAIR.inSync(), policy(1), PAIR.floor(), PAIR.forcedEpoch());

  private final StillClock clock = new StillClock();
  private final HeldReads quorum = new HeldReads();
  private final CommitPoint point = new CommitPoint((epoch, sequence) -> {});
  private long trimSequence;
  private AgentTimes times = AgentTimes.DEFAULT;

  /// Commits wait for the standby while another policy is wanted. A primary that learns of its
  /// successor has not committed what waited.
  @Test
  void whatWaitedForAPolicyIsNotCommittedAfterIt() {
    Reign reign = reign(LAX);
    reign.start();
    point.joined(LAX.epoch(), member(B));
    point.heard(LAX.epoch(), member(B), TAIL, TAIL);
    reign.changePolicy(policy(2), outcome -> {});
    point.own(TAIL + 50, TAIL + 50);
    assertThat(point.committedSequence()).isEqualTo(TAIL);

    reign.end();

    assertThat(point.committedSequence()).isEqualTo(TAIL);
  }

  @Test
  void servesWithoutWaitingForATickOnceTheStandbyHasJoinedWithTheTail() {
    Reign reign = reign(PAIR);
    reign.start();
    quorum.confirm(PAIR);
    point.joined(PAIR.epoch(), member(B));
    point.heard(PAIR.epoch(), member(B), TAIL - 1, TAIL - 1);
    reign.joined(member(B), 0);
    assertThat(reign.isServing()).isFalse();

    point.heard(PAIR.epoch(), member(B), TAIL, TAIL);
    reign.joined(member(B), 0);

    assertThat(reign.isServing()).isTrue();
  }

  /// E9.
  @Test
  void servesOnlyOnceTheFrameThatTrimsItsDataIsCommitted() {
    trimSequence = TAIL + 60;
    Reign reign = reign(PAIR);
    reign.start();
    quorum.confirm(PAIR);
    point.own(trimSequence, trimSequence);
    point.joined(PAIR.epoch(), member(B));
    point.heard(PAIR.epoch(), member(B), TAIL, TAIL);
    reign.joined(member(B), 0);
    assertThat(reign.isServing()).isFalse();

    point.heard(PAIR.epoch(), member(B), trimSequence, trimSequence);
    reign.tick(clock.nowNs);

    assertThat(reign.isServing()).isTrue();
  }

  /// E9.
  @Test
  void primaryWhoseDataLacksSlotsOfItsRangeDoesNotServe() {
    GroupConfig lone = Configs.lone(AckLevel.WRITTEN);
    trimSequence = LocalReplica.LACKS_SLOTS;
    Reign reign = reign(lone);
    reign.start();
    quorum.confirm(lone);

    reign.tick(clock.nowNs);

    assertThat(point.committedSequence()).isEqualTo(TAIL);
    assertThat(reign.isServing()).isFalse();
  }

  /// It may have been taken out while the failover waited for it, and be back: it could not stand.
  @Test
  void epochIsNotGivenUpForAStandbyThatIsNotInSync() {
    GroupConfig lone = Configs.lone(AckLevel.WRITTEN);
    Reign reign = reign(lone);
    reign.start();
    quorum.confirm(lone);
    reign.tick(clock.nowNs);
    assertThat(reign.isServing()).isTrue();
    point.joined(lone.epoch(), member(B));
    point.heard(lone.epoch(), member(B), TAIL, TAIL);
    List<HandOver> outcomes = new ArrayList<>();

    reign.handOver(B, outcomes::add);

    assertThat(outcomes).containsExactly(HandOver.REFUSED);
    assertThat(reign.isServing()).isTrue();
    assertThat(quorum.proposals).isEmpty();
  }

  /// Each lease of the length in force is over before the read that gives it is back.
  @Test
  void primaryWhoseReadsTakeLongerThanTheLeaseInForceGetsItsOwnAndServes() {
    GroupConfig config = loneWithLease(50);
    Reign reign = reign(config);
    reign.start();

    for (int i = 0; i < 10 && !reign.isServing(); i++) {
      clock.nowNs += AgentTimes.ns(100);
      quorum.confirm(config);
      reign.tick(clock.nowNs);
      if (!quorum.proposals.isEmpty()) {
        Outcome outcome = GroupConfigMachine.apply(config, quorum.proposals.remove());
        config = ((Outcome.Committed) outcome).config();
        reign.observed(config);
      }
    }

    assertThat(reign.isServing()).isTrue();
    assertThat(config.leaseMs()).isEqualTo(AgentTimes.DEFAULT.leaseMs());
  }

  /// A successor would not wait for what is left of an older one (I22).
  @Test
  void shorterLeaseIsProposedOnlyByAPrimaryThatServes() {
    GroupConfig config = loneWithLease(1_000);
    Reign reign = reign(config);
    reign.start();
    assertThat(quorum.proposals).isEmpty();

    quorum.confirm(config);
    reign.tick(clock.nowNs);

    assertThat(quorum.proposals).hasSize(1);
  }

  /// A member of the first version would stop at it.
  @Test
  void leaseIsNotChangedBeforeTheGroupHasThePeerVersionForIt() {
    GroupConfig config = lone(1_000, PeerVersions.FIRST);
    Reign reign = reign(config);
    reign.start();
    quorum.confirm(config);
    reign.tick(clock.nowNs);

    assertThat(reign.isServing()).isTrue();
    assertThat(quorum.proposals).isEmpty();
  }

  private static GroupConfig loneWithLease(int leaseMs) {
    return lone(leaseMs, PeerVersions.WITH_LEASE);
  }

  private static GroupConfig lone(int leaseMs, int peerVersion) {
    GroupConfig lone = Configs.lone(AckLevel.WRITTEN);
    return new GroupConfig(lone.at(), A, false, lone.inSync(), lone.policy(), lone.floor(), 0)
        .withLease(leaseMs)
        .withPeerVersion(peerVersion);
  }

  /// One that follows an epoch which was given up. I39.
  @Test
  void commitsWaitForWhatAReaderHasAppliedUntilItsLeaseExpires() {
    Reign reign = serving(PAIR);
    clock.nowNs += AgentTimes.ns(50);
    assertThat(reign.grantReadLease(member(B), 1))
        .isEqualTo(new ReadGrant(1, AgentTimes.ns(196), TAIL));
    point.own(TAIL + 50, TAIL + 50);
    point.heard(PAIR.epoch(), member(B), TAIL + 50, TAIL + 50, TAIL + 20);

    clock.nowNs += AgentTimes.ns(199);
    reign.tick(clock.nowNs);
    assertThat(point.committedSequence()).isEqualTo(TAIL + 20);

    clock.nowNs += AgentTimes.ns(1);
    reign.tick(clock.nowNs);
    assertThat(point.committedSequence()).isEqualTo(TAIL + 50);
    assertThat(reign.grantReadLease(member(B), 2)).isEqualTo(ReadGrant.refusal(2));
  }

  /// I39.
  @Test
  void epochIsReleasedOnlyAfterTheReadLeaseIsReturned() {
    Reign reign = serving(PAIR);
    assertThat(reign.grantReadLease(member(B), 2).durationNs()).isPositive();
    reign.handOver(B, _ -> {});
    assertThat(reign.grantReadLease(member(B), 3)).isEqualTo(ReadGrant.refusal(3));
    reign.readLeases().returned(member(B), 1); // sent before the grant arrived
    reign.handOver(B, _ -> {});
    assertThat(reign.isStopped()).isFalse();

    reign.readLeases().returned(member(B), 3);
    reign.handOver(B, _ -> {});

    assertThat(reign.isStopped()).isTrue();
  }

  @Test
  void standbyThatCommitsDoNotWaitForGetsNoReadLease() {
    for (GroupConfig config : List.of(LAX, Configs.lone(AckLevel.WRITTEN))) {
      assertThat(serving(config).grantReadLease(member(B), 1)).isEqualTo(ReadGrant.refusal(1));
    }
  }

  /// I22: a lease of the old length may still run.
  @Test
  void leaseDoesNotShrinkWithinAnEpoch() {
    Reign reign = serving(PAIR);
    times =
        new AgentTimes(
            100, 25, 1, 10, 500, 100, 3000, 500, 1500, 10_000, 5000, 100, 2000, 1000, 1000, 40,
            125);
    clock.nowNs += AgentTimes.ns(240);
    reign.tick(clock.nowNs);
    quorum.confirm(PAIR);

    assertThat(reign.grantReadLease(member(B), 1).durationNs()).isEqualTo(AgentTimes.ns(245));
  }

  private Reign serving(GroupConfig config) {
    Reign reign = reign(config);
    reign.start();
    quorum.confirm(config);
    point.joined(config.epoch(), member(B));
    point.heard(config.epoch(), member(B), TAIL, TAIL, TAIL);
    reign.joined(member(B), 0);
    assertThat(reign.isServing()).isTrue();
    return reign;
  }

  private Reign reign(GroupConfig appointed) {
    return new Reign(
        new Surroundings(
            new AgentSettings(
                List.of(A, B), appointed.policy(), () -> times, () -> true, () -> true),
            member(A),
            quorum,
            new Replica(),
            new BareListener(),
            clock,
            new Random(1),
            node -> false),
        point,
        new Lease(() -> {}),
        new Confirmations(quorum, clock, 1, config -> {}, epoch -> {}),
        appointed,
        true,
        config -> {});
  }

  private static CommitPolicy policy(int minInSync) {
    return new CommitPolicy(WritePolicy.PRIMARY, AckLevel.WRITTEN, minInSync);
  }

  private final class Replica extends BareReplica {
    @Override
    public Lineage lineage() {
      return new Lineage(List.of(new EpochStart(2, 0)), TAIL);
    }

    @Override
    public long writtenSequence() {
      return TAIL;
    }

    @Override
    public long durableSequence() {
      return TAIL;
    }

    @Override
    public long appliedSequence() {
      return TAIL;
    }

    @Override
    public boolean isHealthyAt(long nowNs) {
      return true;
    }

    @Override
    public void beginEpoch(GroupConfig appointed, LongConsumer done) {
      done.accept(trimSequence);
    }
  }
}
