package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.key.Slot;
import io.trivet.storage.keyspace.ColdMissException;
import io.trivet.storage.memory.MemoryFullException;
import io.trivet.storage.txn.ColdPages;
import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.ListValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What reads a collection of several times `maxmemory` must not stop writes to other keys.
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class LongWalkTest {
  private static final int LIMIT_BYTES = 4 << 20;
  private static final int ELEMENTS = 800;
  private static final Bytes LIST = Bytes.utf8("{walk}list");
  private static final Bytes NEIGHBOR = Bytes.utf8("{walk}string");
  private static final int SLOT = Slot.of(LIST.array());
  private static final Bytes VALUE = Bytes.of(new byte[16 << 10]);

  @TempDir private Path directory;
  private TestNode node;
  private Storage storage;

  @BeforeEach
  void fill() throws IOException {
    node = TestNode.start(directory, StorageOptions.defaults().withMaxMemoryBytes(LIMIT_BYTES));
    storage = node.storage();
    for (int i = 0; i < ELEMENTS; i++) {
      awaitMemory();
      walk(txn -> txn.edit(CollectionType.LIST, LIST).pushLast(VALUE));
      storage.log().endBatch();
      storage.committed();
    }
  }

  @AfterEach
  void close() throws IOException {
    node.close();
  }

  /// The walk ends only after the writes. Its slot has unsaved changes, and a key that expires.
  @Test
  void checkpointsEvictionAndWritesContinueDuringAWalk() throws IOException {
    AtomicBoolean isWritten = new AtomicBoolean();
    CompletableFuture<Void> begun = new CompletableFuture<>();
    try (TestNode.Client client = node.client()) {
      client.put(NEIGHBOR, VALUE, node.nowMs() + 50);
      long sequence = storage.log().appendedSequence();
      Consumer<OwnedTxn> search =
          txn -> {
            begun.complete(null);
            while (!isWritten.get()) {
              assertThat(txn.view(CollectionType.LIST, LIST).indexOf(LIST)).isNegative();
            }
          };
      CompletableFuture<Void> walk =
          CompletableFuture.runAsync(() -> walk(search), Thread.ofPlatform().daemon()::start);
      begun.join();
      try {
        for (int i = 0; i < ELEMENTS; i++) {
          awaitMemory();
          client.put(Bytes.utf8("{other}" + i), VALUE);
        }
        assertThat(storage.checkpointNow(TestNode.TIMEOUT_MS).redoSequence())
            .isGreaterThan(sequence);
      } finally {
        isWritten.set(true);
      }
      walk.join();
    }
  }

  @Test
  void aWalkContinuesWhileOtherRequestsHoldAllMemory() {
    storage.keyspace().room((_, _) -> false);

    walk(txn -> {
      ListValue list = txn.view(CollectionType.LIST, LIST);
      assertThat(list.indexOf(LIST)).isNegative();
      assertThat(list.residentBytes()).isLessThan(2L * LIMIT_BYTES);
      assertThatThrownBy(() -> ColdPages.require(txn, list, list.paged().pages()::wantAll))
          .isInstanceOf(ColdMissException.class);
    });
  }

  private void awaitMemory() {
    CompletableFuture<MemoryFullException> end = new CompletableFuture<>();
    storage.awaitMemory(VALUE.length(), false, end::complete);
    assertThat((Object) end.join()).as("refusal").isNull();
  }

  private void walk(Consumer<OwnedTxn> work) {
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, node.nowMs());
      txn.lasting();
      txn.lock(SLOT);
      try {
        work.accept(txn);
      } finally {
        txn.commit();
        txn.unlock();
      }
    }
  }
}
