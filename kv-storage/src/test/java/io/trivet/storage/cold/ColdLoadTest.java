package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// One request, whose turns the test runs itself.
final class ColdLoadTest {

  @Test
  void requestThatWaitsForOtherReadsCompletesAfterThePoolHasClosed() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      ReadPool pool = new ReadPool("test-read", node.clock);
      RunningReads running = new RunningReads();
      ColdLoad.Source source =
          new ColdLoad.Source(
              pool,
              running,
              new PartialLoads(),
              node.store,
              new StoredEntries(node.store, node.residence, ReadRoom.UNBOUNDED),
              node.residence,
              ReadRoom.UNBOUNDED,
              node.clock,
              new LongAdder());
      List<ColdKey> keys =
          Stream.of("one", "other")
              .map(Bytes::utf8)
              .map(key -> node.residence.coldKey(0, Slot.of(key.array()), key, true))
              .toList();
      keys.forEach(key -> assertThat(running.tryBegin(key.timeless(), () -> {})).isTrue());
      List<StoreException> outcomes = new ArrayList<>();
      new ColdLoad(source, keys, () -> {}, outcomes::add).run();
      pool.close();
      assertThat(outcomes).isEmpty();

      keys.forEach(key -> running.end(key.timeless()));

      assertThat(outcomes).extracting(Throwable::getMessage).containsExactly("storage is closing");
    }
  }
}
