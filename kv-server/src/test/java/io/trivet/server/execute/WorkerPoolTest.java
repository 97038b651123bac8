package io.trivet.server.execute;

import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.txn.OwnedTxn;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WorkerPoolTest {

  @Test
  void severalMayWaitAtOnceForWhatWasSubmitted() throws Exception {
    Keyspace keyspace = new Keyspace(1, 0);
    WorkerPool workers = new WorkerPool(4, Thread::new, () -> OwnedTxn.unlogged(keyspace));
    CompletableFuture<?>[] ends =
        IntStream.range(0, 10_000)
            .parallel()
            .mapToObj(_ -> workers.finishSubmitted().toCompletableFuture())
            .toArray(CompletableFuture[]::new);
    CompletableFuture.allOf(ends).get(20, TimeUnit.SECONDS);
    workers.close(); // it would wait for ever for workers that wait for each other
    keyspace.free();
  }
}
