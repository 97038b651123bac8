package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.replay.EffectApplier;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Encoding;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A walk with SCAN, of which each step may meet another copy of the data: they order the keys of a
/// slot by seeds of their own.
class KeyspaceScanTest {

  private static final int KEYS = 3000;
  private static final int COUNT = 10;

  private final Keyspace one = copy(1);
  private final Keyspace other = copy(2);

  @AfterEach
  void free() {
    one.free();
    other.free();
  }

  @Test
  void aWalkShowsEachKeyOnceOnOneCopy() {
    List<Bytes> seen = new ArrayList<>();
    long cursor = 0;
    do {
      List<Bytes> step = new ArrayList<>();
      cursor = step(one, cursor, step);
      assertThat(step).hasSizeLessThanOrEqualTo(2 * COUNT);
      seen.addAll(step);
    } while (cursor != 0);
    assertThat(seen).hasSize(KEYS).doesNotHaveDuplicates();
  }

  @Test
  void aWalkThatGoesOnOnAnotherCopyMissesNoKey() {
    for (int steps = 1; steps < KEYS / COUNT; steps += 17) {
      Set<Bytes> seen = new HashSet<>();
      long cursor = 0;
      int done = 0;
      do {
        cursor = step(done++ < steps ? one : other, cursor, seen);
      } while (cursor != 0);
      assertThat(seen).as("after %d steps", steps).hasSize(KEYS);
    }
  }

  /// Whoever asks another copy each time comes to an end too, unless a slot is very large.
  @Test
  void aWalkBetweenTwoCopiesEnds() {
    Set<Bytes> seen = new HashSet<>();
    long cursor = 0;
    int steps = 0;
    do {
      cursor = step(steps % 2 == 0 ? one : other, cursor, seen);
      assertThat(++steps).isLessThan(KEYS);
    } while (cursor != 0);
    assertThat(seen).hasSize(KEYS);
  }

  private static long step(Keyspace keyspace, long cursor, Collection<Bytes> seen) {
    try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
      txn.begin(0, 0);
      return txn.scan().scan(cursor, COUNT, (key, kind, expiresAtMs) -> seen.add(key));
    }
  }

  /// Keys of slots of their own, and of some slots with hundreds.
  private static Keyspace copy(long hashSeed) {
    Keyspace keyspace = new Keyspace(1, hashSeed);
    try (OwnedTxn txn = OwnedTxn.unlogged(keyspace)) {
      EffectApplier applier = new EffectApplier(txn);
      for (int i = 0; i < KEYS; i++) {
        Bytes key = Bytes.utf8(i % 2 == 0 ? "{%d}%d".formatted(i % 10, i) : "key:" + i);
        applier.apply(
            i + 1,
            List.of(
                new EffectRecord.PutString(
                    0, key, Replaced.NOTHING, Encoding.EMBSTR, 0, Bytes.EMPTY)));
      }
    }
    return keyspace;
  }
}
