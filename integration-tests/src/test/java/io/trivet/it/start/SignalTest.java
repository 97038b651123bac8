package io.trivet.it.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.process.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/// What the signals of terminals, service managers and log rotation do to a node.
@Tag("servers")
final class SignalTest {
  private static final Pattern REPLAYED = Pattern.compile("replayedBytes=(\\d+)");

  @TempDir Path folder;

  @Test
  void aHangUpIsSurvivedAndARotatedLogGoesOnUnderItsName() throws Exception {
    Path log = folder.resolve("my.log");
    Path rotated = folder.resolve("my.log.1");
    try (NodeProcess node = NodeProcess.start(folder, "--logfile", log.toString())) {
      Files.move(log, rotated);
      node.signal("HUP");
      try (Jedis jedis = new Jedis("127.0.0.1", node.port())) {
        assertThat(jedis.set("key", "value")).isEqualTo("OK");
      }
      assertThat(node.terminate()).isZero();
    }
    assertThat(Files.readString(rotated)).contains("listening address=");
    assertThat(Files.readString(log)).contains("stopping").contains("stopped");
  }

  @Test
  void anInterruptStopsWellToo() throws IOException {
    try (NodeProcess node = NodeProcess.startInterruptible(folder)) {
      node.signal("INT");
      assertThat(node.endsWithin(60_000)).isTrue();
      assertThat(node.exitCode()).isZero();
      assertThat(node.log()).contains("stopped");
    }
  }

  /// `nosave` shows at the next start, which has to replay the WAL.
  @Test
  void eachSignalStopsWithItsOwnShutdownOptions() throws IOException {
    try (NodeProcess node = NodeProcess.startInterruptible(folder)) {
      assertThat(replayedBytesAfter(node, "INT", "shutdown-on-sigint")).isPositive();
      assertThat(replayedBytesAfter(node, "TERM", "shutdown-on-sigterm")).isPositive();
      assertThat(replayedBytesAfter(node, "TERM", "shutdown-on-sigint")).isZero();
    }
  }

  /// Sets a directive to `nosave`, writes a key, stops the node by a signal and starts it again.
  private static long replayedBytesAfter(NodeProcess node, String signal, String directive)
      throws IOException {
    String key = signal + " " + directive;
    try (Jedis jedis = new Jedis("127.0.0.1", node.port())) {
      jedis.configSet(directive, "nosave now");
      jedis.set(key, "value");
    }
    node.signal(signal);
    assertThat(node.endsWithin(60_000)).isTrue();
    assertThat(node.exitCode()).isZero();
    node.kill(); // releases the ended process
    node.restart();
    try (Jedis jedis = new Jedis("127.0.0.1", node.port())) {
      assertThat(jedis.get(key)).isEqualTo("value");
    }
    return Long.parseLong(REPLAYED.matcher(node.log()).results().toList().getLast().group(1));
  }
}
