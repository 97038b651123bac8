package io.trivet.server.failover;

import static io.trivet.raft.agent.SimWorld.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.agent.SimWorld;
import io.trivet.server.link.BrokenLinkException;
import io.trivet.server.link.LinkDefinition;
import io.trivet.server.link.LinkState;
import io.trivet.server.link.reader.Change;
import io.trivet.server.link.runner.Delivery;
import io.trivet.server.link.runner.LinkSite;
import io.trivet.server.link.runner.MirrorTarget;
import io.trivet.server.link.runner.Ownership;
import io.trivet.server.link.runner.SiteLink;
import io.trivet.storage.key.KeyScope;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// The real runner between two simulated clusters, each of which splits twice and loses nodes (M2
/// to M8). A runner may stop before any request, and its last requests arrive late. No link may
/// break.
@ExtendWith(SimSeeds.class)
@Tag("simulations")
final class MirrorSimulationTest {
  private static final int PROMOTIONS_PER_SEED = 25;
  private static final int SWITCHOVERS_PER_SEED = 10;
  private static final long PATIENCE_NS = 60_000 * MS;

  @TempDir private Path scratch;
  private SimSite east;
  private SimSite west;
  private SimWorld world;
  private List<SimSplits> splits;
  private String name;
  private int requestsLeft;

  private interface Attempt<T> {
    T run() throws IOException;
  }

  private interface LinkWork {
    void run(SiteLink source, MirrorTarget target) throws IOException;
  }

  @Test
  void forcedPromotionsKeepTransactionsWhole() {
    forEachSeed(() -> {
      int transfers = 0;
      for (int round = 0; round < PROMOTIONS_PER_SEED; round++) {
        create("forced" + round);
        SimTransfers clients = new SimTransfers(east, name + ":");
        disturb(round);
        follow(east, west, world.between(100 * MS, 500 * MS));
        complete(
            east,
            west,
            (_, target) -> {
              Ownership.closeByForce(target, target.link().site().newId());
              Ownership.open(target);
            });
        clients.stop();
        transfers += books(west).count();
        remove();
      }
      assertThat(transfers).isGreaterThan(PROMOTIONS_PER_SEED);
      System.out.printf("%d forced promotions with %d transfers%n", PROMOTIONS_PER_SEED, transfers);
    });
  }

  /// Clients write to both sites all the time, so two owners or a lost write would repeat a count.
  @Test
  void switchoversLoseNothingAndNeverHaveTwoOwners() {
    forEachSeed(() -> {
      create("planned");
      List<SimTransfers> clients =
          List.of(new SimTransfers(east, "planned:"), new SimTransfers(west, "planned:"));
      for (int round = 0; round < SWITCHOVERS_PER_SEED; round++) {
        SimSite owner = round % 2 == 0 ? east : west;
        SimSite mirror = round % 2 == 0 ? west : east;
        disturb(round);
        follow(owner, mirror, world.between(100 * MS, 800 * MS));
        complete(owner, mirror, this::switchOver);
        books(mirror);
      }
      clients.forEach(SimTransfers::stop);
      assertThat(clients.stream().flatMap(each -> each.counts.stream()))
          .as("M8: the acknowledged counts")
          .isNotEmpty()
          .doesNotHaveDuplicates();
      requireEqualOnceReleased();
    });
  }

  /// A write within one shard is acknowledged before its fsync, so the power loss takes some (M2).
  @Test
  void mirrorIsNeverAheadOfASourceThatLosesPower() {
    forEachSeed(() -> {
      create("power");
      SimTransfers clients = new SimTransfers(east, "power:");
      for (int round = 0; round < 3; round++) {
        east.cluster.awaitRedundancy();
        follow(east, west, world.between(400 * MS, 1_000 * MS));
        east.blackOut();
      }
      clients.stop();
      requireEqualOnceReleased();
    });
  }

  private void requireEqualOnceReleased() {
    complete(
        east,
        west,
        (source, target) -> {
          try (Delivery delivery = deliver(source, target)) {
            delivery.deliverThrough(Ownership.release(source));
          }
        });
    assertThat(books(west)).isEqualTo(books(east));
    remove();
  }

  private void remove() {
    complete(
        east,
        west,
        (source, target) -> {
          source.update(_ -> LinkState.none(name));
          target.update(_ -> LinkState.none(name));
        });
  }

