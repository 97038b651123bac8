package io.trivet.storage.draft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.keyspace.ColdKey;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.reservation.Claims;
import io.trivet.storage.reservation.DatabaseKey;
import io.trivet.storage.reservation.LockMode;
import io.trivet.storage.reservation.Reservation;
import io.trivet.storage.reservation.ReservedException;
import io.trivet.storage.store.CheckpointManifest;
import io.trivet.storage.txn.ChunkReader;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.txn.StagedValues;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A draft whose keys do not fit in memory together is applied in frames that do, also across
/// restarts (T10, T14).
final class DraftBatchesTest {
  private static final int BATCH_BYTES = 100_000;
  private static final List<Bytes> KEYS =
      IntStream.range(0, 80).mapToObj(i -> Bytes.utf8("{a}" + i)).toList();
  private static final Bytes VALUE = Bytes.utf8("v".repeat(7_000));
  private static final Bytes X = Bytes.utf8("x");
  private static final long LATER_MS = 4_000_000_000_000L;

  enum Change {
    DELETE,
    OVERWRITE,
    EXPIRE,
    APPEND,
    GROW,
    EDIT_PACKED,
    EDIT_PAGED,
    ADOPT_STAGED
  }

  private final Draft draft = new Draft(1 << 20);
  private final Map<Bytes, Bytes> stagedNames = new HashMap<>();
  private Reservation held;
  private SimCheckpoint node = new SimCheckpoint();

  DraftBatchesTest() throws IOException {}

  @AfterEach
  void close() {
    draft.close();
    node.close();
  }

  @ParameterizedTest
  @EnumSource
  void neitherABatchNorItsReplayNeedsMoreThanItsLimit(Change change) throws IOException {
    prepare(change);
    long position = 0;
    int frames = 0;
    do {
      DraftBatches batches = Draft.decode(draft.encode()).batches(reserve());
      batches.resumeAt(position);
      run(txn -> batches.applyNext(txn, BATCH_BYTES));
      batches.advance();
      position = batches.isPartlyApplied() ? batches.nextPosition() : 0;
      node.commit();
      if (frames++ == 1) {
        node = node.restart(0);
      }
      assertBounded();
      node.checkpoint();
      node.evictAll();
    } while (position > 0);

    assertThat(frames).isGreaterThan(3);
    for (Bytes key : KEYS) {
      node.attempt(
          key,
          key,
          txn -> {
            txn.inspect();
            assertThat(isApplied(change, txn, key)).isTrue();
          },
          false);
    }
  }

  @Test
  void aStandbyServesNoReadWhileADraftIsPartlyApplied() throws IOException {
    Consumer<OwnedTxn> read =
        txn -> {
          txn.readOnly();
          txn.lockAll();
          assertThat(txn.exists(X)).isFalse();
        };
    run(txn -> {
      txn.lockAll();
      new TransactionRecords(txn).put(X, X);
    });
    run(read);
    run(txn -> {
      txn.lockAll();
      TransactionRecords.ofProgress(txn).put(X, X);
    });
    assertThatThrownBy(() -> run(read)).isInstanceOf(ReservedException.class);
    node.checkpoint();
    node = node.restart(0);
    assertThatThrownBy(() -> run(read)).isInstanceOf(ReservedException.class);
    run(txn -> {
      txn.lockAll();
      TransactionRecords.ofProgress(txn).remove(X);
    });
    run(read);
  }

  /// A single node of an earlier release would serve the half that is applied.
  @Test
  void aProgressRecordNeedsManifestFormat4() throws IOException {
    run(txn -> {
      txn.lockAll();
      new TransactionRecords(txn).put(X, X);
    });
    node.checkpoint();
    assertThat(CheckpointManifest.read(node.store).rowVersion()).isEqualTo(3);
    run(txn -> {
      txn.lockAll();
      TransactionRecords.ofProgress(txn).put(X, X);
    });
    node.checkpoint();
    assertThat(CheckpointManifest.read(node.store).rowVersion()).isEqualTo(4);
  }

