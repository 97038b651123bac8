package io.trivet.server.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.trivet.server.execute.WorkerPool;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.txn.OwnedTxn;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a task throws reaches the root of its thread, whoever runs it.
@Timeout(60)
class ThreadRootsTest {

  private final BlockingQueue<Throwable> heard = new LinkedBlockingQueue<>();
  private final ThreadRoots roots = new ThreadRoots((_, thrown) -> heard.add(thrown));

  @Test
  void anErrorOfAWorkerIsHeard() throws InterruptedException {
    Error error = new StackOverflowError();
    Keyspace keyspace = new Keyspace(1, 0);
    try (WorkerPool workers = new WorkerPool(1, roots, () -> OwnedTxn.unlogged(keyspace))) {
      workers.submit(_ -> {
        throw error;
      });
      assertThat(heard.take()).isSameAs(error);
    }
    keyspace.free();
  }

  @Test
  void anErrorOfAnEventLoopIsHeard() throws InterruptedException {
    Error error = new NoClassDefFoundError();
    IllegalStateException bug = new IllegalStateException("a bug");
    EventLoopGroup loops = new RootEventLoops(1, roots, NioIoHandler.newFactory());
    try {
      loops.execute(() -> {
        throw error;
      });
      assertThat(heard.take()).isSameAs(error);
      Runnable buggy =
          () -> {
            throw bug;
          };
      var _ = loops.schedule(buggy, 1, TimeUnit.MILLISECONDS);
      assertThat(heard.take()).isSameAs(bug);
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
  }

  @Test
  void workForAThreadThatHasEndedIsNoFailure() {
    Thread.currentThread().setUncaughtExceptionHandler((_, thrown) -> heard.add(thrown));
    try {
      RootTask.of(
              () -> {
                throw new RejectedExecutionException("the loop has ended");
              })
          .run();
      assertThat(heard).isEmpty();
    } finally {
      Thread.currentThread().setUncaughtExceptionHandler(null);
    }
  }
}
