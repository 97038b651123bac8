package io.trivet.storage.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.cold.Residence;
import io.trivet.storage.gc.HolderFile;
import io.trivet.storage.gc.ListCache;
import io.trivet.storage.gc.PackSet;
import io.trivet.storage.gc.ReferenceList;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.pack.Pack;
import io.trivet.storage.pack.PackId;
import io.trivet.storage.pack.TieredStore;
import io.trivet.storage.repository.MemoryStore;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.store.StoreBatch;
import io.trivet.storage.store.StoreKey;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Parallel uploads of a copy with six packs of values.
@Timeout(60)
final class SweepTest {
  private static final int PACKS = 6;
  private static final int VALUE_BYTES = Pack.USUAL_BYTES / 2;
  private static final int PERMITS = 3;

  private final MemoryStore bucket = new MemoryStore();
  private final Keyspace keyspace = new Keyspace(1, 1);
  private final SettableClock clock = new SettableClock();
  private volatile UploadHook beforeUpload = _ -> {};
  @TempDir private Path directory;
  private Tier tier;
  private Copy copy;

  private interface UploadHook {
    void accept(PackId pack) throws IOException;
  }

  @BeforeEach
  void open() throws IOException {
    TierOptions options = new TierOptions(1, 0, 1_000, 60_000, 0);
    tier =
        new Tier(
            new HookedStore(),
            "n1",
            directory,
            () -> options,
            clock,
            Thread.ofPlatform().daemon().factory());
    tier.transferPermits().drainPermits();
    tier.transferPermits().release(PERMITS);
    copy = new Copy("first");
  }

  @AfterEach
  void close() {
    tier.close();
    keyspace.free();
  }

  @Test
  void uploadsOverlap() throws IOException {
    CompletableFuture<Boolean> fourthBegan = new CompletableFuture<>();
    beforeUpload =
        pack -> {
          if (pack.number() == 2 * PERMITS) {
            fourthBegan.complete(true);
          }
          fourthBegan.orTimeout(20, TimeUnit.SECONDS).join();
        };

    copy.sweepAll(() -> false);

    assertThat(copy.packs()).hasSize(PACKS);
    assertThat(tier.transferPermits().availablePermits()).isEqualTo(PERMITS);
    copy.assertValues();
  }

  @Test
  void sweepNeedsNoPermit() throws IOException {
    tier.transferPermits().drainPermits();

    copy.sweepAll(() -> false);

    assertThat(copy.packs()).hasSize(PACKS);
    assertThat(tier.transferPermits().availablePermits()).isZero();
  }

  @Test
  void runningUploadsCountTowardsTheGoal() throws IOException {
    assertThat(copy.sweep.free(3L * VALUE_BYTES, RowChoice.Use.HOT, true, () -> false)).isTrue();

    assertThat(copy.packs()).hasSize(2);
  }

  @Test
  void failedUploadLeavesItsValuesLocal() throws IOException {
    beforeUpload =
        pack -> {
          if (pack.number() == 2) {
            throw new IOException("refused");
          }
        };

    assertThatThrownBy(() -> copy.sweepAll(() -> false)).hasMessageContaining("refused");

    assertThat(copy.packs()).hasSize(1);
    assertThat(tier.transferPermits().availablePermits()).isEqualTo(PERMITS);
    copy.assertValues();
  }

  /// O4: the collector would delete a pack that no list names.
  @Test
  void listOfANewSeriesNamesThePacksThatWereUploading() throws IOException {
    copy.leaveNames(2);

    copy.sweepAll(() -> false);

    PackSet listed = ReferenceList.current(tier.lists().all()).getFirst().holdings().all();
    assertThat(copy.packs().stream().map(PackId::series).distinct()).hasSize(2);
    assertThat(copy.packs()).hasSize(PACKS).allMatch(listed::contains);
  }

  @Test
  void standbyStopsUploadingOnceItsPrimaryDoes() throws IOException {
    Copy standby = new Copy("second");
    assertThat(standby.sharing.pollNewPacks()).isFalse();
    copy.sweepAll(() -> false);
    clock.advanceMs(1_000);

    standby.sweepAll(standby.sharing::pollNewPacks);

    assertThat(standby.packs()).hasSize(1);
    standby.assertValues();
  }

