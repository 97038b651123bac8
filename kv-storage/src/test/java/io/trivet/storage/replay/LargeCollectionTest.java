package io.trivet.storage.replay;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.trivet.storage.cold.BulkLoad;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.log.EmptyLog;
import io.trivet.storage.log.FrameVisitor;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.store.ModelStore;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import io.trivet.storage.value.ListValue;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A frame that puts a long list of short elements is read element by element, whether it is small
/// enough to be gathered with others or not: where a node could make the list, a start and a
/// standby can too.
class LargeCollectionTest {

  private static final Bytes KEY = Bytes.utf8("k");
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private final Keyspace source = new Keyspace(1, 1);
  private final Keyspace target = new Keyspace(1, 2);
  private GroupLog log;

  @BeforeEach
  void open() throws IOException {
    log = EmptyLog.open(LogOptions.defaults().withRingBytes(1 << 20));
    source.epoch(1);
  }

  @AfterEach
  void close() {
    log.abandon();
    source.free();
    target.free();
  }

  @Tag("simulations")
  @ParameterizedTest
  @ValueSource(ints = {500_000, 2_000_000})
  void aStartTakesWhatTheListTakes(int elements) throws IOException {
    long making = put(elements);
    BulkLoad loads =
        new BulkLoad(
            target, new ModelStore(new SplittableRandom(1)), Runnable::run, new SettableClock());
    try (LogReplay replay = new LogReplay(target, ReplayNeeds.atStart(target, 0), loads)) {
      applyTwice(
          elements,
          making,
          (sequence, epoch, wallTimeMs, address, bytes) -> {
            replay.frame(sequence, epoch, wallTimeMs, address, bytes);
            replay.finish();
          });
    }
  }

  @Tag("simulations")
  @ParameterizedTest
  @ValueSource(ints = {200_000, 2_000_000})
  void aStandbyTakesWhatTheListTakes(int elements) throws IOException {
    long making = put(elements);
    try (FrameApplier applier = new FrameApplier(target)) {
      applyTwice(
          elements,
          making,
          (sequence, _, wallTimeMs, address, bytes) ->
              applier.apply(sequence, wallTimeMs, address, bytes));
    }
  }

  /// Logs a list and returns the garbage that is made by pushing its elements.
  private long put(int elements) throws IOException {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    ListValue list = ListValue.create();
    for (int i = 0; i < elements; i++) {
      list.pushLast(Bytes.of(new byte[] {(byte) i}), EncodingLimits.defaults());
    }
    long making = THREADS.getCurrentThreadAllocatedBytes() - before;
    try (OwnedTxn txn = new OwnedTxn(source, log.appender())) {
      txn.begin(0, 0);
      txn.lockAll();
      txn.putCollection(KEY, list, KeyspaceTxn.NEVER);
      txn.commit();
      txn.unlock();
    }
    log.flush();
    return making;
  }

  /// The second time the list is there already: then nothing is read but lengths.
  private void applyTwice(int elements, long making, FrameVisitor visitor) throws IOException {
    assertThat(allocatedBy(visitor)).as("to make it").isLessThan(2 * making);
    assertThat(allocatedBy(visitor)).as("to pass it over").isLessThan(8L * elements);
    try (OwnedTxn txn = OwnedTxn.unlogged(target)) {
      txn.begin(0, 0);
      txn.lockAll();
      assertThat(txn.view(CollectionType.LIST, KEY))
          .extracting(ListValue::size)
          .isEqualTo(elements);
      txn.unlock();
    }
  }

  private long allocatedBy(FrameVisitor visitor) throws IOException {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    LogFrames.show(log, 0, log.appendedSequence(), visitor);
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }
}
