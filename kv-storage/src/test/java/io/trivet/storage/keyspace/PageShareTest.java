package io.trivet.storage.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// One large list beside many small keys, which take about as much memory together.
final class PageShareTest {
  private static final Bytes LIST = Bytes.utf8("list");
  private static final Bytes VALUE = Bytes.of(new byte[2_000]);
  private static final int KEYS = 3_000;
  private static final long BYTES = (long) KEYS * VALUE.length();

  private final SimCheckpoint node = new SimCheckpoint();
  private final Keyspace keyspace = node.recovery.keyspace();
  private final SplittableRandom random = new SplittableRandom(1);

  PageShareTest() throws IOException {}

  @BeforeEach
  void fill() throws IOException {
    for (int i = 0; i < KEYS; i++) {
      Bytes key = Bytes.utf8("key" + i);
      node.change(key.toString(), txn -> txn.putString(key, VALUE));
      node.change("list", txn -> txn.edit(CollectionType.LIST, LIST).pushLast(VALUE));
      if (i % 100 == 0) {
        node.commit();
      }
    }
    node.checkpoint();
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void bothGiveUpTheSamePartIfAllAreOld() {
    node.clock.advanceMs(3_600_000);
    evict(BYTES, 1);
    assertThat(keyspace.cooledKeys()).isBetween(KEYS * 4L / 10, KEYS * 6L / 10);
  }

  @Test
  void thePagesGoFirstIfTheKeysAreInUse() {
    evict(BYTES * 3 / 4, 50);
    assertThat(keyspace.cooledKeys()).isLessThan(KEYS / 20);
  }

  @Test
  void aDeletedCollectionOwesNothing() throws IOException {
    evict(BYTES / 10, 1);
    node.remove("list");
    node.checkpoint();
    node.evictAll();
    assertThat(keyspace.cooledKeys()).isEqualTo(KEYS);
    TableAudit.check(keyspace);
  }

  private void evict(long bytes, long pauseMs) {
    for (long left = bytes; left > 0; ) {
      node.clock.advanceMs(pauseMs);
      long freed = node.residence.evictUnused(random, node.clock.wallMs(), 5, 0);
      assertThat(freed).isPositive();
      left -= freed;
    }
  }
}
