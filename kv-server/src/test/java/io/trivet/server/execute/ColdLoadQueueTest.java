package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.memory.RequestBudget;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ColdLoadQueueTest {
  private final List<ColdLoader.Completion> begun = new ArrayList<>();
  private final RequestBudget budget = new RequestBudget(1 << 20);
  private boolean isClosed;

  /// Its reader takes one load, and once it is closed fails each at once.
  private final ColdLoadQueue queue =
      new ColdLoadQueue(
          (_, _, completion) -> {
            if (isClosed) {
              completion.done(new IOException("closed"));
              return true;
            }
            return begun.isEmpty() && begun.add(completion);
          },
          budget);

  @Test
  void keysCountAgainstTheBudgetUntilTheirLoadEnds() {
    List<ColdKey> keys = Collections.nCopies(1000, new ColdKey(0, 0, Bytes.utf8("k"), 0, true));
    queue.load(keys, _ -> {});
    queue.load(keys, _ -> {});
    assertThat(budget.usedBytes()).isEqualTo(2 * ColdLoadQueue.heapBytes(keys));

    isClosed = true;
    begun.getFirst().done(null);
    assertThat(budget.usedBytes()).isZero();
  }

  @Test
  void allWhoWaitHearThatTheReaderHasClosedHoweverManyTheyAre() {
    AtomicInteger heard = new AtomicInteger();
    for (int i = 0; i < 100_000; i++) {
      queue.load(List.of(), _ -> heard.incrementAndGet());
    }
    assertThat(heard).hasValue(0);
    isClosed = true;
    begun.getFirst().done(null);
    assertThat(heard).hasValue(100_000);
  }
}
