package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.trivet.server.SecondCopy;
import io.trivet.server.redis.RedisTalk;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.member.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// Nothing serves empty where a restore is not whole.
@Timeout(120)
final class RestoredStartTest {
  private final int[] ports = {
    RunningServer.freePort(), RunningServer.freePort(), RunningServer.freePort()
  };
  private final String members = RunningServer.groupOf(ports);

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"", "cluster-enabled yes\nnode-id n1"})
  void interruptedRestoreStopsTheStart(String lines) throws IOException {
    Path left = Files.createDirectories(folder.resolve("data/restoring-123"));
    assertThatThrownBy(() -> RunningServer.start(folder, lines).close())
        .hasMessageContaining("restoring-123")
        .hasMessageContaining("restore again");
    assertThat(left.getParent().toFile().list()).containsExactly("restoring-123");
  }

  @Tag("servers")
  @Test
  void groupWaitsForTheMemberThatWasLeftOutOfARestore() throws IOException {
    try (RunningServer source = RunningServer.start(folder);
        RedisTalk client = source.talk()) {
      client.ask("SET", "key", "value");
    }
    Path mark = folder.resolve("n2/data/group/awaits-data");
    SecondCopy.make(folder.resolve("n2/data"));
    assertThat(mark).exists();
    CompletableFuture<RunningServer> second = begin(2);
    CompletableFuture<RunningServer> third = begin(3);
    try (Answers answers = new Answers();
        RunningServer leftOut = begin(1).join()) {
      RunningServer.await(() -> answers.has("the other copy has data") || serves(leftOut));
      assertThat(serves(leftOut)).isFalse();
      leftOut.server().stop();

      RealDisk.deleteAt(folder.resolve("n1/data"));
      DataDirectory.copy(folder.resolve("data"), folder.resolve("n1/data"));
      try (RunningServer first = begin(1).join()) {
        RunningServer.await(() -> serves(first) && Files.notExists(mark));
        try (RedisTalk client = first.talk()) {
          assertThat(client.ask("GET", "key")).isEqualTo("value");
        }
      }
    } finally {
      second.join().close();
      third.join().close();
    }
  }

  /// Side by side: a member of a new group waits for the others before it listens.
  private CompletableFuture<RunningServer> begin(int number) throws IOException {
    Path own = Files.createDirectories(folder.resolve("n" + number));
    RunningServer.write(own, ports[number - 1], "node-id n" + number, members);
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return RunningServer.restart(own);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        Thread.ofPlatform()::start);
  }

  private static boolean serves(RunningServer node) throws IOException {
    return MetricsPage.samples(node.page("/metrics")).get("trivet_group_serving") == 1;
  }

  /// What copies say of each other before their group has begun.
  private static final class Answers extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final Logger logger =
        (Logger) LoggerFactory.getLogger("io.trivet.server.failover.BootstrapProbe");
    private final Set<String> lines = ConcurrentHashMap.newKeySet();

    Answers() {
      start();
      logger.setLevel(Level.INFO);
      logger.addAppender(this);
    }

    boolean has(String answer) {
      return lines.stream().anyMatch(line -> line.contains("not bootstrapped yet: " + answer));
    }

    @Override
    protected void append(ILoggingEvent event) {
      lines.add(event.getFormattedMessage());
    }

    @Override
    public void close() {
      logger.detachAppender(this);
      logger.setLevel(null);
    }
  }
}
