package io.trivet.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.keyspace.ColdKeys;
import io.trivet.storage.txn.KeyspaceScan;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Walks over keys of which most are only in the store: what a step costs depends on what it is
/// asked for, not on what there is.
class ColdScanTest {

  private static final int KEYS = 5000;
  private static final long COUNT = 10;

  private int rowsRead;

  @Test
  void aStepReadsAboutAsManyRowsAsItIsAskedFor() throws IOException {
    try (SimCheckpoint node = cold();
        OwnedTxn txn = OwnedTxn.unlogged(node.recovery.keyspace())) {
      txn.begin(0, node.clock.wallMs());
      KeyspaceScan scan = txn.scan();
      Set<Bytes> seen = new HashSet<>();
      long cursor = 0;
      int shown = 0;
      do {
        List<Bytes> step = new ArrayList<>();
        rowsRead = 0;
        cursor = scan.scan(cursor, COUNT, (key, kind, expiresAtMs) -> step.add(key));
        assertThat(step.size()).as("keys of a step").isLessThanOrEqualTo(2 * (int) COUNT);
        assertThat(rowsRead).as("rows read").isLessThanOrEqualTo(4 * (int) COUNT);
        seen.addAll(step);
        shown += step.size();
      } while (cursor != 0);
      assertThat(seen).hasSize(KEYS);
      assertThat(shown).as("each is shown once").isEqualTo(KEYS);
    }
  }

  @Test
  void aRandomKeyCostsAFewRows() throws IOException {
    try (SimCheckpoint node = cold();
        OwnedTxn txn = OwnedTxn.unlogged(node.recovery.keyspace())) {
      txn.begin(0, node.clock.wallMs());
      SplittableRandom random = new SplittableRandom(5);
      Set<Bytes> chosen = new HashSet<>();
      for (int i = 0; i < 100; i++) {
        rowsRead = 0;
        chosen.add(txn.scan().randomKey(random));
        assertThat(rowsRead).isLessThan(100);
      }
      assertThat(chosen).doesNotContainNull().hasSizeGreaterThan(80);
    }
  }

  /// A node with keys of one slot, of which a few are in memory, some of these deleted or new.
  private SimCheckpoint cold() throws IOException {
    SimCheckpoint node = new SimCheckpoint();
    for (int i = 0; i < KEYS; i++) {
      node.set("{tenant}" + i, "value");
    }
    node.checkpoint();
    node.evictAll();
    for (int i = 0; i < KEYS; i += 100) {
      assertThat(node.get("{tenant}" + i)).isEqualTo("value");
      node.remove("{tenant}" + (i + 1));
      node.set("{tenant}new" + i, "value");
    }
    ColdKeys stored = node.coldReader;
    node.recovery
        .keyspace()
        .coldKeys((space, slot, fromOrder, toOrder, visitor) ->
            stored.visit(
                space,
                slot,
                fromOrder,
                toOrder,
                (order, key, kind, expiresAtMs) -> {
                  rowsRead++;
                  return visitor.key(order, key, kind, expiresAtMs);
                }));
    return node;
  }
}
