package io.trivet.server.crossshard.strategy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.trivet.raft.SlotRange;
import io.trivet.server.cluster.Await;
import io.trivet.server.command.CommandSpec;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.MessageCodec;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.ShardRanges;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.Transport;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.crossshard.step.Caller;
import io.trivet.server.node.NodeClient;
import io.trivet.server.receipt.Receipt;
import io.trivet.server.resp.Request;
import io.trivet.server.resp.RespEncoder;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.value.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Three [ShardFixture]s and the messages between them, which arrive in order when the test says.
///
/// The tags `{b}`, `{c}` and `{a}` are in shards 1, 2 and 3.
final class ThreeShards implements AutoCloseable {
  static final ShardRanges RANGES =
      new ShardRanges(
          Map.of(
              1, new SlotRange(0, 5460),
              2, new SlotRange(5461, 10922),
              3, new SlotRange(10923, 16383)));

  private static final int TICK_MS = 50;

  /// A request at its home.
  static final class Started {
    RunningCommand command;
    @Nullable Answer answer;
    int answerNumber;

    /// The bytes of the reply; empty while there is no answer.
    String reply(int protocol) {
      if (answer == null) {
        return "";
      }
      ByteBuf out = Unpooled.buffer();
      new RespEncoder().write(((Answer.Replied) answer).reply(), out, protocol);
      return out.toString(ISO_8859_1);
    }

    /// The lines of the RESP2 reply but for the lengths of arrays and strings, joined by spaces.
    String text() {
      return reply(2).replaceAll("(?m)^[*$]\\d+\r\n", "").replace("\r\n", " ").strip();
    }
  }

  final SettableClock clock = new SettableClock(1_700_000_000_000L);
  final List<ShardFixture> shards = new ArrayList<>();

  /// The messages that were sent, and their size.
  final List<TransactionMessage> sent = new ArrayList<>();

  long sentBytes;
  Receipt receipt = Receipt.NONE;
  Predicate<TransactionMessage> isLost = _ -> false;

  private final ArrayDeque<Runnable> inFlight = new ArrayDeque<>();
  private int answers;

  ThreeShards(String... directives) {
    for (int number : RANGES.shards()) {
      shards.add(new ShardFixture(number, new Endpoint(number), clock, directives));
    }
  }

  ShardFixture shard(int number) {
    return shards.get(number - 1);
  }

  /// Activates peer version 4 with this `large-value-threshold`.
  void useChunks(int bytes) {
    for (ShardFixture shard : shards) {
      shard.node.allowFormat4();
      assertThat(shard.client.ask("CONFIG", "SET", "large-value-threshold", "" + bytes))
          .isEqualTo("+OK\r\n");
    }
  }

  ShardFixture ownerOf(String key) {
    return shard(RANGES.shardOf(Bytes.utf8(key)));
  }

  /// Runs a command on the shard of its first argument alone, and all that follows from it.
  String local(String line) {
    String[] words = line.split(" ");
    String reply = ownerOf(words[1]).client.ask(words);
    settle();
    return reply.strip();
  }

  /// Starts a command in database 0; no message is delivered yet.
  Started start(int home, String line) {
    return start(home, single(0, Request.of(line.split(" "))));
  }

  Started start(int home, ReceivedRequest request) {
    return start(home, request, null);
  }

  Started start(int home, ReceivedRequest request, @Nullable HomeScripts scripts) {
    Started started = new Started();
    RequestMemory.Lease results = shard(home).results.lease();
    started.command =
        shard(home)
            .requests
            .start(
                request,
                scripts,
                results,
                receipt,
                answer -> {
                  assertThat(started.answer).as("an earlier answer").isNull();
                  started.answer = answer;
                  started.answerNumber = ++answers;
                  results.release();
                });
    return started;
  }

  /// Starts a command in database 0, and lets it end or block.
  Started run(int home, String line) {
    Started started = start(home, line);
    settle();
    return started;
  }

