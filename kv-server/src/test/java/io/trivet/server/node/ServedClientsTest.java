package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.trivet.server.config.Transport;
import io.trivet.server.execute.WorkerPool;
import io.trivet.server.member.ServedClients;
import io.trivet.server.net.IoTransport;
import io.trivet.server.net.Listener;
import io.trivet.server.pubsub.PrimaryAnnouncement;
import io.trivet.server.view.PauseControl;
import io.trivet.storage.keyspace.Keyspace;
import io.trivet.storage.txn.OwnedTxn;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What a change of the primary waits for.
@Timeout(60)
final class ServedClientsTest {
  private static final int LOOPS = 2;

  private final IoTransport io = IoTransport.of(Transport.NIO);
  private final EventLoopGroup loops = io.eventLoops(LOOPS, Thread::new);
  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final Listener listener = node.listener(io, loops);
  private final Keyspace keyspace = new Keyspace(1, 0);
  private final WorkerPool workers =
      new WorkerPool(2, Thread::new, () -> OwnedTxn.unlogged(keyspace));
  private final CountDownLatch end = new CountDownLatch(1);
  private final ServedClients clients =
      new ServedClients(
          listener,
          workers,
          node.access().pauses(),
          new PrimaryAnnouncement(node.access().channels(), "main"),
          () -> {},
          "n1");

  @AfterEach
  void close() {
    end.countDown();
    workers.close();
    keyspace.free();
    listener.close();
    node.close();
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  @Test
  void commandsHaveEndedWhenTheirWorkersHaveAndTheLoopsHaveTheirAnswers() {
    AtomicInteger answers = new AtomicInteger();
    workers.submit(_ -> {
      awaitEnd();
      loops.forEach(loop -> loop.execute(answers::incrementAndGet));
    });
    CompletableFuture<?> finished = clients.finishCommands().toCompletableFuture();
    for (int i = 0; i < 3; i++) {
      clients.passLoops().toCompletableFuture().join();
    }
    assertThat(finished).isNotDone();
    end.countDown();
    finished.join();
    assertThat(answers).hasValue(LOOPS);
  }

  @Test
  void anOperatorsPauseOutlastsAHandOver() {
    node.connect().ask("CLIENT", "PAUSE", "1000", "WRITE");
    clients.pause(PauseControl.Scope.DATA, 10_000);
    NodeClient reader = node.connect();
    NodeClient writer = node.connect();
    assertThat(reader.ask("GET", "k")).isEmpty();
    assertThat(writer.ask("SET", "k", "v")).isEmpty();
    clients.resume();
    assertThat(reader.take()).isEqualTo("$-1\r\n");
    assertThat(writer.take()).isEmpty();
    node.pass(1_001);
    assertThat(writer.take()).isEqualTo("+OK\r\n");
  }

  @Test
  void aHandOverHoldsWritesWhateverBecomesOfAnOperatorsPause() {
    NodeClient operator = node.connect();
    operator.ask("CLIENT", "PAUSE", "100", "ALL");
    clients.pause(PauseControl.Scope.WRITE, 10_000);
    NodeClient writer = node.connect();
    assertThat(writer.ask("SET", "k", "v")).isEmpty();
    assertThat(operator.ask("CLIENT", "UNPAUSE")).isEmpty();
    node.pass(101);
    assertThat(operator.take()).isEqualTo("+OK\r\n");
    assertThat(writer.take()).isEmpty();
    clients.resume();
    assertThat(writer.take()).isEqualTo("+OK\r\n");
  }

  private void awaitEnd() {
    try {
      end.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
