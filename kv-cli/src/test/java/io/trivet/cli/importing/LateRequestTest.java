package io.trivet.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.ingest.Listener;
import io.trivet.cli.ingest.Shards;
import io.trivet.cli.ingest.TargetWriter;
import io.trivet.cli.ingest.Words;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.CommandEncoder;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A request that was given up reaches the target after all, when the import has ended.
@Timeout(60)
@Tag("servers")
final class LateRequestTest {
  private static final Listener STRICT =
      new Listener() {
        @Override
        public void rejected(int database, Bytes key, String reason) {
          throw new AssertionError(reason);
        }

        @Override
        public void waiting(String reason) {}
      };

  @TempDir private static Path shared;
  private static Server node;

  @TempDir private Path folder;

  @BeforeAll
  static void start() throws IOException {
    node = Server.node(shared, "--proto-max-bulk-len", "1mb");
  }

  @AfterAll
  static void stop() throws IOException {
    node.close();
  }

  @BeforeEach
  void empty() throws IOException {
    node.say("FLUSHALL");
  }

  /// The first batch of parts, a later one, and the first bookmark.
  @ParameterizedTest
  @ValueSource(strings = {"<0>", "<900>", " 0 0\r\n"})
  void doesNotChangeAValueThatWasBuiltInParts(String text) throws IOException {
    try (Server redis = Server.redis(folder.resolve("redis"), "--rdbcompression", "no");
        Latecomer late = new Latecomer(node.port(), text)) {
      redis.say(
          IntStream.range(0, 1000)
              .mapToObj(i -> "RPUSH l <" + i + ">" + "w".repeat(1000))
              .toArray(String[]::new));
      redis.save();

      Run.of(folder.resolve("redis/dump.rdb"), late.port(), folder).success();
      late.deliver();

      assertThat(node.say("KEYS *")).isEqualTo("[l]");
      assertThat(node.say("LLEN l")).isEqualTo("1000");
      assertThat(node.contents(0).equals(redis.contents(0))).isTrue();
    }
  }

  @Test
  void doesNotOverwriteWhatClientsHaveWrittenSince() throws IOException {
    try (Latecomer late = new Latecomer(node.port(), "older");
        TargetWriter writer = unmarked(late.port())) {
      writer.command(0, Bytes.utf8("k"), Words.of("SET", "k", "older"));
      writer.drain();
      assertThat(node.say("SET k newer", "SAVE")).isEqualTo("OK");

      late.deliver();

      assertThat(node.contents(0)).isEqualTo(Map.of("k", "-1 newer"));
    }
  }

  @Test
  void ofAnEarlierRunIsNotExecutedBehindAFence() throws IOException {
    try (Latecomer late = new Latecomer(node.port(), "older");
        TargetWriter killed = unmarked(late.port());
        TargetWriter next = unmarked(node.port())) {
      killed.fence(); // so that it has a connection, and sends at once
      killed.command(0, Bytes.utf8("k"), Words.of("SET", "k", "older"));
      killed.send();

      next.fence();
      Server.await(late::hasKept);
      late.deliver();

      assertThat(node.contents(0)).isEmpty();
    }
  }

  @Test
  void thatNoTransactionCanHoldEndsTheImport() throws IOException {
    CommandEncoder commands = new CommandEncoder();
    commands.command("SET", "a", "1");
    Path file = Files.write(folder.resolve("appendonly.aof"), commands.toByteArray());
    try (Latecomer late = new Latecomer(node.port(), "FLUSHALL")) {
      assertThat(Run.of(file, late.port(), folder, "--flush").failure())
          .contains("has not answered FLUSHALL", "restart that node");
      assertThat(node.contents(0)).isEmpty();
    }
  }

  private static TargetWriter unmarked(int port) throws IOException {
    Shards shards = Shards.of(new ClientPort(ServerAddress.parse("" + port), Login.NONE));
    return new TargetWriter(shards, null, 60_000, STRICT);
  }
}
