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
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An intersection works although the pages that it reads exceed `maxmemory` together (ADR 0115).
@Tag("matrix")
final class ManySourcesTest {
  /// So many cannot be read together: five times `maxmemory`.
  private static final int SOURCES = 200;

  /// So many can be read, but then leave no room for the result.
  private static final int FEWER_SOURCES = 65;

  private static final int MEMBERS = 200;
  private static final String SCRIPT =
      "redis.call('SET', KEYS[1], 1) return redis.call('ZINTERSTORE', KEYS[2], #KEYS - 2,"
          + " unpack(KEYS, 3))";

  @Test
  void everyContextComputesTheIntersection(@TempDir Path directory) throws IOException {
    try (Deployment deployment = new Deployment(directory, Server.DURABLE, true)) {
      var _ = deployment.start();
      try (Wire wire = deployment.connect(Placement.LOCAL)) {
        List<String> local = IntStream.range(0, SOURCES).mapToObj(i -> "{a}" + i).toList();
        List<String> all = join(List.of("{b}0", "{c}0"), local);
        for (String key : all) {
          fill(wire, key);
        }

        Map<String, String> replies = new TreeMap<>();
        for (int count : List.of(FEWER_SOURCES, SOURCES)) {
          for (List<String> keys : List.of(local.subList(0, count), all.subList(0, count))) {
            String name = count + " sources from " + keys.getFirst();
            replies.put(name, intersect(wire, keys).toString());
            replies.put(name + " in MULTI", intersectInMulti(wire, keys).toString());
            replies.put(name + " in a script", intersectInScript(wire, keys).toString());
          }
        }

        for (List<String> keys : List.of(local, all)) {
          for (String command : List.of("ZINTERCARD", "ZINTER", "ZUNION")) {
            replies.put(command + " from " + keys.getFirst(), count(wire, command, keys));
          }
        }

        assertThat(replies.entrySet())
            .filteredOn(reply -> !reply.getValue().equals(":" + MEMBERS))
            .isEmpty();
        assertThat(wire.call("ZSCORE", "{a}target", member(0)).text()).isEqualTo("" + SOURCES);
      }
      deployment.checkHealth();
      deployment.checkNoFailover();
    }
  }

  private static void fill(Wire wire, String key) throws IOException {
    List<String> request = new ArrayList<>(List.of("ZADD", key));
    for (int i = 0; i < MEMBERS; i++) {
      request.addAll(List.of("1", member(i)));
    }
    Replies.requireAll(wire, List.of(request));
  }

  private static String member(int number) {
    return "%01000d".formatted(number);
  }

  private static WireReply intersect(Wire wire, List<String> keys) throws IOException {
    wire.send(join(List.of("ZINTERSTORE", "{a}target", "" + keys.size()), keys));
    return wire.read();
  }

  /// The size of a result that is not stored, as an integer reply; or the error.
  private static String count(Wire wire, String command, List<String> keys) throws IOException {
    wire.send(join(List.of(command, "" + keys.size()), keys));
    WireReply reply = wire.read();
    return reply instanceof WireReply.Aggregate members
        ? ":" + members.elements().size()
        : reply.toString();
  }

  private static WireReply intersectInMulti(Wire wire, List<String> keys) throws IOException {
    Replies.requireAll(wire, List.of(List.of("MULTI"), List.of("SET", "{a}other", "1")));
    assertThat(intersect(wire, keys).text()).isEqualTo("QUEUED");
    WireReply reply = wire.call("EXEC");
    return reply.isError() ? reply : ((WireReply.Aggregate) reply).elements().getLast();
  }

  private static WireReply intersectInScript(Wire wire, List<String> keys) throws IOException {
    wire.send(join(List.of("EVAL", SCRIPT, "" + (2 + keys.size()), "{a}other", "{a}target"), keys));
    return wire.read();
  }

  private static List<String> join(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }
}
