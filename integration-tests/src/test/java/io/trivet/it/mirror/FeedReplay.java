package io.trivet.it.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.mirror.commands.KeyOperation;
import io.trivet.cli.mirror.commands.RedisCommands;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.effect.SlotSpan;
import io.trivet.storage.key.Slot;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/// A consumer of the stream `feed`, which executes its entries on a Redis and checks that their IDs
/// are consecutive.
public final class FeedReplay implements AutoCloseable {
  private static final int TIMEOUT_MS = 30_000;

  private final RespClient feed;
  private final RespClient redis;
  private final RedisCommands commands = new RedisCommands(this::execute);
  private long number;

  public FeedReplay(int feedPort, int redisPort) throws IOException {
    feed = RespClient.connect("127.0.0.1", feedPort, TIMEOUT_MS);
    redis = RespClient.connect("127.0.0.1", redisPort, TIMEOUT_MS);
    feed.call("XGROUP", "CREATE", "feed", "replay", "0", "MKSTREAM");
  }

  /// Executes the new entries, and returns whether there were any.
  public boolean replay() throws IOException {
    if (!(feed.call("XREADGROUP", "GROUP", "replay", "only", "NOACK", "STREAMS", "feed", ">")
        instanceof RespValue.Array(List<RespValue> streams))) {
      return false;
    }
    for (RespValue entry : Words.items(Words.items(streams.getFirst()).getLast())) {
      List<Bytes> pairs = Words.strings(Words.items(entry).getLast());
      List<Bytes> values =
          IntStream.range(0, pairs.size() / 2).mapToObj(i -> pairs.get(2 * i + 1)).toList();
      apply(
          new KeyOperation(
              Integer.parseInt(values.get(3).toString()),
              values.get(4),
              values.get(5).toString(),
              values.subList(6, values.size())));
      assertThat(Words.items(entry).getFirst().text()).endsWith("-" + ++number);
    }
    return true;
  }

  private void apply(KeyOperation operation) throws IOException {
    if (operation.name().equals("reset")) {
      number = 0;
      execute(0, Words.of("FLUSHALL"));
    } else if (operation.name().equals("flushdb") && !operation.arguments().isEmpty()) {
      SlotSpan slots = SlotSpan.parse(operation.arguments().getFirst().toString());
      for (Bytes key : Words.strings(execute(operation.database(), Words.of("KEYS", "*")))) {
        if (slots.contains(Slot.of(key.array()))) {
          execute(operation.database(), Words.of("DEL", key));
        }
      }
    } else {
      commands.add(operation);
      commands.finish();
    }
  }

  private RespValue execute(int database, List<Bytes> command) throws IOException {
    redis.call(Words.of("SELECT", database));
    RespValue reply = redis.call(command);
    assertThat(reply).as("%s", command).isNotInstanceOf(RespValue.Failure.class);
    return reply;
  }

  @Override
  public void close() throws IOException {
    try (feed) {
      redis.close();
    }
  }
}
