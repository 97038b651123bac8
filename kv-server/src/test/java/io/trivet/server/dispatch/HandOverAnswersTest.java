package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.session.BlockedCall;
import io.trivet.server.view.PauseControl;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// At the end of a hand-over the gate lets nothing leave. An answer that waited there would cost
/// its client the connection, or all who share one with it, so none is made.
@Timeout(60)
final class HandOverAnswersTest {
  private static final long PAUSE_MS = 10_000;

  private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWaitWhoseTimeIsUpStaysForTheNextPrimary(boolean isPostponed) {
    client.send("BLPOP", "list", "1");
    release();
    if (isPostponed) {
      retry();
    }
    node.pass(1_001);
    node.pass(100);
    assertThat(client.session().outbox().holdsData()).isFalse();
    assertThat(client.session().blockedCall()).isNotNull();
    giveUp();
    assertThat(client.take()).isEqualTo("*-1\r\n");
  }

  @Test
  void aWaitEndsInTimeWhileOnlyWritesAreHeld() {
    client.send("BLPOP", "list", "1");
    node.access().pauses().pauseForHandOver(PauseControl.Scope.WRITE, PAUSE_MS);
    node.pass(1_001);
    assertThat(client.take()).isEqualTo("*-1\r\n");
  }

  @ParameterizedTest
  @CsvSource({"TIMEOUT, *-1", "ERROR, -UNBLOCKED"})
  void aWaitThatSomebodyEndsIsAnsweredAtOnce(String how, String answer) {
    client.send("BLPOP", "list", "0");
    release();
    assertThat(other.ask("CLIENT", "UNBLOCK", Long.toString(client.session().id()), how))
        .isEqualTo(":1\r\n");
    assertThat(client.take()).startsWith(answer);
  }

  @Test
  void aWaitForCopiesEndsInTime() {
    client.ask("SET", "key", "v");
    client.send("WAIT", "1", "1000");
    release();
    node.pass(1_001);
    assertThat(client.take()).isEqualTo(":0\r\n");
  }

  @Test
  void aTransactionThatNamesNoKeyIsHeld() {
    client.ask("WATCH", "key");
    client.ask("MULTI");
    release();
    client.send("EXEC");
    assertThat(client.session().outbox().holdsData()).isFalse();
    giveUp();
    assertThat(client.take()).isEqualTo("*0\r\n");
  }

  @Test
  void aLookAtKeysThatIsNotDeclaredAsAReadIsHeld() {
    release();
    client.send("CLUSTER", "COUNTKEYSINSLOT", "1");
    assertThat(client.isParked()).isTrue();
    assertThat(client.session().outbox().holdsData()).isFalse();
  }

  private void retry() {
    BlockedCall wait = Objects.requireNonNull(client.session().blockedCall());
    wait.waiter().retry(wait);
    node.settle();
  }

  private void release() {
    node.access().pauses().pauseForHandOver(PauseControl.Scope.DATA, PAUSE_MS);
    node.mayAnswer(false);
  }

  private void giveUp() {
    node.mayAnswer(true);
    node.access().pauses().unpauseAfterHandOver();
    node.pass(100);
  }
}
