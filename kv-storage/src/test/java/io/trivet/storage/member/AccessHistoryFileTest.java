package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.KeyHash;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.AccessClock;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.upkeep.EvictionPolicy;
import io.trivet.storage.upkeep.HousekeepingOptions;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A clean shutdown keeps a cache's access statistics, and a damaged file stops no start.
class AccessHistoryFileTest {
  private static final Bytes KEY = Bytes.utf8("key");

  private final SettableClock clock = new SettableClock(1_700_000_000_000L);

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFrequencyOfAKeySurvivesUnlessTheFileIsDamaged(boolean isDamaged) throws IOException {
    Storage first = open();
    first.beginEpoch(1);
    try (OwnedTxn txn = first.transaction()) {
      txn.begin(0, clock.wallMs());
      txn.lock(Slot.of(KEY.array()));
      txn.putString(KEY, KEY);
      txn.frequency(KEY, 77);
      txn.commit();
      txn.unlock();
    }
    AccessHistoryFile.save(directory, first, clock.wallMs());
    first.close();
    Path file = directory.resolve(AccessHistoryFile.NAME);
    byte[] bytes = Files.readAllBytes(file);
    assertThat(bytes).hasSize(21);
    bytes[16] ^= (byte) (isDamaged ? 1 : 0);
    Files.write(file, bytes);
    clock.advanceMs(3_600_000);

    try (Storage next = open()) {
      AccessClock access = next.keyspace().accessClock();
      int bits =
          access.loaded(0, KeyHash.of(KEY.array(), next.keyspace().hashSeed()), clock.wallMs());
      assertThat(access.frequency(bits, clock.wallMs())).isEqualTo(isDamaged ? 5 : 77);
      assertThat(file).doesNotExist();
    }
  }

  private Storage open() throws IOException {
    StorageOptions options =
        StorageOptions.defaults()
            .withLog(LogOptions.defaults().withRingBytes(1 << 16).withSegmentBytes(1 << 16));
    Storage storage =
        Storage.open(directory, options, clock, new SplittableRandom(1), new StorageListener() {});
    storage.housekeeping(HousekeepingOptions.defaults().withPolicy(EvictionPolicy.ALLKEYS_LFU));
    storage.keyspace().accessClock().countFrequency(true, 10, 1);
    return storage;
  }
}