  /// The same for an EXEC.
  Started exec(int home, List<Watch> watches, String... lines) {
    List<Request> queue = List.of(lines).stream().map(line -> Request.of(line.split(" "))).toList();
    Started started = start(home, exec(0, queue, watches));
    settle();
    return started;
  }

  ReceivedRequest single(int database, Request request) {
    return new ReceivedRequest.Single(Caller.PLAIN, database, spec(request), request, () -> true);
  }

  ReceivedRequest exec(int database, List<Request> queue, List<Watch> watches) {
    return new ReceivedRequest.Exec(
        Caller.PLAIN,
        database,
        queue.stream().map(each -> new ReceivedRequest.Queued(spec(each), each)).toList(),
        watches,
        false);
  }

  CommandSpec spec(Request request) {
    return shard(1).node.commands().find(request);
  }

  /// A key as WATCH sees it now.
  Watch watch(int database, String key) {
    ShardFixture owner = ownerOf(key);
    NodeClient client = owner.node.connect();
    client.ask("SELECT", "" + database);
    client.ask("WATCH", key);
    Bytes state = client.session().transaction().watched().getFirst().toWatch().state();
    client.disconnect();
    return new Watch(database, Bytes.utf8(key), owner.epoch, state);
  }

  /// Delivers one message.
  ///
  /// @return false if none was in flight
  boolean deliver() {
    shards.forEach(shard -> shard.node.loop().run());
    Runnable message = inFlight.poll();
    if (message != null) {
      message.run();
    }
    return message != null;
  }

  /// Lets everything happen that needs no time to pass.
  void settle() {
    long before;
    do {
      while (deliver()) {}
      before = taskCount();
      shards.forEach(shard -> shard.node.settle());
    } while (taskCount() != before);
  }

  /// Lets a request end whose scripts run on a thread.
  Started await(Started request) {
    Await.until(
        "the request has ended",
        () -> {
          settle();
          return request.answer != null;
        });
    return request;
  }

  private long taskCount() {
    return shards.stream().mapToLong(shard -> shard.node.loop().runCount()).sum();
  }

  void pass(long ms) {
    for (long left = ms; left > 0; left -= TICK_MS) {
      clock.advanceMs(Math.min(left, TICK_MS));
      settle();
    }
  }

  /// The shard gets a new primary, and the others notice.
  void failOver(int number) {
    shard(number).failOver();
    shards.stream()
        .filter(other -> other.number != number)
        .forEach(other -> other.transactions.unreachable(number));
  }

  /// The keys of all shards, as [io.trivet.server.node.NodeFixture#contents] lists them.
  List<String> contents() {
    return shards.stream().flatMap(shard -> shard.node.contents().stream()).sorted().toList();
  }

  @Override
  public void close() {
    shards.forEach(shard -> shard.node.close());
  }

  private final class Endpoint implements Transport {
    private final int number;

    Endpoint(int number) {
      this.number = number;
    }

    @Override
    public ShardRanges ranges() {
      return RANGES;
    }

    @Override
    public void send(int shard, TransactionMessage message) {
      new Link(ThreeShards.this, number, shard, shard(shard).epoch).reply(message);
    }

    @Override
    public boolean isTransferring(int shard) {
      return false;
    }
  }

  /// Leads to one epoch of a shard.
  private record Link(ThreeShards cluster, int from, int to, int epoch)
      implements Transport.Connection {
    @Override
    public void reply(TransactionMessage message) {
      ByteBuf bytes = Unpooled.buffer();
      MessageCodec.encode(message, bytes);
      cluster.sent.add(message);
      cluster.sentBytes += bytes.readableBytes();
      Link back = new Link(cluster, to, from, cluster.shard(from).epoch);
      if (!cluster.isLost.test(message)) {
        cluster.inFlight.add(() -> receive(back, bytes));
      }
    }

    private void receive(Link back, ByteBuf bytes) {
      try {
        if (cluster.shard(to).epoch == epoch) {
          cluster.shard(to).transactions.receive(back, MessageCodec.decode(bytes));
        }
      } catch (MalformedTransactionException e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public boolean isTransferring() {
      return false;
    }
  }
}
