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
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// I22, I26.
final class LeaseKeeperTest {

  private static final long MS = 1_000_000;
  private static final GroupConfig CONFIG = Configs.pair(AckLevel.WRITTEN);

  private int leaseMs = 250;
  private final StillClock clock = new StillClock();
  private final HeldReads reads = new HeldReads();
  private final Told told = new Told();
  private final Disk disk = new Disk();
  private final Lease lease = new Lease(() -> {});
  private final List<GroupConfig> observed = new ArrayList<>();
  private final LeaseKeeper keeper =
      new LeaseKeeper(
          new Surroundings(
              new AgentSettings(List.of(A, B), CommitPolicy.DEFAULT, AgentTimes.DEFAULT),
              member(A),
              reads,
              disk,
              told,
              clock,
              new Random(1),
              node -> false),
          lease,
          CONFIG.epoch(),
          () -> leaseMs,
          observed::add);

  @Test
  void leaseRunsFromTheStartOfTheReadAndEachRenewalIsTold() {
    keeper.tick(clock.nowNs);
    clock.nowNs = 100 * MS;
    reads.confirm(CONFIG);
    assertThat(lease.isValidAt(249 * MS)).isTrue();
    assertThat(lease.isValidAt(250 * MS)).isFalse();
    keeper.tick(clock.nowNs);
    reads.confirm(CONFIG);
    assertThat(lease.isValidAt(349 * MS)).isTrue();
    assertThat(told.leases).isEqualTo(2);
    assertThat(observed).hasSize(2);
  }

  @Test
  void readsNoOftenerThanItRenewsAndNotOnAnIllDataPath() {
    keeper.tick(0);
    keeper.tick(59 * MS);
    assertThat(reads.open).hasSize(1);
    disk.isHealthy = false;
    keeper.tick(60 * MS);
    assertThat(reads.open).hasSize(1);
    disk.isHealthy = true;
    keeper.tick(60 * MS);
    assertThat(reads.open).hasSize(2);
  }

  @Test
  void unusedLeaseIsRenewedSeldomAndAtOnceWhenItIsMissed() {
    long restsNs = 10_000 * MS;
    keeper.tick(restsNs - 1);
    assertThat(reads.open).hasSize(1);
    keeper.tick(restsNs + 748 * MS);
    assertThat(reads.open).hasSize(1);
    keeper.tick(restsNs + 750 * MS);
    assertThat(reads.open).hasSize(2);
    clock.nowNs = restsNs + 751 * MS;
    keeper.missed();
    assertThat(reads.open).hasSize(3);
    keeper.tick(restsNs + 811 * MS);
    assertThat(reads.open).hasSize(4);
  }

  /// Else an election in the quorum costs a primary at rest its role.
  @Test
  void renewalThatFailedAtRestIsSoonTriedAgain() {
    long restsNs = 10_000 * MS;
    keeper.tick(restsNs);
    reads.open.remove().accept(new ConfigQuorum.Reading.Unconfirmed());
    keeper.tick(restsNs + 100 * MS);
    assertThat(reads.open).hasSize(1);
    reads.confirm(CONFIG);
    keeper.tick(restsNs + 200 * MS);
    assertThat(reads.open).isEmpty();
  }

  @Test
  void leaseThatIsUsedIsKept() {
    for (long nowNs = 0; nowNs < 60_000 * MS; nowNs += 60 * MS) {
      lease.permitsAt(nowNs);
      keeper.tick(nowNs);
      reads.confirm(CONFIG);
    }
    assertThat(told.leases).isEqualTo(1000);
  }

  @Test
  void neitherAnotherEpochNorAReleaseNorAnUnconfirmedReadRenews() {
    keeper.tick(0);
    keeper.tick(100 * MS);
    keeper.tick(200 * MS);
    reads.confirm(config(CONFIG.epoch() + 1, false));
    reads.confirm(config(CONFIG.epoch(), true));
    reads.open.remove().accept(new ConfigQuorum.Reading.Unconfirmed());
    assertThat(lease.remainingNs(0)).isZero();
    assertThat(told.leases).isZero();
  }

  /// The lease in force may be shorter than this node wants it.
  @Test
  void shorterLeaseIsRenewedOftener() {
    leaseMs = 100;
    keeper.tick(0);
    reads.confirm(CONFIG);
    assertThat(lease.isValidAt(99 * MS)).isTrue();
    assertThat(lease.isValidAt(100 * MS)).isFalse();
    keeper.tick(25 * MS);
    assertThat(reads.open).hasSize(1);
  }

  @Test
  void readOnItsWayRenewsNothingAfterAStop() {
    keeper.tick(0);
    keeper.stop();
    reads.confirm(CONFIG);
    assertThat(lease.remainingNs(0)).isZero();
    assertThat(told.leases).isZero();
  }

  private static GroupConfig config(int epoch, boolean isReleased) {
    return new GroupConfig(
        new ConfigVersion(epoch, 8),
        A,
        isReleased,
        CONFIG.inSync(),
        CONFIG.policy(),
        CONFIG.floor(),
        0);
  }

  private static final class Told extends BareListener {
    int leases;

    @Override
    public void mayAnswer(int epoch) {
      leases++;
    }
  }

  private static final class Disk extends BareReplica {
    boolean isHealthy = true;

    @Override
    public boolean isHealthyAt(long nowNs) {
      return isHealthy;
    }
  }
}
