package io.trivet.it.difference;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.importing.ExpiryHold;
import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.difference.Contents.Held;
import io.trivet.it.mirror.FeedReplay;
import io.trivet.it.mirror.TestLink;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.process.RedisProcess;
import io.trivet.it.process.Reference;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs generated commands on a cluster, and compares its data with each kind of target: a mirror
/// with other encodings, a Redis, and a Redis that is built from a change feed. Each stream also
/// becomes part of a later seed.
@Tag("servers")
final class DifferentialMirrorTest {
  private static final long SEED = Long.getLong("trivet.diff.seed", 20_270_102);
  private static final int STREAMS = Integer.getInteger("trivet.diff.streams", 120);
  private static final int STREAMS_PER_SEED = 40;
  private static final List<Integer> DATABASES = IntStream.range(0, 16).boxed().toList();
  private static final String END = "end of the stream";

  private final Map<String, String> differences = new TreeMap<>();

  @Test
  void everyKindOfTargetEndsUpEqual(@TempDir Path folder) throws IOException {
    try (References references = new References(folder, List.of());
        RedisProcess replayed =
            RedisProcess.start(Reference.REDIS, Files.createDirectory(folder.resolve("replayed")));
        NodeProcess mirror = NodeProcess.start(Files.createDirectory(folder.resolve("mirror")));
        ProcessCluster source =
            new ProcessCluster(folder).options(References.arguments(References.LIMITS))) {
      source.create();
      int from = source.port(1);
      try (TestLink toMirror = new TestLink("mirror", from, mirror.port()).create();
          TestLink toRedis =
              new TestLink("redis", from, references.port(Reference.REDIS)).create();
          TestLink toFeed =
              new TestLink("feed", from, references.port(Reference.VALKEY))
                  .create("--stream=feed");
          FeedReplay feed = new FeedReplay(references.port(Reference.VALKEY), replayed.port())) {
        Documentation commands = references.catalog(from).compared(Reference.REDIS);
        for (long seed = SEED; seed < SEED + STREAMS; seed++) {
          Map<String, Held> expected =
              write(from, DifferentialTest.steps(commands, Reference.REDIS, seed));
          if (seed % STREAMS_PER_SEED == 0) {
            toMirror.kv("verify").success();
            Stream.of(toMirror, toRedis, toFeed)
                .forEach(link -> link.kv("reseed", "--accept-loss").success());
            Stream.of(toMirror, toRedis, toFeed).forEach(link -> link.awaitState("following"));
          }
          String end = Long.toString(seed);
          source.served(1, "MSET", "{a}" + END, end, "{b}" + END, end, "{c}" + END, end);
          toMirror.await("the mirror at " + end, () -> hasEnd(mirror.port(), end));
          toRedis.await("Redis at " + end, () -> hasEnd(references.port(Reference.REDIS), end));
          toFeed.await("the feed at " + end, () -> feed.replay() && hasEnd(replayed.port(), end));
          compare("mirror " + seed, expected, contents(mirror.port()), UnaryOperator.identity());
          compare(
              "redis " + seed,
              expected,
              contents(references.port(Reference.REDIS)),
              DifferentialMirrorTest::asCommandsKeepIt);
          compare(
              "feed " + seed,
              expected,
              contents(replayed.port()),
              DifferentialMirrorTest::asCommandsKeepIt);
        }
      }
    } finally {
      assertThat(String.join("\n", differences.values())).isEmpty();
    }
  }

  private static Map<String, Held> write(int port, List<Step> steps) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      wire.call("FLUSHALL");
      List<List<String>> requests =
          steps.stream().flatMap(step -> step.requests().stream()).toList();
      for (List<String> request : requests) {
        wire.send(request);
      }
      for (int i = 0; i < requests.size(); i++) {
        wire.read();
      }
    }
    return contents(port);
  }

  private static boolean hasEnd(int port, String end) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      return wire.call("GET", "{a}" + END).text().equals(end);
    }
  }

  private static Map<String, Held> contents(int port) throws IOException {
    try (Wire wire = Wire.connect(port)) {
      Map<String, Held> all = Contents.of(wire, DATABASES, Set.of());
      all.keySet().removeIf(key -> key.contains(END) || key.contains("trivet-link-bookmark"));
      return all;
    }
  }

  /// Without postponed deadlines.
  private static Held asCommandsKeepIt(Held held) {
    return new Held(
        held.text(),
        held.expiresAtMs().stream()
            .map(ms ->
                ms > ExpiryHold.SHIFT_MS && ms < ExpiryHold.SHIFT_MS + ExpiryHold.HELD_BELOW_MS
                    ? ms - ExpiryHold.SHIFT_MS
                    : ms)
            .toList());
  }

  private void compare(
      String target,
      Map<String, Held> expected,
      Map<String, Held> found,
      UnaryOperator<Held> compared) {
    for (String key : Stream.concat(expected.keySet().stream(), found.keySet().stream()).toList()) {
      if (!expected.containsKey(key)
          || !found.containsKey(key)
          || !compared.apply(expected.get(key)).equals(compared.apply(found.get(key)))) {
        differences.put(
            target,
            "%s: %s%n  source %s%n  target %s"
                .formatted(target, key, expected.get(key), found.get(key)));
      }
    }
  }
}
