package io.trivet.it.start;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.it.process.NodeProcess;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol.Command;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.params.SortingParams;

/// A short element takes two bytes in a list and many times that outside of it: a command that
/// would take all of a long list out is refused, and neither it nor what the log has of the list
/// ends a small node.
@Timeout(180)
@EnabledOnOs(OS.LINUX)
@Tag("small-machines")
final class ShortElementsTest {
  private static final int MACHINE_MB = 400;
  private static final int ELEMENTS = 3_000_000;
  private static final int BATCH = 50_000;
  private static final String ALL = Integer.toString(ELEMENTS);

  @TempDir Path folder;

  @Test
  void aLongListOfThemEndsNothing() {
    try (NodeProcess node = NodeProcess.startSmall(folder, MACHINE_MB)) {
      try (Jedis jedis = connect(node)) {
        String[] batch = new String[BATCH];
        Arrays.fill(batch, "7");
        for (int i = 0; i < ELEMENTS; i += BATCH) {
          jedis.rpush("list", batch);
        }
        assertThat(jedis.sort("list", new SortingParams().limit(0, 1))).containsExactly("7");
        expectRefusal(jedis, Command.SORT, "list", "LIMIT", "1", ALL);
        expectRefusal(jedis, Command.SORT, "list", "STORE", "sorted");
        expectRefusal(jedis, Command.LRANGE, "list", "0", "-1");
        expectRefusal(jedis, Command.LPOS, "list", "7", "COUNT", "0");
        expectRefusal(jedis, Command.RPOP, "list", ALL);
        assertThat(jedis.lrange("list", -2, -1)).containsExactly("7", "7");
        assertThat(jedis.rename("list", "renamed")).isEqualTo("OK");
      }
      node.kill();
      node.restart();
      try (Jedis jedis = connect(node)) {
        assertThat(jedis.llen("renamed")).isEqualTo(ELEMENTS);
      }
    }
  }

  private static Jedis connect(NodeProcess node) {
    return new Jedis("127.0.0.1", node.port(), 60_000);
  }

  private static void expectRefusal(Jedis jedis, Command command, String... words) {
    assertThatThrownBy(() -> jedis.sendCommand(command, words))
        .as("%s %s", command, String.join(" ", words))
        .isInstanceOf(JedisDataException.class)
        .hasMessageContaining("more memory than the node has for answers");
  }
}
