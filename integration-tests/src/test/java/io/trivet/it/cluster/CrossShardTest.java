package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests across shards on the node ports of a healthy cluster (ADR 0096).
@Tag("servers")
final class CrossShardTest extends SharedCluster {
  @Test
  void mgetNeverSeesAPartOfAnMset() throws Exception {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        Wire reader = connect(3)) {
      CompletableFuture<?> writers =
          CompletableFuture.allOf(
              CompletableFuture.runAsync(() -> writeAll(1), threads),
              CompletableFuture.runAsync(() -> writeAll(2), threads));
      var seen = new HashSet<WireReply>();
      while (!writers.isDone()) {
        List<WireReply> values = reader.call("MGET", "{a}", "{b}", "{c}").children();
        assertThat(values).hasSize(3).containsOnly(values.getFirst());
        seen.add(values.getFirst());
      }
      writers.get();
      assertThat(seen).hasSizeGreaterThan(5);
    }
  }

  private void writeAll(int node) {
    try (Wire writer = connect(node)) {
      for (int i = 0; i < 50; i++) {
        String value = node + ":" + i;
        assertThat(ask(writer, "MSET {a} %1$s {b} %1$s {c} %1$s".formatted(value))).isEqualTo("OK");
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void execRunsDataAndConnectionCommandsInTheirOrder(int node) throws IOException {
    try (Wire client = connect(node);
        Wire subscriber = connect(3)) {
      ask(subscriber, "SUBSCRIBE news");

      assertThat(
              ask(
                  client,
                  "MULTI; INCR {c}; CLIENT SETNAME job; LPUSH {c} x; SELECT 2; INCRBY {a} 5;"
                      + " PUBLISH news done; EXEC"))
          .matches("\\[:1, \\+OK, -WRONGTYPE.*, \\+OK, :5, :1]");

      assertThat(subscriber.read().text()).contains("done");
      assertThat(ask(client, "CLIENT INFO")).contains("name=job", "db=2");
      assertThat(ask(client, "MGET {c} {a}")).isEqualTo("[nil, \"5\"]");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void execPublishesAlthoughItsClientHasLeft(int node) throws IOException {
    try (Wire subscriber = connect(node);
        Wire observer = connect(node);
        Wire paused = Wire.connect(nodes.port(3) + 3)) {
      ask(subscriber, "SUBSCRIBE news");
      String id;
      try (Wire client = connect(node)) {
        id = ask(client, "CLIENT ID");
        ask(client, "MULTI; INCR {c}; INCR {a}; PUBLISH news done");
        ask(paused, "CLIENT PAUSE 20000 WRITE");
        client.send(List.of("EXEC"));
        client.flush();
        Patience.until(
            nodes::logs, () -> ask(observer, "CLIENT LIST ID " + id).contains("cmd=exec"));
        client.resetAtClose();
      }
      Patience.until(nodes::logs, () -> ask(observer, "CLIENT LIST ID " + id).isEmpty());

      ask(paused, "CLIENT UNPAUSE");

      assertThat(subscriber.read().text()).contains("done");
    }
  }

  @Test
  void aRequestThatWaitsForLongIsDroppedOnceItsClientHasLeft() throws IOException {
    try (Wire holder = connect(2);
        Wire observer = connect(2);
        Wire paused = Wire.connect(nodes.port(3) + 3)) {
      ask(paused, "CLIENT PAUSE 25000 WRITE");
      holder.send(List.of("MSET", "{c}", "first", "{a}", "first"));
      holder.flush();
      awaitRunning(observer, 1);
      try (Wire client = connect(2)) {
        client.send(List.of("MSET", "{c}", "second", "{b}", "second"));
        client.flush();
        awaitRunning(observer, 2);
      }

      awaitRunning(observer, 1);
      ask(paused, "CLIENT UNPAUSE");

      assertThat(holder.read().text()).isEqualTo("OK");
      assertThat(ask(observer, "MGET {b} {c}")).isEqualTo("[nil, \"first\"]");
    }
  }

  private void awaitRunning(Wire observer, int count) {
    String line = "cluster_transactions_running:" + count + "\r\n";
    Patience.until(nodes::logs, () -> observer.call("INFO", "cluster").text().contains(line));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void execFailsIfAKeyOfAnyShardHasChanged(int node) throws IOException {
    try (Wire client = connect(node);
        Wire other = connect(3)) {
      for (String changed : List.of("{a}", "{b}", "{c}")) {
        ask(client, "WATCH {a} {b}; WATCH {c}");
        ask(other, "SET " + changed + " other");
        assertThat(call(client, "MULTI; INCR {c}n; INCR {a}n; EXEC").isNil()).as(changed).isTrue();
      }
      assertThat(ask(client, "WATCH {a} {b} {c}; MULTI; INCR {c}n; INCR {a}n; EXEC"))
          .isEqualTo("[:1, :1]");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void execChecksPermissionsAgain(int node) throws IOException {
    try (Wire client = connect(node);
        Wire admin = connect(node)) {
      ask(admin, "ACL SETUSER app reset on >secret ~* +@all");
      ask(client, "AUTH app secret; MULTI; INCR {c}; DECR {a}; INCR {a}; PING");
      ask(admin, "ACL SETUSER app -decr");

      assertThat(ask(client, "EXEC")).matches("\\[:1, -NOPERM.*, :1, \\+PONG]");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void pipelinedCommandsSeeTheRequestsBeforeThem(int node) throws IOException {
    try (Wire client = connect(node)) {
      String move = "LMOVE {c} {a} LEFT RIGHT; ";
      assertThat(ask(client, "RPUSH {c} x y; " + move + "RPUSH {a} z; " + move + "LRANGE {a} 0 -1"))
          .isEqualTo("[\"x\", \"z\", \"y\"]");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void blpopWaitsForAnyShard(int node) throws IOException {
    try (Wire client = connect(node);
        Wire other = connect(node)) {
      assertThat(call(client, "BLPOP {c} {a} 0.05").isNil()).isTrue();
      block(client, other, "BLPOP {c} {a} 0");

      ask(other, "RPUSH {a} job");

      assertThat(client.read().text()).isEqualTo("[\"{a}\", \"job\"]");
      assertThat(ask(other, "EXISTS {c} {a}")).isEqualTo("0");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aClientThatIsUnblockedOrGoneTakesNothing(int node) throws IOException {
    try (Wire other = connect(node)) {
      try (Wire client = connect(node)) {
        String id = ask(client, "CLIENT ID");
        block(client, other, "BLPOP {c} {a} 0");
        ask(other, "CLIENT UNBLOCK " + id);
        assertThat(client.read().isNil()).isTrue();
        block(client, other, "BLPOP {c} {a} 0");
        ask(other, "CLIENT UNBLOCK " + id + " ERROR");
        assertThat(client.read().text()).startsWith("UNBLOCKED");
        block(client, other, "BLPOP {c} {a} 0");
      }
      awaitBlocked(other, 0);

      assertThat(ask(other, "RPUSH {a} job; MGET {b}x {c}x {a}x; LLEN {a}")).isEqualTo("1");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void monitorsAndStatisticsShowTheClientsCommandsAndNoSteps(int node) throws IOException {
    try (Wire client = connect(node);
        Wire monitor = connect(node)) {
      ask(
          client,
          "RPUSH {c} x; CONFIG RESETSTAT; SLOWLOG RESET; CONFIG SET slowlog-log-slower-than 0");
      ask(monitor, "MONITOR");

      ask(client, "LMOVE {c} {a} LEFT LEFT; MULTI; INCR {c}n; DECR {a}n; EXEC; ECHO end");

      List<String> shown = new ArrayList<>();
      while (!shown.contains("ECHO")) {
        shown.add(monitor.read().text().split("\"")[1]);
      }
      assertThat(shown).containsExactly("LMOVE", "MULTI", "INCR", "DECR", "EXEC", "ECHO");
      assertThat(ask(client, "SLOWLOG GET 100")).containsOnlyOnce("LMOVE");
      ask(client, "CONFIG SET slowlog-log-slower-than 10000");
      try (Wire home = Wire.connect(nodes.port(2) + 2)) {
        assertThat(ask(home, "INFO commandstats"))
            .contains("cmdstat_lmove:calls=1,", "cmdstat_decr:calls=1,")
            .doesNotContain("cmdstat_lpop");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aTrackingClientHearsOfChangesToWhatItHasRead(int node) throws IOException {
    try (Wire client = connect(node);
        Wire other = connect(3)) {
      ask(client, "HELLO 3; CLIENT TRACKING ON; MGET {c} {a}");

      ask(other, "MSET {a} 1 {b} 1");

      assertThat(client.read().text()).isEqualTo(">[\"invalidate\", [\"{a}\"]]");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void aWatchOfAMissingKeyOutlastsTheTombstonesOfItsSlot(int node) throws IOException {
    try (Wire alone = connect(node);
        Wire across = connect(node);
        Wire failing = connect(node);
        Wire shard = Wire.connect(nodes.port(3) + 3)) {
      ask(alone, "WATCH {a}1");
      ask(across, "WATCH {a}2 {c}");
      ask(failing, "WATCH {a}3 {c}");
      ask(alone, "MSET {a}3 v {b} v; DEL {a}3 {b}");
      ask(shard, "INCR {a}3n; SAVE; INCR {a}3n; SAVE");

      assertThat(ask(alone, "MULTI; INCR {a}1; EXEC")).isEqualTo("[:1]");
      assertThat(ask(across, "MULTI; INCR {b}; EXEC")).isEqualTo("[:1]");
      assertThat(call(failing, "MULTI; INCR {b}; EXEC").isNil()).isTrue();
    }
  }

  @Test
  void shardsExecuteTheirPartsSeparatelyIfAtomicityIsOff() throws IOException {
    try (Wire client = connect(1);
        Wire writer = connect(1);
        Wire paused = Wire.connect(nodes.port(3) + 3)) {
      ask(client, "CONFIG SET atomic-multi-key-commands no");
      ask(paused, "CLIENT PAUSE 20000 WRITE");
      try {
        writer.send(List.of("MSET", "{c}", "1", "{a}", "1"));
        writer.flush();
        Patience.until(nodes::logs, () -> ask(client, "GET {c}").equals("1"));
      } finally {
        ask(paused, "CLIENT UNPAUSE");
        ask(client, "CONFIG SET atomic-multi-key-commands yes");
      }
      assertThat(writer.read().text()).isEqualTo("OK");
    }
  }

  private void block(Wire client, Wire observer, String request) throws IOException {
    client.send(List.of(request.split(" ")));
    client.flush();
    awaitBlocked(observer, 1);
  }

  private void awaitBlocked(Wire observer, int clients) {
    Patience.until(
        nodes::logs, () -> ask(observer, "INFO clients").contains("blocked_clients:" + clients));
  }

  private static String ask(Wire wire, String requests) throws IOException {
    return call(wire, requests).text();
  }

  /// Sends requests as one pipeline, and returns the last reply.
  static WireReply call(Wire wire, String requests) throws IOException {
    String[] all = requests.split("; ");
    for (String request : all) {
      wire.send(List.of(request.split(" ")));
    }
    for (int i = 1; i < all.length; i++) {
      wire.read();
    }
    return wire.read();
  }
}
