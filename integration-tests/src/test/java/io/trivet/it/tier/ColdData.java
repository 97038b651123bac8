package io.trivet.it.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Incompressible values of every type, which follow from their numbers.
///
/// @param groups of about half a megabyte each
record ColdData(int groups) {
  static final int VALUE_BYTES = 4_096;
  private static final int ELEMENTS = 16;
  static final int GROUP_BYTES = 8 * ELEMENTS * VALUE_BYTES;

  static String value(long number) {
    return value(number, VALUE_BYTES);
  }

  private static String value(long number, int length) {
    byte[] bytes = new byte[length / 4 * 3];
    new SplittableRandom(number).nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes);
  }

  /// Writes them, and waits while a disk is full.
  void write(int port) throws Exception {
    forEachGroup(
        port,
        4,
        (wire, group) -> {
          for (List<String> command : writes(group)) {
            WireReply[] reply = {null};
            Patience.until(
                () -> "disk space",
                () -> {
                  reply[0] = wire.call(command.toArray(String[]::new));
                  return !reply[0].text().startsWith("MISCONF");
                });
            assertThat(reply[0].isError()).as("%s", reply[0]).isFalse();
          }
        });
  }

  private static List<List<String>> writes(int group) {
    List<List<String>> all = new ArrayList<>();
    Stream.of("MSET", "HSET hash", "RPUSH list", "SADD set", "ZADD zset", "RPUSH packed")
        .forEach(start ->
            all.add(
                new ArrayList<>(
                    List.of((start.contains(" ") ? start + group : start).split(" ", -1)))));
    for (int i = 0; i < ELEMENTS; i++) {
      String value = value((long) group * ELEMENTS + i);
      all.get(0).addAll(List.of("{" + group + "}" + i, value));
      all.get(1).addAll(List.of("f" + i, value));
      all.get(2).add(value);
      all.get(3).add(value);
      all.get(4).addAll(List.of("" + i, value));
      all.get(5).add(value.substring(0, 40));
      all.add(List.of("XADD", "stream" + group, "1-" + i, "f", value));
    }
    all.add(List.of("SET", "large" + group, large(group)));
    return all;
  }

  private static String large(int group) {
    return value(-1 - group, group % 4 == 0 ? 8 * ELEMENTS * VALUE_BYTES : 400);
  }

  /// Reads all of them back, on several connections.
  void verify(int port) throws Exception {
    forEachGroup(port, 32, ColdData::verify);
  }

  private interface GroupWork {
    void run(Wire wire, int group) throws IOException;
  }

  private void forEachGroup(int port, int connections, GroupWork work) throws Exception {
    try (var readers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Boolean> done :
          IntStream.range(0, connections)
              .mapToObj(first ->
                  readers.submit(() -> {
                    try (Wire wire = Wire.connect(port)) {
                      wire.patienceMs(60_000);
                      for (int group = first; group < groups; group += connections) {
                        work.run(wire, group);
                      }
                    }
                    return true;
                  }))
              .toList()) {
        done.get();
      }
    }
  }

  static void verify(Wire wire, int group) throws IOException {
    List<String> values =
        IntStream.range(0, ELEMENTS).mapToObj(i -> value((long) group * ELEMENTS + i)).toList();
    String keys =
        IntStream.range(0, ELEMENTS).mapToObj(i -> " {%1$d}" + i).collect(Collectors.joining());
    for (String read :
        List.of(
            "MGET" + keys,
            "HVALS hash%d",
            "LRANGE list%d 0 -1",
            "SMEMBERS set%d",
            "ZRANGE zset%d 0 -1",
            "XRANGE stream%d - +")) {
      WireReply reply = wire.call(read.formatted(group).split(" ", -1));
      List<String> found =
          texts(reply).filter(text -> text.length() == VALUE_BYTES).sorted().toList();
      assertThat(found.equals(values.stream().sorted().toList()))
          .as("%s: %.200s", read.formatted(group), reply.text())
          .isTrue();
    }
    assertThat(texts(wire.call("LRANGE", "packed" + group, "0", "-1")).toList())
        .isEqualTo(values.stream().map(value -> value.substring(0, 40)).toList());
    String large = wire.call("GET", "large" + group).text();
    assertThat(large.equals(large(group))).as("large%d: %.200s", group, large).isTrue();
  }

  private static Stream<String> texts(WireReply reply) {
    return reply.children().isEmpty()
        ? Stream.of(reply.text())
        : reply.children().stream().flatMap(ColdData::texts);
  }
}
