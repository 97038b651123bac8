package io.trivet.storage.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.object.Chunk;
import io.trivet.storage.object.ObjectStore;
import io.trivet.storage.object.RepositoryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Reads and deletes overlap, stay bounded and keep their order.
final class ParallelRequestsTest {
  private static final int PARTS = 50;
  private static final int PART_BYTES = 10;
  private static final History HISTORY =
      new History("0-history", 0, 0, new FrameMark(0, PARTS * PART_BYTES, 1, 0, 0), List.of());

  private final MemoryStore objects = new MemoryStore();
  private final byte[] log = new byte[PARTS * PART_BYTES];

  @Test
  void partsAreFetchedInParallelOnceEachAndReadInOrder() throws IOException {
    GatedStore store = new GatedStore(Requests.PARALLEL);
    assertThat(archive(store).read(HISTORY, 0).readAllBytes()).isEqualTo(log);
    assertThat(store.requested).hasSize(PARTS).doesNotHaveDuplicates();
  }

  @Test
  void partsBeforeTheStartAreNotFetched() throws IOException {
    GatedStore store = new GatedStore(1);
    assertThat(archive(store).read(HISTORY, log.length - 15).readAllBytes()).hasSize(15);
    assertThat(store.requested).hasSize(2);
  }

  @Test
  void partsAreDeletedInParallel() throws IOException {
    LogArchive archive = archive(new GatedStore(Requests.PARALLEL));
    assertThat(archive.deleteBefore(HISTORY, 405)).isEqualTo(400);
    assertThat(objects.list("log/" + HISTORY.id())).hasSize(PARTS - 40);
  }

  @Test
  void chunksAreFetchedInParallelAndReadInOrder() throws IOException {
    Repository repository = new Repository(new GatedStore(2));
    List<Chunk> chunks = new ArrayList<>();
    for (byte value : new byte[] {3, 1, 3, 2}) {
      chunks.add(Chunk.of(new byte[] {value}));
      repository.put(chunks.getLast(), new byte[] {value});
    }
    assertThat(repository.read(chunks).readAllBytes()).containsExactly(3, 1, 3, 2);
  }

  /// An object beyond the window is fetched by the reader's own thread.
  @Test
  void windowIsBoundedByCountAndByBytes() throws IOException {
    assertThat(fetchedAhead(1)).isEqualTo(Requests.PARALLEL);
    assertThat(fetchedAhead(FetchWindow.WINDOW_BYTES / 3)).isEqualTo(3);
    assertThat(fetchedAhead(FetchWindow.WINDOW_BYTES * 2)).isEqualTo(1);
  }

  @Test
  void failureIsReportedOnlyWhenItsObjectIsRead() throws IOException {
    FetchWindow<Integer> window =
        new FetchWindow<>(
            List.of(0, 1),
            _ -> 1,
            index -> {
              if (index == 1) {
                throw new RepositoryException("corrupt");
              }
              return new byte[1];
            });
    assertThat(window.advanceTo(0)).hasSize(1);
    assertThatThrownBy(() -> window.advanceTo(1)).isInstanceOf(RepositoryException.class);
  }

  @Test
  void failedBatchEndsOnlyAfterAllItsRequests() {
    Queue<Integer> done = new ConcurrentLinkedQueue<>();
    assertThatThrownBy(() ->
            Requests.runAll(
                List.of(0, 1, 2),
                item -> {
                  if (item == 0) {
                    throw new IOException("refused");
                  }
                  done.add(item);
                }))
        .hasMessage("refused");
    assertThat(done).containsExactlyInAnyOrder(1, 2);
  }

  private static int fetchedAhead(long objectBytes) throws IOException {
    Thread reader = Thread.currentThread();
    FetchWindow<Integer> window =
        new FetchWindow<>(
            IntStream.range(0, PARTS).boxed().toList(),
            _ -> objectBytes,
            _ -> new byte[Thread.currentThread() == reader ? 0 : 1]);
    window.advanceTo(0);
    window.advanceTo(5);
    int ahead = 0;
    for (int i = 0; i < PARTS; i++) {
      ahead += window.peek(i).length;
    }
    return ahead;
  }

  private LogArchive archive(ObjectStore store) throws IOException {
    new SplittableRandom(1).nextBytes(log);
    LogArchive archive = new LogArchive(store);
    for (int from = 0; from < log.length; from += PART_BYTES) {
      archive.append(HISTORY.id(), from, Arrays.copyOfRange(log, from, from + PART_BYTES));
    }
    return archive;
  }

  /// Answers no get or delete until a number of them are in flight together.
  private final class GatedStore implements ObjectStore {
    private final Queue<String> requested = new ConcurrentLinkedQueue<>();
    private final CountDownLatch gate;

    GatedStore(int together) {
      gate = new CountDownLatch(together);
    }

    @Override
    public void put(String key, byte[] bytes) {
      objects.put(key, bytes);
    }

    @Override
    public byte @Nullable [] get(String key) throws IOException {
      pass(key);
      return objects.get(key);
    }

    @Override
    public SortedMap<String, Long> sizes(String folder) {
      return objects.sizes(folder);
    }

    @Override
    public void delete(String key) throws IOException {
      pass(key);
      objects.delete(key);
    }

    @Override
    public String place() {
      return objects.place();
    }

    private void pass(String key) throws IOException {
      requested.add(key);
      gate.countDown();
      try {
        if (!gate.await(20, TimeUnit.SECONDS)) {
          throw new IOException("too few requests are in flight together");
        }
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
    }
  }
}
