package io.trivet.storage.digest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.effect.DigestRange;
import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreCursor;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.StateDigest;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A standby's applier does not walk a large collection for a digest.
final class BackgroundDigestTest {

  private static final Bytes KEY = Bytes.utf8("list");
  private static final long MARK = 7;

  private final Thread applier = Thread.currentThread();
  private final CompletableFuture<Void> mayRead = new CompletableFuture<>();
  private final AtomicInteger applierReads = new AtomicInteger();
  private final AtomicInteger backgroundReads = new AtomicInteger();
  private final AtomicInteger openCursors = new AtomicInteger();
  private final SimCheckpoint node = new SimCheckpoint();
  private final DigestComparison comparison;
  private final EffectRecord.DigestMark mark;
  private final StateDigest expected;

  BackgroundDigestTest() throws IOException {
    for (int batch = 0; batch < 30; batch++) {
      push(100);
      node.commit();
    }
    node.checkpoint();
    node.evictAll();
    Keyspace keyspace = node.recovery.keyspace();
    DigestRange range =
        new DigestRange(Slot.of(KEY.array()), keyspace.hashSeed(), 0, DigestRange.ORDER_END);
    mark = new EffectRecord.DigestMark(range);
    try (SlotDigester digester = new SlotDigester(keyspace, node.store);
        SlotDigester.Begun begun = digester.begin(range)) {
      expected = begun.finish();
    }
    comparison =
        new DigestComparison(keyspace, gated(CheckpointStore.class, node.store), Thread::new);
  }

  @AfterEach
  void close() {
    mayRead.complete(null);
    comparison.close();
    node.close();
    assertThat(openCursors).hasValue(0);
  }

  @Test
  void laterFramesAreAppliedDuringTheWalkAndDoNotCount() throws IOException {
    comparison.mark(MARK, mark);
    assertThat(applierReads).hasValueLessThan(1_000);
    push(1);
    node.checkpoint();
    mayRead.complete(null);

    comparison.sum(new EffectRecord.DigestSum(MARK, expected.keys(), expected.sum()));

    assertThat(comparison.comparedSlots()).isOne();
  }

  @Test
  void aDifferenceIsStillFoundAtTheSum() throws IOException {
    comparison.mark(MARK, mark);
    mayRead.complete(null);

    assertThatThrownBy(
            () -> comparison.sum(new EffectRecord.DigestSum(MARK, 1, expected.sum() + 1)))
        .isInstanceOf(CopyDiffersException.class);
  }

  @Test
  void aMarkWithoutASumIsGivenUpAtTheNextMark() throws IOException {
    mayRead.complete(null);
    comparison.mark(MARK, mark);
    comparison.mark(MARK + 1, mark);
    assertThat(openCursors).hasValueLessThan(2);

    comparison.sum(new EffectRecord.DigestSum(MARK + 1, expected.keys(), expected.sum()));

    assertThat(comparison.comparedSlots()).isOne();
  }

  @Test
  void aCancelledDigestStopsAfterOnePart() throws IOException {
    comparison.mark(MARK, mark);
    new Thread(this::allowReadsOnceTheApplierWaits).start();

    comparison.forget();

    assertThat(backgroundReads).hasValueLessThan(applierReads.get() / 10);
    assertThat(openCursors).hasValue(0);
  }

  private void allowReadsOnceTheApplierWaits() {
    while (!mayRead.isDone() && applier.getState() != Thread.State.WAITING) {
      LockSupport.parkNanos(100_000);
    }
    mayRead.complete(null);
  }

  private void push(int count) throws IOException {
    Bytes element = Bytes.utf8("e".repeat(3_000));
    node.attempt(
        KEY,
        KEY,
        txn ->
            Collections.nCopies(count, element)
                .forEach(txn.edit(CollectionType.LIST, KEY)::pushLast),
        false);
  }

  /// The store, or one of its cursors, which other threads can use only after `mayRead`.
  private <T> T gated(Class<T> type, Object target) {
    InvocationHandler handler =
        (_, method, arguments) -> {
          String name = method.getName();
          if (!Thread.currentThread().equals(applier)) {
            mayRead.join();
            backgroundReads.addAndGet(name.equals("value") ? 1 : 0);
          } else if (name.equals("value")) {
            applierReads.incrementAndGet();
          }
          openCursors.addAndGet(name.equals("cursor") ? 1 : name.equals("close") ? -1 : 0);
          Object result = method.invoke(target, arguments);
          return result instanceof StoreCursor ? gated(StoreCursor.class, result) : result;
        };
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
