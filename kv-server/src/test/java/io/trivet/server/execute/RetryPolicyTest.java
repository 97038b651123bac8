package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.keyspace.NoRoomException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RetryPolicyTest {
  private static final Abort SHORTAGE = new Abort.NoRoom(NoRoomException.ofTransaction(100));

  @Test
  void waitsGrowFromTheReportedNeedAndEndInARefusal() {
    RetryPolicy policy = RetryPolicy.INITIAL.after(SHORTAGE, false);
    assertThat(policy.bytesToAwait()).isEqualTo(100);
    for (int wait = 1; wait < RetryPolicy.MAX_MEMORY_WAITS; wait++) {
      RetryPolicy next = policy.after(SHORTAGE, false);
      assertThat(next.refusal()).isNull();
      assertThat(next.bytesToAwait()).isGreaterThan(policy.bytesToAwait());
      policy = next;
    }
    assertThat(policy.bytesToAwait()).isGreaterThan(1L << 30);
    assertThat(policy.after(SHORTAGE, false).refusal()).isNotNull();
  }

  @Test
  void aWalkOverPagesWaitsForMemoryOnceBeforeItIsRefused() {
    ColdMissException pages = new ColdMissException(List.of(), 4096);
    int waits = 0;
    RetryPolicy policy = RetryPolicy.INITIAL;
    for (; policy.refusal() == null; policy = policy.after(new Abort.Cold(pages), true)) {
      waits += policy.waitsBeforeLoad(pages) ? 1 : 0;
      assertThat(policy.waitsBeforeLoad(new ColdMissException(List.of()))).isFalse();
    }
    assertThat(waits).isOne();
  }

  @Test
  void onlyTheMissesOfALastingTransactionCountAsAShortage() {
    Abort miss = new Abort.Cold(new ColdMissException(List.of()));
    RetryPolicy brief = RetryPolicy.INITIAL;
    RetryPolicy lasting = RetryPolicy.INITIAL;
    for (int i = 0; i < RetryPolicy.MAX_LASTING_MISSES; i++) {
      assertThat(lasting.refusal()).isNull();
      brief = brief.after(miss, false);
      lasting = lasting.after(miss, true);
    }
    assertThat(brief.refusal()).isNull();
    assertThat(lasting.refusal()).isNotNull();
  }
}
