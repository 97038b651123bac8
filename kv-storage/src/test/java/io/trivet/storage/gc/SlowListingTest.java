package io.trivet.storage.gc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.time.Clock;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A pack changes hands during both listings of a round, each time to a list behind the cursor. The
/// random schedules of [CollectionSimulation] do not find this.
final class SlowListingTest {
  private static final long DELAY_MS = 60_000;
  private static final PackId PACK = new PackId(1, 0, 0);

  /// With an empty folder of packs: after "m-0" in the first listing, and "f-0" in the second.
  private static final Map<Integer, String> RECEIVERS_BY_PAGE = Map.of(4, "h-0", 6, "a-0");

  private final SplittableRandom random = new SplittableRandom(1);
  private final SettableClock clock = new SettableClock();
  private final SimBucket bucket = new SimBucket(random, this::betweenPages);
  private String holding = "z-0";
  private int pages;

  @BeforeEach
  void publishLists() {
    publish("f-0", List.of());
    publish("m-0", List.of());
    publish(holding, List.of(PACK));
  }

  @Test
  void roundEnds() {
    assertThatThrownBy(() -> survey(clock)).hasMessageContaining("too long to delete anything");
  }

  @Test
  void withoutTheTimeLimitThePackWouldLookUnused() throws IOException {
    assertThat(survey(new SettableClock()).lists())
        .extracting(ReferenceList::name)
        .containsExactly("f-0", "m-0");
    assertThat(bucket.objects).containsKey(ReferenceList.key("a-0"));
  }

  private PackCollector.Survey survey(Clock own) throws IOException {
    return new PackCollector(bucket, new ListCache(bucket), own, new SimDisk(random.split()))
        .survey(DELAY_MS);
  }

  private void betweenPages() {
    String receiver = RECEIVERS_BY_PAGE.get(++pages);
    if (receiver != null) {
      publish(receiver, List.of(PACK));
      clock.advanceMs(DELAY_MS);
      bucket.objects.remove(ReferenceList.key(holding)); // as another collector may do by now
      holding = receiver;
    }
  }

  private void publish(String name, List<PackId> packs) {
    bucket.objects.put(
        ReferenceList.key(name),
        new ReferenceList(
                name, new Holdings("", 0, 0, PackSet.of(packs), new PackSet()), List.of(), false)
            .encode());
  }
}