  @Test
  void belowPeerVersion4ADraftKnowsWhatItsOneFrameNeeds() throws IOException {
    prepare(Change.DELETE);
    assertThat(draft.singleFrameBytes()).isEqualTo((KEYS.size() - 1L) * VALUE.length());
  }

  private void prepare(Change change) throws IOException {
    for (Bytes key : KEYS) {
      node.attempt(key, key, txn -> create(change, txn, key), false);
    }
    node.checkpoint();
    Reservation holder = reserve();
    for (Bytes key : KEYS) {
      Claims scope = Claims.of(new DatabaseKey(0, key), LockMode.EXCLUSIVE);
      run(txn ->
          draft.step(
              txn,
              holder,
              scope,
              () -> {
                make(change, txn, key);
                return true;
              }));
    }
    node = node.restart(0);
  }

  private void create(Change change, OwnedTxn txn, Bytes key) {
    switch (change) {
      case GROW -> txn.putString(key, X);
      case EDIT_PACKED -> txn.edit(CollectionType.HASH, key).put(key, VALUE);
      case EDIT_PAGED ->
          KEYS.forEach(field -> txn.edit(CollectionType.HASH, key).put(field, VALUE.slice(0, 200)));
      case ADOPT_STAGED -> {
        txn.putString(key, VALUE);
        ChunkReader reader = new ChunkReader(txn, key);
        StagedValues staged = new StagedValues(txn);
        stagedNames.put(key, staged.newName(new DatabaseKey(0, key)));
        staged.append(stagedNames.get(key), reader.read(0, reader.cellCount(), BATCH_BYTES));
        txn.remove(key);
      }
      default -> txn.putString(key, VALUE);
    }
  }

  private void make(Change change, OwnedTxn txn, Bytes key) {
    switch (change) {
      case DELETE -> txn.remove(key);
      case ADOPT_STAGED -> new StagedValues(txn).adopt(stagedNames.get(key), KeyspaceTxn.NEVER);
      case OVERWRITE -> txn.putString(key, X);
      case EXPIRE -> txn.expireAt(key, LATER_MS);
      case APPEND, GROW -> txn.putRange(key, VALUE.length(), X);
      case EDIT_PACKED, EDIT_PAGED -> txn.edit(CollectionType.HASH, key).put(X, X);
    }
  }

  private static boolean isApplied(Change change, KeyspaceTxn txn, Bytes key) {
    return switch (change) {
      case DELETE -> !txn.exists(key);
      case ADOPT_STAGED -> VALUE.equals(txn.string(key));
      case OVERWRITE -> X.equals(txn.string(key));
      case EXPIRE -> txn.expiresAtMs(key) == LATER_MS && VALUE.equals(txn.string(key));
      case APPEND, GROW -> txn.stringLength(key) == VALUE.length() + 1;
      case EDIT_PACKED, EDIT_PAGED -> X.equals(txn.view(CollectionType.HASH, key).get(X));
    };
  }

  private Reservation reserve() {
    if (held != null) {
      held.release();
    }
    held = node.recovery.keyspace().reservations().restore(Claims.ofShard(LockMode.EXCLUSIVE));
    return held;
  }

  private void assertBounded() {
    assertThat(node.recovery.keyspace().nativeBytes()).isLessThan(BATCH_BYTES * 5 / 4);
  }

  private void run(Consumer<OwnedTxn> work) throws IOException {
    OwnedTxn txn = node.txn();
    while (true) {
      List<ColdKey> missed;
      txn.begin(0, node.clock.wallMs());
      try {
        work.accept(txn);
        return;
      } catch (ColdMissException miss) {
        txn.breakOff(miss);
        missed = miss.keys();
      } finally {
        txn.commit();
        txn.unlock();
      }
      node.coldReader.loadNow(missed);
      assertBounded();
    }
  }
}
