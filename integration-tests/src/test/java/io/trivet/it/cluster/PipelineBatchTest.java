package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Pipelined requests across shards share a transaction, and are answered as if they had not (ADR
/// 0099).
@Tag("servers")
final class PipelineBatchTest extends SharedCluster {
  private static final Pattern COMPLETED = Pattern.compile("cluster_transactions_completed:(\\d+)");

  /// `?` stands for a random key, and `#` for a random number.
  private static final List<String> REQUESTS =
      List.of(
          "MSET ? # ? # ? #",
          "MSET ? # ?",
          "MSETNX ? # ? #",
          "MGET ? ? ? ?",
          "DEL ? ?",
          "EXISTS ? ? ?",
          "GET ?",
          "INCRBY ? #",
          "SET ? # NONSENSE",
          "RPUSH ? # #",
          "LMOVE ? ? LEFT RIGHT",
          "RENAME ? ?",
          "COPY ? ? REPLACE",
          "MULTI; INCR ?; MGET ? ?; DEL ?; EXEC",
          "MULTI; GET ?; LLEN ?; EXEC",
          "MULTI; INCR ?; INCR ?; PING; EXEC",
          "MULTI; INCR ?; INCR; INCR ?; EXEC",
          "MULTI; INCR ?; INCR ?; DISCARD",
          "MULTI; EXEC",
          "WATCH ? ? ?; MSET ? # ? #; MULTI; INCR ?; INCR ?; EXEC",
          "NONSENSE ?");

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void repliesAreThoseOfRequestsSentOneByOne(int node) throws IOException {
    List<String> requests = randomRequests(new SplittableRandom(node));
    try (Wire pipelined = connect(node);
        Wire single = connect(node)) {
      single.call("SELECT", "1");
      List<String> expected = new ArrayList<>();
      long before = completed();
      for (String request : requests) {
        expected.add(single.call(request.split(" ")).text());
      }
      long between = completed();

      assertThat(pipeline(pipelined, requests)).isEqualTo(expected);
      assertThat(completed() - between).isLessThan(between - before);
    }
  }

  private static List<String> randomRequests(SplittableRandom random) {
    StringBuilder all = new StringBuilder();
    for (int i = 0; i < 300; i++) {
      for (char next : REQUESTS.get(random.nextInt(REQUESTS.size())).toCharArray()) {
        all.append(
            switch (next) {
              case '?' -> "key" + random.nextInt(12);
              case '#' -> random.nextInt(100);
              default -> next;
            });
      }
      all.append("; ");
    }
    return List.of(all.toString().split("; "));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aLoaderNeedsFewTransactions(int node) throws IOException {
    List<String> requests = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      requests.add("MSET {a}%1$d x {b}%1$d y {c}%1$d z".formatted(i));
    }
    try (Wire client = connect(node)) {
      long before = completed();

      assertThat(pipeline(client, requests)).containsOnly("OK");

      assertThat(completed() - before).isBetween(1L, 100L);
      assertThat(client.call("DBSIZE").text()).isEqualTo("3000");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void eachRequestIsCheckedAgainstTheUser(int node) throws IOException {
    try (Wire client = connect(node)) {
      pipeline(client, "ACL SETUSER app reset on >secret ~{?}own +mset +mget", "AUTH app secret");

      assertThat(
              pipeline(
                  client,
                  "MSET {a}own 1 {b}own 1",
                  "MSET {a}own 2 {b}own 2",
                  "MSET {a}own 3 {b}other 3",
                  "MSET {b}own 4 {c}own 4",
                  "DEL {a}own {b}own",
                  "MSET {b}own 5 {c}own 5",
                  "MULTI",
                  "MGET {a}own {b}own",
                  "EXEC"))
          .map(reply -> reply.split(" ")[0])
          .containsExactly(
              "OK", "OK", "NOPERM", "OK", "NOPERM", "OK", "NOPERM", "[\"2\",", "EXECABORT");
    }
  }

  /// Only the requests for shard 3 may fail, although they are batched with the others.
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aRefusedBatchRunsRequestByRequest(int node) throws IOException {
    try (Wire client = connect(node);
        Wire full = Wire.connect(nodes.port(3) + 3)) {
      pipeline(full, "SET {a}old x", "CONFIG SET maxmemory 1");
      try {
        assertThat(
                pipeline(
                    client, "MSET {b} 1 {c} 1", "INCR {b}", "MSET {a} 1 {c} 9", "MGET {a} {b} {c}"))
            .map(reply -> reply.replaceFirst("OOM .*", "OOM"))
            .containsExactly("OK", "2", "OOM", "[nil, \"2\", \"1\"]");
      } finally {
        full.call("CONFIG", "SET", "maxmemory", "0");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aBlockedClientIsServedBeforeTheNextRequest(int node) throws IOException {
    try (Wire client = connect(node);
        Wire worker = connect(3)) {
      awaitJob(worker);

      assertThat(
              pipeline(
                  client,
                  "MSET {a} 1 {b} 1",
                  "RPUSH {a}jobs x",
                  "LPOP {a}jobs",
                  "MSET {a} 2 {b} 2"))
          .containsExactly("OK", "1", WireReply.NONE, "OK");
      assertThat(worker.read().text()).contains("\"x\"");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"LMOVE %s %s LEFT RIGHT", "RENAME %s %s"})
  void aChainOfMovesDoesNotPassABlockedClient(String move) throws IOException {
    try (Wire client = connect(1);
        Wire worker = connect(3)) {
      client.call("RPUSH", "{b}new", "x");
      awaitJob(worker);

      pipeline(client, move.formatted("{b}new", "{a}jobs"), move.formatted("{a}jobs", "{c}done"));

      assertThat(client.call("EXISTS", "{c}done").text()).isEqualTo("0");
      assertThat(worker.read().text()).contains("\"x\"");
    }
  }

  private void awaitJob(Wire worker) throws IOException {
    worker.send(List.of("BLPOP", "{a}jobs", "0"));
    worker.flush();
    Patience.until(nodes::logs, () -> nodes.served(3, "INFO").text().contains("blocked_clients:1"));
  }

  /// The replies of one batch of all would exceed the limit of a transaction.
  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void largeRepliesAreNotRefused(int node) throws IOException {
    String value = "v".repeat(500_000);
    try (Wire client = connect(node)) {
      client.call("MSET", "{a}", value, "{b}", value);

      assertThat(pipeline(client, Collections.nCopies(60, "MGET {a} {b}")))
          .map(String::length)
          .containsOnly(client.call("MGET", "{a}", "{b}").text().length());
    }
  }

  private long completed() {
    return ProcessCluster.FIRST_NODES.stream()
        .flatMap(node -> COMPLETED.matcher(nodes.served(node, "INFO", "cluster").text()).results())
        .mapToLong(count -> Long.parseLong(count.group(1)))
        .sum();
  }

  private static List<String> pipeline(Wire client, String... requests) throws IOException {
    return pipeline(client, List.of(requests));
  }

  private static List<String> pipeline(Wire client, List<String> requests) throws IOException {
    for (String request : requests) {
      client.send(List.of(request.split(" ")));
    }
    List<String> replies = new ArrayList<>();
    while (replies.size() < requests.size()) {
      replies.add(client.read().text());
    }
    return replies;
  }
}
