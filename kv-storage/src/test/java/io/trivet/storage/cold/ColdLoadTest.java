package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// One request, whose turns the test runs itself.
final class ColdLoadTest {

  @Test
  void requestThatWaitsForOtherReadsCompletesAfterThePoolHasClosed() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      ReadPool pool = new ReadPool("test-read", node.clock);
      RunningReads running = new RunningReads();
      ColdLoad.Source source = source(node, pool, running, ReadRoom.UNBOUNDED);
      List<ColdKey> keys =
          Stream.of("one", "other")
              .map(Bytes::utf8)
              .map(key -> node.residence.coldKey(0, Slot.of(key.array()), key, true))
              .toList();
      keys.forEach(key -> assertThat(running.tryBegin(key.timeless(), () -> {})).isTrue());
      List<StoreException> outcomes = new ArrayList<>();
      new ColdLoad(source, keys, Long.MAX_VALUE, () -> {}, outcomes::add).run();
      pool.close();
      assertThat(outcomes).isEmpty();

      keys.forEach(key -> running.end(key.timeless()));

      assertThat(outcomes).extracting(Throwable::getMessage).containsExactly("storage is closing");
    }
  }

  @Test
  void noOtherTurnReadsWhileOneWaitsForMemory() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint();
        ReadPool pool = new ReadPool("test-read", node.clock)) {
      WaitingRoom room = new WaitingRoom();
      ColdLoad.Source source = source(node, pool, new RunningReads(), room);
      List<ColdKey> keys = coldStrings(node);
      List<StoreException> outcomes = new ArrayList<>();
      ColdLoad load = new ColdLoad(source, keys, Long.MAX_VALUE, () -> {}, outcomes::add);
      List<Long> readDuringWaits = new ArrayList<>();
      room.duringWait =
          () -> {
            long before = source.loadedKeys().sum();
            load.run();
            readDuringWaits.add(source.loadedKeys().sum() - before);
          };

      load.run();

      assertThat(readDuringWaits).containsExactly(0L);
      assertThat(outcomes).singleElement().isNull();
      assertThat(keys).noneMatch(node.residence::lacks);
    }
  }

  @Test
  void aLoadStopsAtItsLimit() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint();
        ReadPool pool = new ReadPool("test-read", node.clock)) {
      ColdLoad.Source source = source(node, pool, new RunningReads(), ReadRoom.UNBOUNDED);
      List<ColdKey> keys = coldStrings(node);
      List<StoreException> outcomes = new ArrayList<>();

      new ColdLoad(source, keys, 500_000, () -> {}, outcomes::add).run();

      assertThat(outcomes.getFirst()).hasCauseInstanceOf(MemoryFullException.class);
      assertThat(keys).filteredOn(node.residence::lacks).hasSize(8);
    }
  }

  /// Twelve of 200 KB each.
  private static List<ColdKey> coldStrings(SimCheckpoint node) throws IOException {
    List<Bytes> names = IntStream.range(0, 12).mapToObj(i -> Bytes.utf8("key" + i)).toList();
    for (Bytes name : names) {
      node.set(name.toString(), "v".repeat(200_000));
      node.checkpoint();
    }
    node.evictAll();
    return names.stream()
        .map(key -> node.residence.coldKey(0, Slot.of(key.array()), key, true))
        .toList();
  }

  private static ColdLoad.Source source(
      SimCheckpoint node, ReadPool pool, RunningReads running, ReadRoom room) {
    return new ColdLoad.Source(
        pool,
        running,
        new PartialLoads(),
        node.store,
        new StoredEntries(node.store, node.residence, room),
        node.residence,
        room,
        node.clock,
        new LongAdder());
  }

  private static final class WaitingRoom implements ReadRoom {
    private Runnable duringWait = () -> {};

    @Override
    public void goOn() {
      duringWait.run();
    }

    @Override
    public void take(long bytes, boolean isCollection) {}

    @Override
    public void giveBack(long bytes, boolean isCollection) {}

    @Override
    public void beginLarge() {}

    @Override
    public void endLarge() {}
  }
}