  private void forEachSeed(Runnable scenario) {
    for (long seed : TestSeeds.required(1)) {
      east = new SimSite(2 * seed, this::tick);
      west = new SimSite(2 * seed + 1, this::tick);
      world = east.cluster.world;
      splits = List.of(east.cluster.watchSplits(), west.cluster.watchSplits());
      SimSeeds.run(
          MirrorSimulationTest.class,
          seed,
          () -> {
            east.cluster.simulation.runWith(
                () -> west.cluster.simulation.runWith(() -> play(scenario)));
            return seed;
          });
    }
  }

  private void play(Runnable scenario) {
    List<SimulatedCluster> both = List.of(east.cluster, west.cluster);
    for (SimulatedCluster cluster : both) {
      cluster.machines.areClientsHeld = true;
      cluster.awaitRedundancy();
    }
    scenario.run();
    splits.forEach(SimSplits::end);
    for (SimulatedCluster cluster : both) {
      cluster.simulation.await(
          PATIENCE_NS,
          () -> cluster.keepers.newest().isSettled(),
          () -> "a split is stuck: " + cluster);
      cluster.machines.areClientsHeld = false;
    }
  }

  private void tick() {
    east.cluster.simulation.pass(MS);
    west.cluster.simulation.pass(MS);
  }

  private void disturb(int round) {
    if (round == 0) {
      splits.forEach(SimSplits::begin);
    } else if (world.chance(25)) {
      (world.chance(50) ? east : west).killSoon();
    }
  }

  /// The prefix has no keys yet, so the link needs no seed.
  private void create(String link) {
    name = link;
    KeyScope scope = new KeyScope(List.of(), List.of(Bytes.utf8(link + ":")));
    LinkDefinition definition =
        new LinkDefinition(
            link,
            LinkDefinition.Kind.MIRROR,
            scope,
            0,
            new LinkDefinition.Feed(Bytes.EMPTY, 0, false, false));
    complete(east, west, (source, target) -> Ownership.register(source, target, definition));
  }

  /// The last runner stops at a random request after that time.
  private void follow(SimSite from, SimSite to, long durationNs) {
    long endNs = world.nowNs() + durationNs;
    retry(() ->
        world.nowNs() > endNs
            || attempt(
                from,
                to,
                (source, target) -> {
                  try (Delivery delivery = deliver(source, target)) {
                    while (true) {
                      requestsLeft =
                          world.nowNs() > endNs
                              ? Math.min(requestsLeft, world.random.nextInt(10))
                              : requestsLeft;
                      delivery.step();
                    }
                  }
                }));
  }

  private void switchOver(SiteLink source, MirrorTarget target) throws IOException {
    if (Ownership.successor(source.known(), target.known()) != null) {
      Ownership.complete(source, target);
    } else if (!Ownership.isReversed(source.known(), target.known())) {
      try (Delivery delivery = deliver(source, target)) {
        Ownership.switchOver(source, target, delivery);
      }
    }
  }

  private Delivery deliver(SiteLink source, MirrorTarget target) throws IOException {
    Change.Restart from = Ownership.claim(source, target, source.site().newId());
    Delivery delivery =
        new Delivery(
            source,
            target,
            scratch,
            new Clock() {
              @Override
              public long wallMs() {
                return world.nowNs() / MS;
              }

              @Override
              public long monotonicNs() {
                return world.nowNs();
              }
            });
    delivery.start(from);
    return delivery;
  }

  private SimTransfers.Books books(SimSite site) {
    return retry(() -> SimTransfers.read(site, name + ":")).requireWhole();
  }

  private void complete(SimSite from, SimSite to, LinkWork work) {
    retry(() -> attempt(from, to, work));
  }

  private boolean attempt(SimSite from, SimSite to, LinkWork work) throws IOException {
    requestsLeft = world.chance(50) ? world.random.nextInt(70) : Integer.MAX_VALUE;
    try (LinkSite source = from.primaries(this::countRequest);
        LinkSite mirror = to.primaries(this::countRequest);
        MirrorTarget target = new MirrorTarget(new SiteLink(mirror, name))) {
      work.run(new SiteLink(source, name), target);
      return true;
    }
  }

  private void countRequest() throws IOException {
    if (requestsLeft-- <= 0) {
      throw new IOException("the runner has stopped");
    }
  }

  private <T> T retry(Attempt<T> attempt) {
    for (long endNs = world.nowNs() + PATIENCE_NS; ; ) {
      try {
        return attempt.run();
      } catch (IOException e) {
        if (e instanceof BrokenLinkException || world.nowNs() > endNs) {
          throw new AssertionError("the link %s cannot continue: %s".formatted(name, e), e);
        }
        for (int left = world.random.nextInt(40); left >= 0; left--) {
          tick();
        }
      }
    }
  }
}
