package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.effect.EffectDecoder;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.frame.FrameDescriptor;
import io.trivet.storage.frame.FrameTooLargeException;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.keyspace.NoRoomException;
import io.trivet.storage.keyspace.TableAudit;
import io.trivet.storage.log.EmptyLog;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.log.LogReader;
import io.trivet.storage.memory.Native;
import io.trivet.storage.page.PageLimits;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.Encoding;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.HashValue;
import io.trivet.storage.value.ListValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A frame is whole or it is not: what does not fit changes nothing, and what breaks off in the
/// middle is never logged (I15, I19).
class WholeFrameTest {

  private static final int MAX_FRAME_BYTES = 1 << 14;
  private static final int EPOCH = 1;
  private static final long NOW_MS = 1_700_000_000_000L;
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final Bytes LONG = Bytes.of(new byte[MAX_FRAME_BYTES * 2 / 3]);

  /// Under these a hash of some KB has pages, but is not copied by reference.
  private static final EncodingLimits WHOLE_COPIES =
      Workload.SMALL.with(96, new PageLimits(48, 64));

  private final List<LogFailedException> failures = new ArrayList<>();
  private final Keyspace keyspace = new Keyspace(2, 1);
  private GroupLog log;
  private OwnedTxn txn;

  @BeforeEach
  void open() throws IOException {
    log =
        EmptyLog.open(
            LogOptions.defaults().withRingBytes(1 << 20).withMaxFrameBytes(MAX_FRAME_BYTES),
            new LogListener() {
              @Override
              public void failed(LogFailedException cause) {
                failures.add(cause);
              }
            });
    keyspace.epoch(EPOCH);
    txn = new OwnedTxn(keyspace, log.appender());
  }

  @AfterEach
  void close() {
    txn.close();
    log.abandon();
    keyspace.free();
  }

  /// A long key costs its length once, however many members are added.
  @Test
  void aKeyStandsOnceForAllItsElements() throws IOException {
    Bytes key = Bytes.of(new byte[5000]);
    attempt(t -> {
      SetEditor set = t.edit(CollectionType.SET, key);
      for (int i = 0; i < 1000; i++) {
        set.add(Bytes.utf8("" + i));
        set.add(Bytes.utf8("" + i));
      }
    });

    assertThat(log.appendedSequence()).isBetween(5000L + 3 * 1000, 5000L + 7 * 1000);
    assertThat(lastFrame()).hasSize(1000).allMatch(effect -> effect.key().equals(key));
  }

  @Test
  void aResultOrCopyTakesRoomBeforeTheCommit() {
    HashValue hash = HashValue.create();
    hash.put(A, Bytes.of(new byte[1000]), WHOLE_COPIES);
    attempt(t -> {
      t.putCollection(A, hash, KeyspaceTxn.NEVER);
      long bytes = usedBytes();
      assertThat(bytes).isGreaterThanOrEqualTo(hash.residentBytes());
      t.copy(A, 0, B);
      assertThat(usedBytes() - bytes).isGreaterThanOrEqualTo(hash.residentBytes());
    });
  }

  @Test
  void whatAnUndoHoldsOfReplacedCollectionsNeedsRoom() {
    HashValue hash = HashValue.create();
    hash.put(A, Bytes.of(new byte[4000]), WHOLE_COPIES);
    Consumer<OwnedTxn> first = t -> t.putCollection(A, hash.copy(), KeyspaceTxn.NEVER);
    attempt(first.andThen(t -> t.copy(A, 0, B)));
    long usedBytes = usedBytes();
    keyspace.room((bytes, _) -> usedBytes() + bytes <= usedBytes);
    keyspace.spareHeapBytes(hash.heapBytes() * 3 / 2);
    Consumer<OwnedTxn> undone = OwnedTxn::keepUndo;

    attempt(
        undone
            .andThen(first)
            .andThen(t -> {
              assertThatThrownBy(() -> t.copy(A, 0, B)).isInstanceOf(NoRoomException.class);
              assertThatThrownBy(() -> first.accept(t)).isInstanceOf(NoRoomException.class);
              t.takeBack();
            }));

    assertThat(usedBytes()).isEqualTo(usedBytes);
    attempt(undone.andThen(first));
    attempt(undone.andThen(first));
  }

