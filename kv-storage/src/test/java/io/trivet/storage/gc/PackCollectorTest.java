package io.trivet.storage.gc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.time.SettableClock;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PackCollectorTest {
  private static final long DELAY_MS = 60_000;
  private static final PackId PACK = new PackId(1, 0, 0);

  private final SplittableRandom random = new SplittableRandom(1);
  private final SettableClock clock = new SettableClock();
  private final SimBucket bucket = new SimBucket(random, () -> {}).reliable();
  private final SimDisk disk = new SimDisk(random.split());

  @Test
  void usedPacksStayAndAllOthersGo() {
    for (long seed : TestSeeds.required(10)) {
      assertThatCode(() -> new CollectionSimulation(seed, CollectionSimulation.Bug.NONE).run())
          .as("seed " + seed)
          .doesNotThrowAnyException();
    }
  }

  @Tag("controls")
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void eachGuardIsNeeded(CollectionSimulation.Bug bug) {
    assertThatThrownBy(
            () -> {
              for (long seed = 0; seed < 10_000; seed++) {
                new CollectionSimulation(seed, bug).run();
              }
            })
        .hasMessageContaining("unprotected");
  }

  @Test
  void storeThatHasLostItsListsLosesNoPackUntilHoldersHadTimeToPublish() throws IOException {
    bucket.put(PACK.key(), new byte[0]);
    roundAfterRestart("gone", DELAY_MS);
    String own =
        Holder.open(disk, "", bucket, random).publish(Holdings.of("", 0, List.of()), List.of());

    roundAfterRestart(own, DELAY_MS / 10);
    assertThat(bucket.objects).containsKey(PACK.key());

    roundAfterRestart(own, DELAY_MS / 10);
    assertThat(bucket.objects).doesNotContainKey(PACK.key());
  }

  @Test
  void corruptListEndsTheRound() throws IOException {
    bucket.put(ReferenceList.key("a-b"), new byte[1]);

    assertThatThrownBy(() -> roundAfterRestart("a-b", 0)).hasMessageContaining("corrupt");
  }

  private void roundAfterRestart(String ownList, long runsForMs) throws IOException {
    PackCollector collector = new PackCollector(bucket, new ListCache(bucket), clock, disk);
    collector.collect(collector.survey(DELAY_MS), Set.of(ownList), DELAY_MS);
    clock.advanceMs(runsForMs);
    collector.collect(collector.survey(DELAY_MS), Set.of(ownList), DELAY_MS);
  }
}
