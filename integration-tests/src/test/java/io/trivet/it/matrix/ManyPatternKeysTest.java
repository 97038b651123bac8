package io.trivet.it.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.matrix.Scenario.Placement;
import io.trivet.it.matrix.Scenario.Server;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// SORT works although its patterns lead to more keys on disk than one transaction can hold.
@Tag("matrix")
final class ManyPatternKeysTest {
  /// With five patterns, the key names exceed a quarter of the node's heap.
  private static final int ELEMENTS = 12_000;

  private static final int PATTERNS = 5;
  private static final int VALUE_EVERY = 100;
  private static final String SCRIPT =
      "redis.call('INCR', KEYS[1]) return redis.call(unpack(ARGV))";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyContextReadsAllKeys(boolean isCluster, @TempDir Path directory) throws IOException {
    try (Deployment deployment = new Deployment(directory, Server.DURABLE, isCluster)) {
      var _ = deployment.start();
      try (Wire wire = deployment.connect(Placement.LOCAL)) {
        fill(wire);

        deployment.unloadKeys();
        assertSorted(call(wire, sort("SORT_RO")));

        deployment.unloadKeys();
        assertSorted(call(wire, join(List.of("EVAL", SCRIPT, "1", "{a}runs"), sort("SORT"))));

        deployment.unloadKeys();
        Replies.requireAll(
            wire,
            List.of(
                List.of("MULTI"),
                List.of("INCR", "{a}runs"),
                join(sort("SORT"), List.of("STORE", "{a}sorted")),
                List.of("EXEC")));
        assertSorted(wire.call("LRANGE", "{a}sorted", "0", "-1"));
        assertThat(wire.call("GET", "{a}runs").text()).isEqualTo("2");
      }
      deployment.checkHealth();
      deployment.checkNoFailover();
    }
  }

  private static void fill(Wire wire) throws IOException {
    for (int first = 0; first < ELEMENTS; first += VALUE_EVERY) {
      List<List<String>> requests = new ArrayList<>();
      List<String> elements =
          IntStream.range(first, first + VALUE_EVERY)
              .mapToObj(ManyPatternKeysTest::element)
              .toList();
      requests.add(join(List.of("LPUSH", "{a}list"), elements));
      for (int pattern = 0; pattern < PATTERNS; pattern++) {
        requests.add(List.of("SET", "{a}" + pattern + element(first), value(first, pattern)));
      }
      Replies.requireAll(wire, requests);
    }
  }

  private static String element(int number) {
    return "%01000d".formatted(number);
  }

  /// Empty for a key that does not exist.
  private static String value(int number, int pattern) {
    return number % VALUE_EVERY == 0 ? number + ":" + pattern : "";
  }

  private static List<String> sort(String command) {
    List<String> request = new ArrayList<>(List.of(command, "{a}list", "ALPHA"));
    for (int pattern = 0; pattern < PATTERNS; pattern++) {
      request.addAll(List.of("GET", "{a}" + pattern + "*"));
    }
    return request;
  }

  private static void assertSorted(WireReply reply) {
    assertThat(reply).isInstanceOf(WireReply.Aggregate.class);
    List<WireReply> values = ((WireReply.Aggregate) reply).elements();
    assertThat(values).hasSize(ELEMENTS * PATTERNS);
    for (int i = 0; i < values.size(); i++) {
      String value = values.get(i).text().replace(WireReply.NONE, "");
      assertThat(value).isEqualTo(value(i / PATTERNS, i % PATTERNS));
    }
  }

  private static WireReply call(Wire wire, List<String> request) throws IOException {
    wire.send(request);
    return wire.read();
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
