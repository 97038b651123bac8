package io.trivet.server.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ClientLinkTest {

  /// The storage closes behind the event loops, and answers those who waited for memory.
  @Test
  void whoAnswersDoesNotSufferFromAnEndedLoop() {
    AtomicBoolean hasRun = new AtomicBoolean();
    ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    ClientLink link = new Signpost.Link(loop, Entrance.MEMBER);
    link.onLoop(() -> hasRun.set(true));
    loop.close();
    assertThat(hasRun).isTrue();
    assertThatCode(() -> link.onLoop(() -> hasRun.set(false))).doesNotThrowAnyException();
    assertThat(hasRun).isTrue();
  }
}
