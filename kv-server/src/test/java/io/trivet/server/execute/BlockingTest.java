package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.Arguments;
import io.trivet.server.command.BlockingHandler;
import io.trivet.server.command.CommandFlag;
import io.trivet.server.command.CommandGroup;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.command.KeyFlag;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.node.SteppedLoop;
import io.trivet.server.receipt.PrimaryReceipts;
import io.trivet.server.receipt.ReceiptLog;
import io.trivet.server.receipt.ReceiptStore;
import io.trivet.server.receipt.SessionReceipts;
import io.trivet.server.reply.Reply;
import io.trivet.server.session.BlockedCall;
import io.trivet.server.session.BlockedCalls;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// However a wait ends, nothing of it stays behind.
@Timeout(60)
final class BlockingTest {
  private Runnable duringAttempt = () -> {};
  private int attempts;
  private final NodeFixture node = new NodeFixture(commands());
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();
  private final SteppedLoop loop = (SteppedLoop) client.loop();

  private List<CommandSpec> commands() {
    List<CommandSpec> all = new ArrayList<>(AllCommands.declared());
    all.add(
        CommandSpec.named("AWAIT")
            .since("1.0.0")
            .group(CommandGroup.LIST)
            .summary("Waits in vain.")
            .complexity("O(1)")
            .flags(CommandFlag.WRITE, CommandFlag.BLOCKING)
            .arguments(Arguments.key("key", KeyFlag.RW, KeyFlag.ACCESS, KeyFlag.DELETE))
            .blockingHandler(
                (_, _) -> {
                  attempts++;
                  duringAttempt.run();
                  return null;
                },
                _ -> BlockingHandler.FOR_EVER,
                _ -> Reply.absent()));
    return all;
  }

  @AfterEach
  void close() {
    node.close();
  }

  /// A receipt reads the end of the WAL whenever its request may write from then on (ADR 0101).
  /// After KEYS the push runs on a worker, and the waiting client pops in a frame of its own.
  @ParameterizedTest
  @ValueSource(strings = {"TYPE", "KEYS"})
  void theReceiptOfAWaitIsResumedBeforeItsFrame(String before) {
    LongSupplier endOfLog = node.access().saves()::appendedSequence;
    List<Long> readings = new ArrayList<>();
    ReceiptLog log =
        new ReceiptLog(
            1,
            () -> {
              readings.add(endOfLog.getAsLong());
              return readings.getLast();
            });
    PrimaryReceipts primary = new PrimaryReceipts(log, new ReceiptStore(), 0);
    client.session().outbox().recordReceipts(new SessionReceipts(primary.open(), () -> 1, 4));
    client.send("BLPOP", "jobs", "0");
    readings.clear();

    other.ask("MULTI");
    other.ask(before, "jobs");
    other.ask("RPUSH", "jobs", "job");
    other.ask("EXEC");
    node.settle();

    assertThat(client.take()).contains("job\r\n");
    assertThat(readings).singleElement().matches(end -> end < endOfLog.getAsLong());
  }

  @Test
  void aTimeoutEndsWithItsWait() {
    client.send("BLPOP", "list", "3600");
    assertThat(loop.scheduledCount()).isOne();
    other.ask("RPUSH", "list", "a");
    client.send("WAITAOF", "1", "0", "3600000");
    node.saves().sync();
    client.send("BLPOP", "list", "3600");
    assertThat(loop.scheduledCount()).isOne();
    client.disconnect();
    assertThat(loop.scheduledCount()).isZero();
  }

  @Test
  void whoLeavesDuringAnAttemptOfAnotherThreadWaitsNoMore() throws InterruptedException {
    client.send("AWAIT", "list");
    Thread leaving = new Thread(client::abort);
    duringAttempt =
        () -> {
          duringAttempt = () -> {};
          leaving.start();
          while (leaving.getState() == Thread.State.RUNNABLE) {
            Thread.onSpinWait();
          }
        };
    other.ask("RPUSH", "list", "a");
    leaving.join();
    int before = attempts;
    other.ask("RPUSH", "list", "b");
    assertThat(attempts).isEqualTo(before);
  }

  @Test
  void whoLeavesWhileItsKeysAreReadTakesNothing() {
    awaitDisk();
    client.disconnect();
    node.disk().release();
    node.settle();
    assertThat(other.ask("LLEN", "list")).isEqualTo(":1\r\n");
  }

  @Test
  void whoStaysIsServedThen() {
    awaitDisk();
    node.disk().release();
    assertThat(client.take()).endsWith("list\r\n$1\r\na\r\n");
  }

  @Test
  void whoIsDueWhileNothingMayBeWrittenIsServedLater() {
    awaitDisk();
    node.mayWrite(false);
    node.disk().release();
    node.pass(1_000);
    assertThat(client.take()).isEmpty();
    node.mayWrite(true);
    node.pass(1_000);
    assertThat(client.take()).endsWith("list\r\n$1\r\na\r\n");
  }

  @Test
  void nothingIsTakenDuringAPauseAndTheTimeoutHolds() {
    awaitDisk("2");
    other.ask("CLIENT", "PAUSE", "5000", "WRITE");
    node.disk().release();
    node.pass(1_999);
    assertThat(client.take()).isEmpty();
    node.pass(1);
    assertThat(client.take()).isEqualTo("*-1\r\n");
    assertThat(other.ask("LLEN", "list")).isEqualTo(":1\r\n");
  }

  @Test
  void aLaterAttemptThatFailsIsAnswered() {
    client.send("AWAIT", "list");
    duringAttempt =
        () -> {
          throw new IllegalStateException("of the test");
        };
    other.ask("FLUSHDB");
    assertThat(client.take()).startsWith("-ERR");
  }

  /// As a worker does after SORT or FLUSHDB.
  @Test
  void waitersAreListedWhileOthersComeAndGo() {
    BlockedCalls calls = new BlockedCalls();
    for (int i = 0; i < 100; i++) {
      calls.add(waiter());
    }
    BlockedCall passing = waiter();
    CompletableFuture<?> listing =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < 10_000; i++) {
            assertThat(calls.all().size()).isBetween(100, 101);
          }
        });
    while (!listing.isDone()) {
      calls.add(passing);
      calls.remove(passing);
    }
    listing.join();
  }

  private BlockedCall waiter() {
    NodeClient waiting = node.connect();
    waiting.send("BLPOP", "list", "0");
    return Objects.requireNonNull(waiting.session().blockedCall());
  }

  private void awaitDisk() {
    awaitDisk("0");
  }

  private void awaitDisk(String timeout) {
    node.disk().put(0, "{cold}other", "x");
    client.send("BLPOP", "list", "cold", timeout);
    node.disk().forget("cold");
    node.disk().hold();
    other.ask("RPUSH", "list", "a");
    assertThat(node.disk().isAwaited()).isTrue();
  }
}