  @Test
  void standbyFindsTheLastPacksOfAFinishedSeries() throws IOException {
    Copy standby = new Copy("second");
    assertThat(standby.sharing.pollNewPacks()).isFalse();
    copy.leaveNames(PACKS);
    copy.sweepAll(() -> false);
    copy.references.nameFor(new byte[0], true);
    clock.advanceMs(1_000);

    assertThat(standby.sharing.pollNewPacks()).isTrue();
  }

  @Test
  void stoppedNodeReleasesOnlyTheCopiesThatItDeletes() throws IOException {
    Copy kept = new Copy("second");
    copy.sweepAll(() -> false);
    tier.close();

    tier.releaseAfterClose(() -> HolderFile.deleteAndRelease(directory.resolve("first")));

    assertThat(ReferenceList.current(new ListCache(bucket).all()))
        .extracting(ReferenceList::name)
        .containsExactly(kept.references.list());
  }

  private static byte[] key(int number) {
    byte[] prefix = new StoreKey().pieces(0, 0, new byte[] {'k'}, 1).copy();
    return new StoreKey().piece(prefix, number).copy();
  }

  private static byte[] value(int number) {
    byte[] value = new byte[VALUE_BYTES];
    Arrays.fill(value, (byte) number);
    return value;
  }

  /// Has no WAL and no checkpointer.
  private final class Copy {
    final TieredStore store;
    final References references;
    final Sweep sweep;
    final PackSharing sharing;

    Copy(String name) throws IOException {
      ModelStore local = new ModelStore(new SplittableRandom(1));
      StoreBatch batch = new StoreBatch();
      for (int number = 0; number < 2 * PACKS; number++) {
        batch.put(key(number), value(number));
      }
      local.create(batch);
      store = (TieredStore) TieredStore.wrap(local.open(), tier.reader(), false);
      store.rows().setLocation(bucket.place());
      TieredCopy parts =
          new TieredCopy(
              1,
              directory.resolve(name),
              store,
              keyspace,
              null,
              null,
              null,
              null,
              null,
              null,
              null,
              null,
              null);
      references = new References(tier, parts);
      references.update();
      RowChoice choice = new RowChoice(store.rows(), new Residence(keyspace));
      StubWriter stubs = new StubWriter(parts);
      Transfers transfers = new Transfers(tier, new TierLoop());
      sweep = new Sweep(choice, references, stubs, transfers, _ -> false);
      sharing = new PackSharing(parts, choice, references, stubs, transfers);
    }

    void leaveNames(int count) throws IOException {
      for (int left = PackId.PER_SERIES / 2; left > count; left--) {
        references.nameFor(new byte[0], true);
      }
    }

    void sweepAll(Sweep.Interruption interruption) throws IOException {
      sweep.free(Integer.MAX_VALUE, RowChoice.Use.HOT, true, interruption);
    }

    Set<PackId> packs() {
      return store.rows().catalog().packs().keySet();
    }

    void assertValues() throws IOException {
      for (int number = 0; number < 2 * PACKS; number++) {
        assertThat(Arrays.mismatch(store.get(key(number)), value(number))).isEqualTo(-1);
      }
    }
  }

  private final class HookedStore implements ObjectStore {
    @Override
    public void put(String key, byte[] bytes) throws IOException {
      PackId pack = PackId.parse(key.substring(key.indexOf('/') + 1));
      if (pack != null) {
        beforeUpload.accept(pack);
      }
      bucket.put(key, bytes);
    }

    @Override
    public byte @Nullable [] get(String key) {
      return bucket.get(key);
    }

    @Override
    public SortedMap<String, Long> sizes(String folder) {
      return bucket.sizes(folder);
    }

    @Override
    public void delete(String key) {
      bucket.delete(key);
    }

    @Override
    public String place() {
      return bucket.place();
    }
  }
}
