package io.trivet.raft.agent;

import static io.trivet.raft.Configs.A;
import static io.trivet.raft.Configs.B;
import static io.trivet.raft.Configs.member;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.trivet.raft.AckLevel;
import io.trivet.raft.CommitPolicy;
import io.trivet.raft.ConfigVersion;
import io.trivet.raft.Configs;
import io.trivet.raft.GroupConfig;
import io.trivet.raft.NodeId;
import io.trivet.raft.RosterChange;
import io.trivet.raft.Shards;
import io.trivet.raft.group.EpochFence;
import io.trivet.raft.group.Lineage;
import io.trivet.raft.group.Lineage.EpochStart;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// When a standby stops waiting for its primary.
final class CandidacyTest {
  private static final long MS = 1_000_000;
  private static final int TICK_MS = 100;
  private static final int MOST_MS = 20_000;

  private final StillClock clock = new StillClock();
  private final Promises promises = new Promises(EpochFence.OPEN);
  private final Host host = new Host();
  private final Copy copy = new Copy();
  private boolean isThere;
  private boolean isLost;
  private boolean isIll;
  private boolean hasWarned;
  private boolean failsOver = true;
  private final Candidacy candidacy =
      new Candidacy(
          new Surroundings(
              new AgentSettings(
                  List.of(A, B),
                  CommitPolicy.DEFAULT,
                  () -> AgentTimes.DEFAULT,
                  () -> failsOver,
                  () -> true),
              member(B),
              new HeldReads(),
              copy,
              new BareListener(),
              clock,
              new Random(1),
              new Liveness() {
                @Override
                public boolean test(NodeId node) {
                  return isThere && node.equals(A);
                }

                @Override
                public boolean mayPause(NodeId node) {
                  return test(node) && hasWarned;
                }
              }),
          promises,
          host);

  @Test
  void silentPrimaryIsReplaced() {
    assertThat(waitsMs()).isEqualTo(AgentTimes.DEFAULT.promiseMs());
  }

  /// Else a command that takes long would cost the role, and be lost with it, each time again.
  @Test
  void silentPrimaryWhoseNodeIsThereIsWaitedForLong() {
    isThere = true;
    assertThat(waitsMs()).isEqualTo(AgentTimes.DEFAULT.busyMs());
  }

