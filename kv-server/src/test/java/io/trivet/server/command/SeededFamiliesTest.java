package io.trivet.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisOracle;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// HyperLogLog and geo on data of a seed, beside the installed redis-server: the same replies, and
/// of sketches the same bytes.
final class SeededFamiliesTest {
  private final SplittableRandom random = new SplittableRandom(12);
  private final CommandFixture ours =
      new CommandFixture(CommandFamilies.all(), EncodingLimits.defaults());

  @TempDir Path folder;
  private RedisOracle redis;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    redis = new RedisOracle(folder);
  }

  @AfterEach
  void close() throws IOException {
    ours.close();
    if (redis != null) {
      redis.close();
    }
  }

  @Test
  void sketchesHaveTheSameBytesFromSparseToDense() throws IOException {
    for (int round = 0; round < 90; round++) {
      String key = "h" + round % 2;
      int elements = round < 80 ? 60 : 10_000;
      same("PFADD " + key + words(elements, () -> Long.toString(random.nextLong() >> 40, 3)));
      same("GET " + key);
      same("PFCOUNT " + key);
      if (round % 4 == 0) {
        same("PFMERGE union " + key);
        same("GET union");
        same("PFCOUNT h0 h1");
      }
    }
    same("PFDEBUG GETREG union");
  }

  @Test
  void ofADenseSketchOnlyChangesAreLoggedAndAStandbyLogsNothing() {
    try (NodeFixture node = new NodeFixture(CommandFamilies.all())) {
      NodeClient client = node.connect();
      client.ask("PFADD", "h");
      client.ask("PFDEBUG", "TODENSE", "h");
      long before = node.access().saves().appendedSequence();
      assertThat(client.ask("PFADD", "h", "a", "b")).isEqualTo(":1\r\n");
      long after = node.access().saves().appendedSequence();
      assertThat(after - before).isBetween(1L, 200L); // sequences count the bytes of the log
      node.mayWrite(false);
      assertThat(client.ask("PFCOUNT", "h")).isEqualTo(":2\r\n");
      assertThat(node.access().saves().appendedSequence()).isEqualTo(after);
    }
  }

  @Test
  void searchesFindTheSamePlacesInTheSameOrder() throws IOException {
    for (String center : List.of("13.4 52.5", "179.99 -70", "-180 0", "0 85.05112878", "-60 -82")) {
      same("DEL g");
      same("GEOADD g" + words(300, () -> near(center) + " m" + random.nextInt()));
      for (int round = 0; round < 40; round++) {
        String from = round % 8 == 0 ? center : near(center);
        String by = round % 2 == 0 ? "BYRADIUS " + length() : "BYBOX " + length() + " " + length();
        String options =
            List.of("WITHHASH", "DESC WITHDIST", "COUNT 3 WITHCOORD", "COUNT 9 ANY", "ASC")
                .get(round % 5);
        same("GEOSEARCH g FROMLONLAT " + from + " " + by + " km " + options);
      }
    }
  }

  private String near(String center) {
    String[] degrees = center.split(" ");
    double spread = Math.pow(10, random.nextDouble(-3, 2.3));
    double longitude = Double.parseDouble(degrees[0]) + random.nextDouble(-spread, spread);
    double latitude = Double.parseDouble(degrees[1]) + random.nextDouble(-spread, spread);
    return Math.IEEEremainder(longitude, 360) + " " + Math.IEEEremainder(latitude, 170.1);
  }

  private double length() {
    return Math.pow(10, random.nextDouble(-1, 4.5));
  }

  private static String words(int count, Supplier<String> word) {
    StringBuilder words = new StringBuilder();
    IntStream.range(0, count).forEach(_ -> words.append(' ').append(word.get()));
    return words.toString();
  }

  private void same(String line) throws IOException {
    Request request = Request.of(line.split(" "));
    assertThat(text(ours.run(request)))
        .as("%.100s", line)
        .isEqualTo(text(redis.ask(request)))
        .doesNotStartWith("-");
  }

  private static String text(Reply reply) {
    return reply instanceof Reply.Bulk(Bytes value)
        ? HexFormat.of().formatHex(value.array())
        : ReplyNotation.of(reply, 2, ReplyOrder.ofMark(""));
  }
}
