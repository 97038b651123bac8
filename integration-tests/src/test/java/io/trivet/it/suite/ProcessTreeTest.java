package io.trivet.it.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class ProcessTreeTest {
  /// Prints its pid, and idles until it is killed.
  private static final String IDLE = "sh -c 'echo $$; exec tail -f /dev/null >/dev/null'";

  @Test
  void timeoutEndsChildrenOrphansAndDaemons() throws Exception {
    List<String> pids;
    try (ProcessTree tree = shell("(%1$s &); %1$s & setsid %1$s & wait".formatted(IDLE))) {
      pids = tree.root().inputReader().lines().limit(3).toList();
      assertThat(tree.await(Duration.ZERO)).isFalse();
    }
    assertThat(pids).hasSize(3).allSatisfy(ProcessTreeTest::awaitEnd);
  }

  @Test
  void daemonIsEndedAfterItsParentHasExited() throws Exception {
    String pid;
    try (ProcessTree tree = shell("setsid " + IDLE + " & read line")) {
      pid = tree.root().inputReader().readLine();
      assertThat(tree.await(Duration.ZERO)).isFalse();
      tree.root().getOutputStream().close();
      assertThat(tree.await(Duration.ofSeconds(20))).isTrue();
    }
    awaitEnd(pid);
  }

  @Test
  void daemonIsEndedAlthoughItWasNeverSeenAsADescendant() throws Exception {
    String pid;
    try (ProcessTree tree = shell("(setsid " + IDLE + " &); read line")) {
      pid = tree.root().inputReader().readLine();
    }

    awaitEnd(pid);
  }

  private static ProcessTree shell(String script) throws IOException {
    return new ProcessTree(new ProcessBuilder("sh", "-c", script));
  }

  /// A zombie has no command. In a container, nothing may reap it.
  private static void awaitEnd(String pid) {
    Patience.until(
        () -> "the end of process " + pid,
        () ->
            ProcessHandle.of(Long.parseLong(pid))
                .flatMap(process -> process.info().command())
                .isEmpty());
  }
}
