package io.trivet.server.dump;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandFixture;
import io.trivet.server.node.AllCommands;
import io.trivet.server.rdb.Listpack;
import io.trivet.server.rdb.ListpackWriter;
import io.trivet.server.rdb.RdbType;
import io.trivet.server.redis.RedisOracle;
import io.trivet.server.reply.Reply;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.EncodingLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Values of every type and of many sizes go from the installed redis-server to us and back, and
/// are what they were by its own digest.
final class PayloadExchangeTest {
  private static final int[] SIZES = {1, 5, 200, 1000};

  /// Around the places where an encoding of lengths ends.
  private static final int[] LENGTHS = {0, 63, 64, 125, 126, 4095, 4096, 16377, 16378, 16384};

  private final SplittableRandom random = new SplittableRandom(12);

  @TempDir Path folder;
  private RedisOracle redis;

  @Test
  void payloadsGoBothWays() throws IOException, InterruptedException {
    try (RedisOracle oracle =
            new RedisOracle(
                folder, "--enable-debug-command", "yes", "--sanitize-dump-payload", "yes");
        CommandFixture ours =
            new CommandFixture(AllCommands.declared(), EncodingLimits.defaults())) {
      redis = oracle;
      for (int size : SIZES) {
        for (Supplier<String> words : List.<Supplier<String>>of(this::number, this::word)) {
          exchange(ours, "SET", 1, () -> List.of(words.get().repeat(size % 7)));
          exchange(ours, "RPUSH", size, () -> List.of(words.get()));
          exchange(ours, "SADD", size, () -> List.of(words.get()));
          exchange(ours, "HSET", size, () -> List.of(words.get(), words.get()));
          exchange(ours, "ZADD", size, () -> List.of(score(), words.get()));
        }
      }
      streamsGoBothWays(ours);
      listpacksAreReadByRedis();
    }
  }

  @Test
  void backLengthOfTheLargestElementWithTwoBytesIsReadInBothForms() {
    for (byte[] back : new byte[][] {{0, -1, -1}, {0x7F, -1}}) {
      ByteBuffer pack = ByteBuffer.allocate(6 + 16_383 + back.length + 1);
      pack.order(ByteOrder.LITTLE_ENDIAN).putInt(pack.capacity()).putShort((short) 1);
      pack.put((byte) 0xF0).putInt(16_378).put(new byte[16_378]).put(back).put((byte) -1);
      Listpack elements = new Listpack(Bytes.of(pack.array()));
      assertThat(elements.next().length()).isEqualTo(16_378);
      assertThat(elements.hasNext()).isFalse();
    }
  }

  private void exchange(CommandFixture ours, String command, int size, Supplier<List<String>> item)
      throws IOException {
    List<String> words = new ArrayList<>(List.of(command, "k"));
    IntStream.range(0, size).forEach(_ -> words.addAll(item.get()));
    redis.ask(Request.of("DEL", "k"));
    redis.ask(Request.of(words.toArray(String[]::new)));
    Reply digest = redis.ask(Request.of("DEBUG", "DIGEST-VALUE", "k"));

    assertThat(ours.run(restore(redis.ask(Request.of("DUMP", "k"))))).isEqualTo(Reply.OK);
    assertThat(redis.ask(restore(ours.run("DUMP", "k")))).isEqualTo(Reply.OK);

    assertThat(redis.ask(Request.of("DEBUG", "DIGEST-VALUE", "k")))
        .as("%s of %d", command, size)
        .isEqualTo(digest);
  }

  private void streamsGoBothWays(CommandFixture ours) throws IOException {
    redis.ask(Request.of("DEL", "k"));
    for (int i = 1; i <= 300; i++) {
      redis.ask(Request.of("XADD", "k", i / 3 + "-*", i % 7 == 0 ? word() : "field", number()));
    }
    redis.ask(Request.of("XGROUP", "CREATE", "k", "g", "0"));
    redis.ask(Request.of("XREADGROUP", "GROUP", "g", "a", "COUNT", "5", "STREAMS", "k", ">"));
    redis.ask(Request.of("XCLAIM", "k", "g", "b", "0", "1-1"));
    redis.ask(Request.of("XDEL", "k", "0-1", "50"));
    Request info = Request.of("XINFO", "STREAM", "k", "FULL", "COUNT", "0");
    List<? extends Reply> before = withoutNodes(redis.ask(info));

    assertThat(ours.run(restore(redis.ask(Request.of("DUMP", "k"))))).isEqualTo(Reply.OK);
    assertThat(redis.ask(restore(ours.run("DUMP", "k")))).isEqualTo(Reply.OK);

    assertThat(withoutNodes(redis.ask(info))).isEqualTo(before);
  }

  private static List<? extends Reply> withoutNodes(Reply info) {
    List<? extends Reply> fields = ((Reply.Aggregate) info).elements();
    return fields.subList(
        fields.indexOf(Reply.bulk(Bytes.utf8("last-generated-id"))), fields.size());
  }

  private void listpacksAreReadByRedis() throws IOException {
    List<Bytes> elements = new ArrayList<>();
    IntStream.range(0, 300).forEach(_ -> elements.add(Bytes.utf8(number())));
    Arrays.stream(LENGTHS).forEach(length -> elements.add(Bytes.utf8("x".repeat(length))));
    ListpackWriter listpack = new ListpackWriter();
    elements.forEach(listpack::add);
    Bytes payload =
        Payload.seal(out -> {
          out.octet(RdbType.LIST_OF_LISTPACKS);
          out.length(1);
          out.length(2);
          out.string(listpack.toBytes());
        });
    assertThat(redis.ask(restore(Reply.bulk(payload)))).isEqualTo(Reply.OK);
    assertThat(redis.ask(Request.of("LRANGE", "k", "0", "-1")))
        .isEqualTo(Reply.array(elements.stream().map(Reply::bulk).toList()));
  }

  private String number() {
    return Long.toString(random.nextLong() >> random.nextInt(Long.SIZE));
  }

  private String word() {
    return random.nextInt(50) == 0
        ? "y".repeat(LENGTHS[random.nextInt(LENGTHS.length)])
        : "w" + number();
  }

  private String score() {
    return random.nextInt(20) == 0 ? "-inf" : Double.toString(random.nextGaussian() * 1e6);
  }

  private static Request restore(Reply payload) {
    Bytes bytes = ((Reply.Bulk) payload).value();
    return Request.of(
        List.of(
            Bytes.utf8("RESTORE"), Bytes.utf8("k"), Bytes.utf8("0"), bytes, Bytes.utf8("REPLACE")));
  }
}
