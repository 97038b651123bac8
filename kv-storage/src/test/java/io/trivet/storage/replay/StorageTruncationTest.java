package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.trivet.storage.cold.PageEviction;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.txn.History;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What is taken back in place leaves exactly what a start over the cut log would find, and the
/// node can live on with it (I9 to I13, H24).
@Tag("simulations")
class StorageTruncationTest {

  private static final TestSeeds SEEDS = TestSeeds.required(1).from(1);

  /// Transfers may leave one seed without a cold collection of some type.
  private static final int MOST_SEEDS = 5;

  private static final int LIVES = 4;
  private static final int CUTS = 8;

  private final PageEviction pages = new PageEviction();
  private int givenUp;
  private int cutColdStrings;
  private int loadedPieces;

  @Test
  void memoryAfterACutIsWhatAStartWouldMakeOfIt() {
    for (long seed : SEEDS) {
      assertThatCode(() -> liveAndCut(seed)).as("seed %d", seed).doesNotThrowAnyException();
    }
    for (long more = 2; more <= MOST_SEEDS && !pages.hasMetAll(); more++) {
      long seed = more;
      assertThatCode(() -> liveAndCut(seed)).as("seed %d", seed).doesNotThrowAnyException();
    }
    assertThat(givenUp).as("checkpoints given up with a batch").isPositive();
    assertThat(loadedPieces).as("keys read again").isPositive();
    pages.assertMetAll();
    assertThat(cutColdStrings).as("cuts of changes to cold strings").isPositive();
  }

  private void liveAndCut(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    SimDisk disk = new SimDisk(random.split());
    ModelStore store = new ModelStore(random.split());
    History history = new History(SimCutNode.DATABASES);
    for (int life = 0; life < LIVES; life++) {
      SimCutNode node = new SimCutNode(disk, store, history, pages, random.nextLong());
      node.check();
      for (int cut = 0; cut < CUTS; cut++) {
        node.hasOlderPeers(life == 0 && cut < CUTS / 2);
        node.cut();
        node.live(random.nextInt(300));
        if (cut % 2 == 1) {
          node.cut();
          node.live(0);
          node.editColdStrings();
        }
      }
      node.live(100);
      givenUp += node.givenUp();
      cutColdStrings += node.cutColdStrings();
      loadedPieces += node.loadedPieces();
      node.abandon();
      disk.losePower();
      store.crash(random.nextInt(store.pending() + 1));
    }
  }
}
