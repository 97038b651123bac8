package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.table.SlotTable;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/// Eviction beside the other threads that work on the tables.
class ResidenceTest {

  private static final int ROUNDS = 300_000;
  private static final int SLOTS = 4;

  /// The checkpoint frees the tables of a flushed database just when memory is full of them.
  @Test
  void aSlotMayLoseItsLastTableWhileEvictionComesToIt() throws InterruptedException {
    Keyspace keyspace = new Keyspace(1, 7);
    Residence residence = new Residence(keyspace);
    RandomGenerator zeros = () -> 0;
    Thread checkpoint = Thread.ofPlatform().start(() -> makeAndFreeTables(keyspace));
    try {
      while (checkpoint.isAlive()) {
        assertThat(residence.evictSome(zeros, 0)).isZero();
      }
    } finally {
      checkpoint.join();
    }
  }

  private static void makeAndFreeTables(Keyspace keyspace) {
    for (int i = 0; i < ROUNDS; i++) {
      int slot = i % SLOTS;
      keyspace.locks().lock(slot);
      SlotTable table = keyspace.table(slot, keyspace.databases().space(0));
      keyspace.takeTables(slot, _ -> true);
      keyspace.locks().unlock(slot);
      keyspace.free(table);
    }
  }
}
