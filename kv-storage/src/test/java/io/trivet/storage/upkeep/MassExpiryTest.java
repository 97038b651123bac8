package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.HashEditor;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Many keys that expire at the same time.
class MassExpiryTest {
  private final SimCheckpoint node;
  private final Keyspace keyspace;
  private final OwnedTxn txn;
  private final ExpiryCycle cycle;
  private final long dueMs;

  MassExpiryTest() throws IOException {
    node = new SimCheckpoint();
    keyspace = node.recovery.keyspace();
    txn = new OwnedTxn(keyspace, node.log().appender());
    cycle = new ExpiryCycle(keyspace, txn, node.log(), node.store, node.coldReader);
    dueMs = node.clock.wallMs() + 10_000;
  }

  @AfterEach
  void close() {
    txn.close();
    node.close();
  }

  @Test
  void keysOfOneSlotExpireSeveralToAFrame() throws IOException {
    fill(200);
    node.set("{t}stays", "1");
    Set<Long> frames = new HashSet<>();
    assertThat(cycle.stepInMemory(dueMs)).isEqualTo(200);
    for (int i = 0; i < 200; i++) {
      Bytes key = Bytes.utf8("{t}" + i);
      node.change("{t}" + i, reader -> frames.add(reader.version(key)));
    }
    assertThat(frames).hasSizeBetween(200 / 32, 200 / 16);
    assertThat(keyspace.expiredKeys()).isEqualTo(200);
    assertThat(keyspace.size(0)).isEqualTo(1);
  }

  /// Fewer would make the housekeeping sleep for a tick after each step.
  @Test
  void aStepExpiresAThousandKeysOnDisk() throws IOException {
    fill(1_100);
    node.checkpoint();
    node.evictAll();
    assertThat(cycle.stepInStore(dueMs)).isBetween(1_000, 1_099);
    cycle.stepInStore(dueMs);
    assertThat(keyspace.size(0)).isZero();
  }

  @Test
  void reservedKeysExpireOnlyAfterTheirRelease() throws IOException {
    fill(3);
    Bytes hash = Bytes.utf8("{t}hash");
    node.change(
        "{t}hash",
        writer -> {
          HashEditor editor = writer.edit(CollectionType.HASH, hash);
          editor.put(hash, hash);
          editor.expireAt(hash, dueMs);
        });
    Claims claims = Claims.of(new DatabaseKey(0, Bytes.utf8("{t}1")), LockMode.SHARED);
    claims.add(new DatabaseKey(0, hash), LockMode.SHARED);
    Reservation reservation = keyspace.reservations().tryReserve(claims);
    cycle.stepInMemory(dueMs);
    node.checkpoint();
    cycle.stepInStore(dueMs);
    assertThat(keyspace.size(0)).isEqualTo(2);
    reservation.release();
    cycle.stepInMemory(dueMs);
    assertThat(keyspace.size(0)).isZero();
  }

  private void fill(int keys) throws IOException {
    for (int i = 0; i < keys; i++) {
      Bytes key = Bytes.utf8("{t}" + i);
      node.change("{t}" + i, writer -> writer.putString(key, key, dueMs));
    }
    node.commit();
  }
}
