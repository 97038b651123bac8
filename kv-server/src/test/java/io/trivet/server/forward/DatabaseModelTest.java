package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.NodeClient;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.ServingState;
import io.trivet.storage.key.Slot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Clients send random pipelines at the same time over shared forwarding connections, while shard 2
/// fails over. All use the same keys, but each in databases of its own, so a model predicts every
/// reply, and a request that runs in another database changes one.
@Timeout(60)
final class DatabaseModelTest {
  private static final int CLIENTS = 5;
  private static final int DATABASES_PER_CLIENT = 3;
  private static final int ROUNDS = 12;
  private static final int STEPS = 12;
  private static final String NIL = "(nil)";
  private static final String NO_DATABASE = "ERR DB index is out of range";
  private static final String SCRIPT =
      "\"redis.call('select', ARGV[1]) return redis.call('get', KEYS[1])\"";

  /// The members of these tests do not replicate, so each has its own data.
  private record Cell(int node, int shard, int database) {}

  private final Map<Cell, String> model = new HashMap<>();

  /// One key of each shard.
  private final List<String> keys = new ArrayList<>();

  private int primaryOfShard2 = 2;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void everyRequestRunsInTheDatabaseOfItsClient(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    List<Client> clients = new ArrayList<>();
    try (LiveMembers members = new LiveMembers()) {
      members.raisePeerVersion();
      IntStream.rangeClosed(1, 3).forEach(shard -> keys.add(members.key(shard, 1)));
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(new Client(members.talk(), i, random.split()));
      }
      for (int round = 0; round < ROUNDS; round++) {
        round(members, clients, random.nextInt(3) == 0, round + 2);
      }
      assertStored(members.member(3, 3).node().connect());
    } finally {
      for (Client client : clients) {
        client.talk.close();
      }
    }
  }

  /// In a failover the old primary refuses the pipelines, and they are sent again to the new one.
  private void round(LiveMembers members, List<Client> clients, boolean failsOver, int epoch)
      throws IOException {
    if (failsOver) {
      members.member(primaryOfShard2, 2).node().group().serving(new ServingState.Unsettled());
      primaryOfShard2 = primaryOfShard2 == 2 ? 3 : 2;
    }
    for (Client client : clients) {
      client.sendPipeline();
    }
    if (failsOver) {
      members.member(1, 1).listener().passLoops().toCompletableFuture().join();
      members.member(primaryOfShard2, 2).node().group().serving(ServingState.SERVING);
      members.hear(2, epoch, primaryOfShard2 == 2 ? new int[] {2} : new int[0]);
      members.hear(3, epoch, primaryOfShard2 == 3 ? new int[] {2, 3} : new int[] {3});
    }
    for (Client client : clients) {
      client.checkReplies();
    }
  }

  private void assertStored(NodeClient shard3) {
    for (int database = 0; database < CLIENTS * DATABASES_PER_CLIENT; database++) {
      String value = model.get(cell(3, database));
      shard3.ask("SELECT", Integer.toString(database));
      assertThat(shard3.ask("GET", keys.getLast()))
          .isEqualTo(value == null ? "$-1\r\n" : "$" + value.length() + "\r\n" + value + "\r\n");
    }
  }

  private Cell cell(int shard, int database) {
    return new Cell(shard == 2 ? primaryOfShard2 : shard, shard, database);
  }

  private final class Client {
    private final RedisTalk talk;
    private final int number;
    private final SplittableRandom random;
    private final List<String> requests = new ArrayList<>();
    private final List<String> replies = new ArrayList<>();
    private int database;

    Client(RedisTalk talk, int number, SplittableRandom random) {
      this.talk = talk;
      this.number = number;
      this.random = random;
      select(number);
    }

    void sendPipeline() throws IOException {
      for (int i = 0; i < STEPS; i++) {
        step(1 + random.nextInt(3), number + CLIENTS * random.nextInt(DATABASES_PER_CLIENT));
      }
      talk.send((String.join("\r\n", requests) + "\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    void checkReplies() throws IOException {
      for (int i = 0; i < requests.size(); i++) {
        assertThat(talk.next())
            .as("client %d after %s", number, requests.subList(0, i + 1))
            .startsWith(replies.get(i));
      }
      requests.clear();
      replies.clear();
    }

    private void step(int shard, int target) {
      String key = keys.get(shard - 1);
      boolean exists = model.containsKey(cell(shard, database));
      switch (random.nextInt(16)) {
        case 0, 1 -> select(target);
        case 2, 3, 4 -> expect(set(shard), "OK");
        case 5 -> expect("GET " + key, value(shard, database));
        case 6 -> expect("LLEN " + key, exists ? "WRONGTYPE" : "0");
        case 7 ->
            expect(
                "MGET " + String.join(" ", keys),
                List.of(value(1, database), value(2, database), value(3, database)).toString());
        case 8 -> transfer(shard, target);
        case 9, 10 -> transaction(shard, target);
        case 11 -> abortedTransaction(shard, target);
        case 12 -> expect("EVAL " + SCRIPT + " 1 " + key + " " + target, value(shard, target));
        case 13 -> wholeDatabase();
        case 14 -> {
          expect("RPUSH {" + key + "}list in" + database, "1");
          expect("BLPOP {" + key + "}list 10", "[{" + key + "}list, in" + database + "]");
        }
        default -> {
          int slot = Slot.of(key.getBytes(StandardCharsets.US_ASCII));
          expect("SELECT 16", NO_DATABASE);
          expect("CLUSTER COUNTKEYSINSLOT " + slot, exists ? "1" : "0");
        }
      }
    }

    private void select(int target) {
      expect("SELECT " + target, "OK");
      database = target;
    }

    /// Applies a SET to the model, and returns its request.
    private String set(int shard) {
      String value = "db" + database + "v" + random.nextInt(100, 1000);
      model.put(cell(shard, database), value);
      return "SET " + keys.get(shard - 1) + " " + value;
    }

    private void transfer(int shard, int target) {
      if (target == database) {
        return;
      }
      String key = keys.get(shard - 1);
      String value = model.get(cell(shard, database));
      boolean isDone = value != null && model.putIfAbsent(cell(shard, target), value) == null;
      boolean moves = random.nextBoolean();
      if (isDone && moves) {
        model.remove(cell(shard, database));
      }
      expect(
          moves ? "MOVE " + key + " " + target : "COPY " + key + " " + key + " DB " + target,
          isDone ? "1" : "0");
    }

    private void transaction(int shard, int target) {
      String key = keys.get(shard - 1);
      if (random.nextBoolean()) {
        expect("WATCH " + key, "OK");
      }
      String before = value(shard, database);
      database = target;
      queue("MGET " + key, "SELECT " + target, set(shard), "SELECT 16");
      expect("EXEC", "[[" + before + "], OK, OK, " + NO_DATABASE + "]");
    }

    private void abortedTransaction(int shard, int target) {
      String key = keys.get(shard - 1);
      expect("WATCH " + key, "OK");
      expect(set(shard), "OK");
      queue("SELECT " + target, "DEL " + key);
      expect("EXEC", NIL);
    }

    private void queue(String... commands) {
      expect("MULTI", "OK");
      for (String command : commands) {
        expect(command, "QUEUED");
      }
    }

    private void wholeDatabase() {
      List<Cell> cells = List.of(cell(1, database), cell(2, database), cell(3, database));
      expect("DBSIZE", Long.toString(cells.stream().filter(model::containsKey).count()));
      if (random.nextInt(3) == 0) {
        expect("FLUSHDB", "OK");
        cells.forEach(model::remove);
      }
    }

    private String value(int shard, int in) {
      return model.getOrDefault(cell(shard, in), NIL);
    }

    private void expect(String request, String replyPrefix) {
      requests.add(request);
      replies.add(replyPrefix);
    }
  }
}
