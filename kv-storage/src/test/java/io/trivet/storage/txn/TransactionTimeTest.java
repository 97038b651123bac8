package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.ScriptClock;
import io.trivet.storage.time.SettableClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The time of a transaction after a wait, and that of scripts after a failover (ADR 0107).
@Timeout(30)
final class TransactionTimeTest {
  private static final long START_MS = 1_700_000_000_000L;

  private final Keyspace keyspace = new Keyspace(1, 1);
  private final OwnedTxn first = OwnedTxn.unlogged(keyspace);
  private final OwnedTxn second = OwnedTxn.unlogged(keyspace);

  @AfterEach
  void close() {
    first.close();
    second.close();
    keyspace.free();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void timeIsReadAgainAfterAWaitForASlot(boolean isHolderLasting) throws InterruptedException {
    SettableClock clock = new SettableClock(START_MS);
    if (isHolderLasting) {
      first.lasting();
    }
    first.lock(7);
    second.readTimeAfterWaits(clock);
    second.begin(0, START_MS);
    Thread waiter =
        Thread.ofPlatform()
            .start(() -> {
              second.lockAll();
              second.unlock();
            });
    while (waiter.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }

    clock.advanceMs(4_000);
    first.unlock();
    waiter.join();

    assertThat(second.nowMs()).isEqualTo(START_MS + 4_000);
  }

  @Test
  void aStandbyWithASlowClockContinuesFromTheTimeOfItsFrames() {
    ScriptClock primary = new ScriptClock();
    long seenUs = primary.advance((START_MS + 5_000) * 1_000 + 123);

    first.beginReplay(1, primary.frameMs(START_MS));

    assertThat(keyspace.scriptClock().advance((START_MS - 5_000) * 1_000))
        .isBetween(seenUs, seenUs + 1_000);
  }
}