  @Test
  void whatDoesNotFitIsRefusedBeforeAnythingIsChanged() {
    attempt(t -> t.putString(A, LONG, NOW_MS + 1000));
    attempt(t -> t.putRange(B, 3 * MAX_FRAME_BYTES, A));
    ListValue list = ListValue.create();
    for (int i = 0; i < 3; i++) {
      list.pushLast(LONG, keyspace.limits());
    }
    long end = log.appendedSequence();

    refuse(t -> t.copy(B, 0, A));
    refuse(t -> t.move(B, 1, A));
    refuse(t -> t.putString(A, Bytes.of(new byte[MAX_FRAME_BYTES])));
    refuse(t -> t.putRange(A, 0, Bytes.of(new byte[MAX_FRAME_BYTES])));
    refuse(t -> t.putCollection(A, list, KeyspaceTxn.NEVER));
    refuse(t -> t.edit(CollectionType.HASH, Bytes.utf8("c")).put(LONG, LONG));

    assertThat(log.appendedSequence()).isEqualTo(end);
    attempt(t -> {
      assertThat(t.string(A)).isEqualTo(LONG);
      assertThat(t.expiresAtMs(A)).isEqualTo(NOW_MS + 1000);
      assertThat(t.stringLength(B)).isEqualTo(3 * MAX_FRAME_BYTES + 1);
      assertThat(t.exists(Bytes.utf8("c"))).isFalse();
    });
    assertThat(failures).isEmpty();
  }

  /// The second copy is one too many; the first is taken back, and so is everything else.
  @Test
  void aTransactionThatDoesNotFitLeavesNothingBehind() {
    attempt(t -> t.putString(A, LONG));
    attempt(t -> t.edit(CollectionType.ZSET, B).put(A, 1));
    long end = log.appendedSequence();

    refuse(t -> {
      t.keepUndo();
      t.edit(CollectionType.ZSET, B).put(A, 2);
      t.expireAt(B, NOW_MS + 5);
      t.edit(CollectionType.ZSET, B).remove(A);
      t.copy(A, 0, B);
      t.copy(A, 1, B);
    });

    assertThat(log.appendedSequence()).isEqualTo(end);
    attempt(t -> {
      assertThat(t.view(CollectionType.ZSET, B).scoreOr(A, 0)).isEqualTo(1);
      assertThat(t.expiresAtMs(B)).isEqualTo(KeyspaceTxn.NEVER);
      t.useDatabase(1);
      assertThat(t.exists(B)).isFalse();
    });
    assertThat(failures).isEmpty();
  }

  /// Large collections may take half of the heap, which has no room for copies of them.
  @Test
  void anUndoNeedsNoCopyOfACollectionThatIsMovedAndChanged() {
    ListValue list = ListValue.create();
    keyspace.limits(Workload.SMALL);
    for (int i = 0; i < 10; i++) {
      list.pushLast(Bytes.utf8("" + i), keyspace.limits());
    }
    attempt(t -> t.putCollection(A, list, NOW_MS + 1000));

    refuse(t -> {
      t.keepUndo();
      t.move(A, 0, B);
      assertThat(t.view(CollectionType.LIST, B)).isSameAs(list);
      t.edit(CollectionType.LIST, B).insertAt(4, B);
      t.putString(A, B);
      t.move(B, 0, A);
      t.edit(CollectionType.LIST, A).pop(true, 2);
      t.expireAt(A, KeyspaceTxn.NEVER);
      t.putString(B, Bytes.of(new byte[MAX_FRAME_BYTES]));
    });

    attempt(t -> {
      assertThat(t.view(CollectionType.LIST, A)).isSameAs(list);
      assertThat(t.expiresAtMs(A)).isEqualTo(NOW_MS + 1000);
      assertThat(t.exists(B)).isFalse();
    });
    assertThat(list.size()).isEqualTo(10);
    for (int i = 0; i < 10; i++) {
      assertThat(list.get(i)).isEqualTo(Bytes.utf8("" + i));
    }
    TableAudit.check(keyspace);
    assertThat(failures).isEmpty();
  }