  /// As one that has lost the majority, or whose disk hangs.
  @Test
  void primaryThatSaysThatItIsIllIsNotWaitedForSoLong() {
    isThere = true;
    isIll = true;
    assertThat(waitsMs()).isEqualTo(AgentTimes.DEFAULT.stallMs());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void primaryThatHasWarnedOfPausesGetsTimeToReconnectOrRenewItsLease(boolean isReset) {
    isThere = true;
    hasWarned = true;
    isLost = isReset;
    isIll = !isReset;
    assertThat(waitsMs()).isEqualTo(AgentTimes.PAUSE_MS);
  }

  /// Whatever its node does: nobody listens there.
  @Test
  void primaryThatRefusesConnectionsIsReplacedAtOnce() {
    isThere = true;
    isLost = true;
    assertThat(waitsMs()).isEqualTo(AgentTimes.DEFAULT.lostPromiseMs());
  }

  @ParameterizedTest
  @CsvSource({
    "false, false, the primary is silent",
    "true, false, the connection to the primary was reset or refused",
    "false, true, the primary reports a lapsed lease or a hung disk"
  })
  void logSaysWhyPromotionIsRequested(boolean isReset, boolean isUnhealthy, String reason) {
    isLost = isReset;
    isIll = isUnhealthy;
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    Logger logger = (Logger) LoggerFactory.getLogger(Candidacy.class);
    Level level = logger.getLevel();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
    try {
      waitsMs();
    } finally {
      logger.setLevel(level);
      logger.detachAppender(log);
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .anyMatch(
            line -> line.startsWith("requesting promotion") && line.endsWith("reason=" + reason));
  }

  @Test
  void standbyWithABacklogLetsAnotherStandbyGoFirst() {
    copy.isApplying = true;
    promises.observe(Shards.moving());
    candidacy.heard();

    assertThat(waitsMs(MOST_MS))
        .isEqualTo(AgentTimes.DEFAULT.promiseMs() + AgentTimes.DEFAULT.handOverMs());
  }

  @Test
  void onlyStandbyDoesNotWaitForItsBacklog() {
    copy.isApplying = true;
    assertThat(waitsMs()).isEqualTo(AgentTimes.DEFAULT.promiseMs());
  }

  /// With write-policy primary a copy may be in the in-sync set before it has all of its image.
  @Test
  void copyThatIsNotWholeDoesNotStand() {
    copy.isWhole = false;
    assertThat(waitsMs()).isEqualTo(MOST_MS);
    copy.isWhole = true;
    candidacy.tick(clock.nowNs);
    assertThat(host.isStanding).isTrue();
  }

  @Test
  void standbyThatIsNotToFailOverWaitsUntilItIs() {
    failsOver = false;
    assertThat(waitsMs()).isEqualTo(MOST_MS);
    failsOver = true;
    candidacy.tick(clock.nowNs);
    assertThat(host.isStanding).isTrue();
  }

  @Test
  void standbyThatIsNotToFailOverGoesOnWithANominationThatItHasBegun() {
    failsOver = false;
    promises.observe(Configs.pair(AckLevel.WRITTEN));
    promises.nominate();
    assertThat(waitsMs()).isEqualTo(AgentTimes.DEFAULT.promiseMs());
  }

  @Test
  void standbyStandsAtOnceWhenTheEpochIsReleased() {
    promises.observe(pairOf(A, true));
    candidacy.released();
    assertThat(host.isStanding).isTrue();
  }

  /// Else it would take the role back before the standby has heard that it is free.
  @Test
  void primaryWhoseReleaseTookLongGivesItsSuccessorTheWholeTime() {
    host.isReigning = true;
    promises.observe(pairOf(B, false));
    int handOverMs = AgentTimes.DEFAULT.handOverMs();
    assertThat(waitsMs(handOverMs - TICK_MS)).isEqualTo(handOverMs - TICK_MS);

    promises.observe(pairOf(B, true));
    candidacy.released();

    assertThat(waitsMs(MOST_MS)).isEqualTo(handOverMs);
  }

  @Test
  void standbyLeavesAReleasedEpochToTheNamedSuccessorAtFirst() {
    promises.observe(Shards.moving().next().released(Shards.Y));
    candidacy.released();
    assertThat(waitsMs(MOST_MS)).isEqualTo(AgentTimes.DEFAULT.handOverMs());
  }

  @Test
  void namedSuccessorStandsAtOnceEvenIfItIsNotToFailOver() {
    failsOver = false;
    promises.observe(Shards.moving().next().released(B));
    candidacy.released();
    assertThat(host.isStanding).isTrue();
  }

  /// Its node is about to delete it (E7).
  @Test
  void copyFromBeforeItsNodeGotANewOneIsNotForced() {
    RosterChange[] anew = {new RosterChange.SetVoter(B), new RosterChange.SetCopy(B)};
    promises.observe(Shards.after(Shards.wanting(Shards.PAIR, 1), anew));
    waitsMs(AgentTimes.DEFAULT.greetMs());
    List<ForceOutcome> outcomes = new ArrayList<>();

    candidacy.force(200, outcomes::add);

    assertThat(outcomes).containsExactly(ForceOutcome.CHANGED);
  }

  private static GroupConfig pairOf(NodeId primary, boolean isReleased) {
    GroupConfig pair = Configs.pair(AckLevel.WRITTEN);
    ConfigVersion at = new ConfigVersion(pair.epoch(), pair.at().version() + (isReleased ? 1 : 0));
    return new GroupConfig(at, primary, isReleased, pair.inSync(), pair.policy(), pair.floor(), 0);
  }

  /// From the last word of the primary until this node stands.
  private int waitsMs() {
    promises.observe(Configs.pair(AckLevel.WRITTEN));
    candidacy.heard();
    if (isLost) {
      candidacy.lost();
    }
    if (isIll) {
      candidacy.ill();
    }
    return waitsMs(MOST_MS);
  }

  private int waitsMs(int mostMs) {
    int waitedMs = 0;
    while (!host.isStanding && waitedMs < mostMs) {
      waitedMs += TICK_MS;
      clock.nowNs += TICK_MS * MS;
      candidacy.tick(clock.nowNs);
    }
    return waitedMs;
  }

  private static final class Host implements Candidacy.Host {
    boolean isStanding;
    boolean isReigning;

    @Override
    public boolean isReigning() {
      return isReigning;
    }

    @Override
    public void standing() {
      isStanding = true;
    }

    @Override
    public void resting() {}

    @Override
    public void observed(GroupConfig config) {}
  }

  private static final class Copy extends BareReplica {
    boolean isWhole = true;
    boolean isApplying;

    @Override
    public boolean isApplying() {
      return isApplying;
    }

    @Override
    public boolean isWhole() {
      return isWhole;
    }

    @Override
    public Lineage lineage() {
      return new Lineage(List.of(new EpochStart(2, 0), new EpochStart(3, 100)), 200);
    }

    @Override
    public long durableSequence() {
      return 200;
    }

    @Override
    public void detach(Runnable done) {
      // the test ends here
    }
  }
}
