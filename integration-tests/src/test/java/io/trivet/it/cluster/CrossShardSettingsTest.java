package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client's settings hold for its requests across shards, with a local and a remote home.
@Tag("servers")
final class CrossShardSettingsTest extends SharedCluster {
  private static final String READ_BOTH = "return{redis.call('GET','{a}'),redis.call('GET','{c}')}";

  private static final List<String> NAMED_READS =
      List.of(
          "MGET {a} {c}",
          "MULTI; GET {a}; GET {c}; EXEC",
          "EVAL " + READ_BOTH + " 2 {a} {c}",
          "MULTI; EVAL " + READ_BOTH + " 2 {a} {c}; EXEC",
          "SUNION {a} {c}",
          "XREAD STREAMS {a} {c} 0 0");

  private final List<String> invalidated = new ArrayList<>();

  @BeforeEach
  void clear() {
    invalidated.clear();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ON", "ON OPTIN; CLIENT CACHING YES"})
  void aNamedKeyIsInvalidatedOnlyWhenItChanges(String tracking) throws IOException {
    for (String read : NAMED_READS) {
      try (Wire client = connect(1)) {
        ask(client, "HELLO 3; CLIENT TRACKING " + tracking + "; " + read);
        assertThat(invalidations(client)).as(read).isEmpty();
        nodes.served(3, "SET", "{a}", "1");
        nodes.served(3, "DEL", "{a}");
        assertThat(invalidations(client)).as(read).containsExactly("{a}");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "EVAL " + READ_BOTH + " 0",
        "EVAL " + READ_BOTH + " 2 {b} {c}",
        "MULTI; GET {a}; EVAL redis.call('GET','{c}') 0; EXEC",
        "WATCH {b}; MULTI; EVAL " + READ_BOTH + " 0; EXEC",
        "XREAD BLOCK 1 STREAMS {a} {c} 0 0",
        "EVAL redis.call('SET','{a}',1) 2 {b} {c}"
      })
  void aKeyThatCannotBeTrackedIsInvalidatedAlone(String request) throws IOException {
    try (Wire client = connect(2)) {
      ask(client, "HELLO 3; CLIENT TRACKING ON; " + request);
      assertThat(invalidations(client)).contains("{a}").doesNotContain("all");
    }
  }

  @Test
  void optInCoversAWatchedTransactionThatReadsItsOwnWrite() throws IOException {
    try (Wire client = connect(1)) {
      ask(client, "HELLO 3; CLIENT TRACKING ON OPTIN NOLOOP; WATCH {a}; CLIENT CACHING YES");
      ask(client, "MULTI; SET {a} 1; GET {a}; EXEC");
      nodes.served(3, "SET", "{a}", "2");
      assertThat(invalidations(client)).containsExactly("{a}");
    }
  }

  @Test
  void onlyAFlushInvalidatesAllKeys() throws IOException {
    try (Wire client = connect(1)) {
      ask(client, "HELLO 3; CLIENT TRACKING ON; GET {b}; FUNCTION FLUSH");
      ask(client, "WATCH {a}; SET {a} 1; MULTI; FLUSHALL; EXEC");
      assertThat(invalidations(client)).isEmpty();
      ask(client, "EVAL redis.call('FLUSHALL') 0");
      assertThat(invalidations(client)).contains("all");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aReadUpdatesTheAccessClockUnlessTheClientAsksForNoTouch(int node) throws IOException {
    try (Wire client = connect(node)) {
      for (String read : NAMED_READS.subList(0, 4)) {
        assertTouch(client, "SET %s v", read);
      }
      for (String read : List.of("SUNION {a} {c}", "SINTER {a} {c}", "ZUNIONSTORE {b} 2 {a} {c}")) {
        assertTouch(client, "SADD %s v", read);
      }
      assertTouch(client, "XADD %s 1 f v", "XREAD BLOCK 0 STREAMS {a} {c} 0 0");
    }
  }

  private void assertTouch(Wire client, String write, String read) throws IOException {
    List<String> keys = List.of("{a}", "{c}");
    for (String noTouch : List.of("ON", "OFF")) {
      for (String key : keys) {
        String payload = ask(client, ("DEL %s; " + write + "; DUMP %s").formatted(key, key, key));
        client.call("RESTORE", key, "0", payload, "REPLACE", "IDLETIME", "5000");
      }
      ask(client, "CLIENT NO-TOUCH " + noTouch + "; " + read);
      for (String key : keys) {
        long idle = Long.parseLong(ask(client, "OBJECT IDLETIME " + key));
        assertThat(idle > 1000)
            .as("%s, %s, %s", read, key, noTouch)
            .isEqualTo(noTouch.equals("ON"));
      }
    }
  }

  /// Those that all shards have sent since the last call.
  private List<String> invalidations(Wire client) throws IOException {
    ask(client, "DEL {a}none; DEL {b}none; DEL {c}none; PING");
    List<String> keys = List.copyOf(invalidated);
    invalidated.clear();
    return keys;
  }

  /// Returns the last reply, and collects the invalidations before it.
  private String ask(Wire client, String requests) throws IOException {
    String last = "";
    for (String request : requests.split("; ", -1)) {
      WireReply reply = client.call(request.split(" ", -1));
      while (reply.type() == '>') {
        WireReply keys = reply.children().getLast();
        invalidated.addAll(
            keys.isNil() ? List.of("all") : keys.children().stream().map(WireReply::text).toList());
        reply = client.read();
      }
      assertThat(reply.isError()).as("%s: %s", request, reply.text()).isFalse();
      last = reply.text();
    }
    return last;
  }
}