  /// There is no undo for this one, so it must not go on.
  @Test
  void halfOfWhatDidNotFitFailsTheLog() {
    long end = log.appendedSequence();

    refuse(t -> {
      t.edit(CollectionType.LIST, A).pushLast(LONG);
      t.edit(CollectionType.LIST, B).pushLast(LONG);
    });

    assertThat(log.appendedSequence()).isEqualTo(end);
    assertThat(failures)
        .singleElement()
        .satisfies(e -> assertThat(e).hasMessageContaining("in memory but not in the log"));
  }

  /// The deletion of a key whose time has passed is a change of its own.
  @Test
  void anExpiredKeyIsDeletedByACommandThatIsRefused() {
    attempt(t -> t.putString(B, A, NOW_MS + 1));
    txn.begin(0, NOW_MS + 2);
    txn.lockAll();
    FrameTooLargeException refusal = new FrameTooLargeException(1, 1);

    assertThat(txn.exists(B)).isFalse();
    txn.breakOff(refusal);

    assertThat(txn.commit()).isPositive();
    txn.unlock();
    assertThat(failures).isEmpty();
  }

  /// What a damaged value throws in the middle of a change reaches neither the log nor a lock.
  @Test
  void anExceptionInTheMiddleOfAChangeFailsTheLog() {
    byte[] damaged = {2, (byte) 0xBF, 0}; // a string of 63 bytes where one is left
    attempt(
        t -> t.putCollection(A, HashValue.ofPacked(Encoding.LISTPACK, damaged), KeyspaceTxn.NEVER));
    long end = log.appendedSequence();

    assertThatThrownBy(() -> attempt(t -> t.edit(CollectionType.HASH, A).put(B, B)))
        .isInstanceOf(CorruptValueException.class);

    assertThat(log.appendedSequence()).isEqualTo(end);
    assertThat(failures).hasSize(1);
    assertThat(isLocked()).isFalse();
  }

  @Test
  void aCommitThatFailsHoldsNoLock() {
    keyspace.epoch(EPOCH + 1);

    assertThatThrownBy(() -> attempt(t -> t.putString(A, B)))
        .isInstanceOf(IllegalStateException.class);

    assertThat(failures).hasSize(1);
    assertThat(isLocked()).isFalse();
  }

  private long usedBytes() {
    return keyspace.heapBytes() + keyspace.nativeBytes();
  }

  private boolean isLocked() {
    for (int slot = 0; slot < Slot.COUNT; slot++) {
      if (!keyspace.locks().tryLock(slot)) {
        return true;
      }
      keyspace.locks().unlock(slot);
    }
    return false;
  }

  private void refuse(Consumer<OwnedTxn> work) {
    assertThatThrownBy(() -> attempt(work))
        .isInstanceOf(FrameTooLargeException.class)
        .hasMessageContaining("of at most " + MAX_FRAME_BYTES);
  }

  /// Runs something as a dispatcher does.
  private void attempt(Consumer<OwnedTxn> work) {
    txn.begin(0, NOW_MS);
    txn.lockAll();
    try {
      work.accept(txn);
    } catch (RuntimeException e) {
      txn.breakOff(e);
      throw e;
    } finally {
      txn.commit();
      txn.unlock();
    }
  }

  private List<EffectRecord> lastFrame() throws IOException {
    try (LogReader reader = log.reader(0, 1 << 16)) {
      int bytes = reader.read(Long.MAX_VALUE);
      byte[] payload = new byte[bytes - FrameDescriptor.HEADER_BYTES];
      Native.copyOut(reader.address() + FrameDescriptor.HEADER_BYTES, payload, 0, payload.length);
      return EffectDecoder.decode(ByteBuffer.wrap(payload));
    }
  }
}
