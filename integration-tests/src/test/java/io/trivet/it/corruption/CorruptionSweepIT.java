package io.trivet.it.corruption;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.cluster.ProcessCluster;
import io.trivet.it.group.Patience;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.testing.TestSeeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Corrupts one file of one node of a three-shard cluster per trial. No acknowledged write may be
/// lost, no reply may be wrong, and every shard must have two sound copies again with no operator.
///
/// 55 trials in a row meet every kind of file with every damage, and three times as many do so in
/// every start order. `-Dtrivet.corruption.trials=N` sets their number,
/// `-Dtrivet.corruption.first=K` the first one, `-Dtrivet.corruption.appendfsync` the policy.
@Tag("corruption")
final class CorruptionSweepIT {
  private static final int TRIALS = Integer.getInteger("trivet.corruption.trials", 55);
  private static final int FIRST =
      Integer.getInteger(
          "trivet.corruption.first",
          TestSeeds.rotation() + Integer.getInteger("trivet.part", 0) * TRIALS);
  private static final String APPENDFSYNC =
      System.getProperty("trivet.corruption.appendfsync", "everysec");

  private static final int WRITES_A_ROUND = 300;
  private static final int VALUE_BYTES = 2_000;
  private static final int BLOB_VALUE_BYTES = 5_000;
  private static final int BATCH = 50;

  /// Longer than a copy waits before it requests promotion.
  private static final long HEAD_START_MS = 10_000;

  private static final int LOG_LINES = 40;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  private final List<SweptNode> nodes = new ArrayList<>();
  @AutoClose private ProcessCluster cluster;
  private int acknowledged;
  private String trial = "the first start";

  /// Which node runs first after the damage.
  enum Order {
    /// All were killed. The corrupt node and one other, a majority, start well before the third.
    CORRUPT_FIRST,
    /// All were killed, and the two others start well before the corrupt node.
    CORRUPT_LAST,
    /// Only the corrupt node was killed.
    OTHERS_KEEP_RUNNING
  }

  @Test
  @Timeout(value = 12, unit = TimeUnit.HOURS)
  void losesNothingAndRegainsRedundancyWithoutAnOperator() throws IOException {
    createCluster();
    for (int number = FIRST; number < FIRST + TRIALS; number++) {
      long beginNs = System.nanoTime();
      run(number);
      System.out.printf("%s: %d s%n", trial, (System.nanoTime() - beginNs) / 1_000_000_000);
    }
    assertThat(readAll(nodes.getFirst())).isEqualTo(acknowledged).isPositive();
  }

  private void createCluster() throws IOException {
    cluster =
        new ProcessCluster(folder)
            .options(
                "--metrics-port=auto",
                "--appendfsync=" + APPENDFSYNC,
                "--io-threads=1",
                "--log-ring-size=1mb",
                "--wal-keep-size=2mb",
                "--group-election-timeout-ms=1000");
    cluster.create();
    ProcessCluster.FIRST_NODES.forEach(node -> nodes.add(SweptNode.of(cluster, node)));
    awaitRedundancy();
    write();
  }

  private void run(int number) throws IOException {
    SplittableRandom random = new SplittableRandom(number);
    int kinds = NodeFile.values().length;
    int damages = FileDamage.values().length;
    NodeFile kind = NodeFile.values()[number % kinds];
    FileDamage damage = FileDamage.values()[(number + number / kinds) % damages];
    Order order = Order.values()[number % Order.values().length];
    SweptNode victim = nodes.get(random.nextInt(nodes.size()));
    trial = "trial %d: %s %s %s on %s".formatted(number, kind, damage, order, victim.id());

    await("a checkpoint", () -> saves(victim));
    await("a blob file", () -> kind != NodeFile.BLOB || hasBlobFile(victim));
    Path older = folder.resolve("older");
    if (damage == FileDamage.OLDER_DIRECTORY) {
      victim.process().kill();
      FileDamage.copy(victim.data(), older);
      victim.start();
      awaitRedundancy();
    }
    write();
    awaitRedundancy();
    nodes.stream()
        .filter(node -> order != Order.OTHERS_KEEP_RUNNING || node.equals(victim))
        .forEach(node -> node.process().kill());
    corrupt(victim.data(), older, kind, damage, random);
    start(victim, order, random);

    awaitRedundancy();
    await("a clean scrub", victim::isScrubbed);
    awaitRedundancy();
    await("all keys readable", () -> readAll(victim) == acknowledged);
  }

  private void corrupt(
      Path node, Path older, NodeFile kind, FileDamage damage, SplittableRandom random)
      throws IOException {
    List<Path> files = kind.in(node);
    assertThat(files).as(trial).isNotEmpty();
    Path any = files.get(random.nextInt(files.size()));
    Path file =
        kind == NodeFile.WAL_END
            ? files.stream().filter(each -> each.startsWith(any.getParent())).toList().getLast()
            : any;
    trial += " " + node.relativize(file);
    if (damage == FileDamage.OLDER_DIRECTORY) {
      Path directory = kind.directoryOf(node.relativize(file));
      FileDamage.copy(older.resolve(directory), node.resolve(directory));
    } else {
      damage.apply(file, kind == NodeFile.WAL_END, random);
    }
  }

  /// Whatever the first nodes answer meanwhile must be right.
  private void start(SweptNode victim, Order order, SplittableRandom random) {
    List<SweptNode> others = nodes.stream().filter(node -> !node.equals(victim)).toList();
    List<SweptNode> first =
        switch (order) {
          case CORRUPT_FIRST -> List.of(victim, others.get(random.nextInt(others.size())));
          case CORRUPT_LAST -> others;
          case OTHERS_KEEP_RUNNING -> List.of();
        };
    first.forEach(SweptNode::start);
    for (SweptNode node : first) {
      if (!node.process().endsWithin(HEAD_START_MS / first.size())) {
        readNewest(node);
      }
    }
    nodes.forEach(SweptNode::start);
  }

  /// Each key has one value for ever, so a write may be sent again.
  private void write() {
    int end = acknowledged + WRITES_A_ROUND;
    await(
        "writes",
        () -> {
          try (Wire wire = nodes.getFirst().connect()) {
            while (acknowledged < end
                && !wire.call("SET", key(acknowledged), value(acknowledged)).isError()) {
              acknowledged++;
            }
          }
          return acknowledged == end;
        });
  }

  private void readNewest(SweptNode node) {
    try (Wire wire = node.connect()) {
      wire.patienceMs(2_000);
      int _ = read(wire, acknowledged - BATCH, acknowledged);
    } catch (IOException notServed) {
      // A shard whose sound copy is still down may wait.
    }
  }

  private int readAll(SweptNode node) throws IOException {
    int found = 0;
    try (Wire wire = node.connect()) {
      for (int from = 0; from < acknowledged; from += BATCH) {
        found += read(wire, from, Math.min(acknowledged, from + BATCH));
      }
    }
    return found;
  }

  /// Returns how many of the keys `[from, to)` were read; the others were answered with errors.
  private int read(Wire wire, int from, int to) throws IOException {
    for (int i = from; i < to; i++) {
      wire.send(List.of("GET", key(i)));
    }
    wire.flush();
    int found = 0;
    for (int i = from; i < to; i++) {
      WireReply reply = wire.read();
      if (!reply.isError()) {
        assertThat(reply.text()).as("%s: acknowledged %s", trial, key(i)).isEqualTo(value(i));
        found++;
      }
    }
    return found;
  }

  private void awaitRedundancy() {
    await(
        "redundancy",
        () ->
            nodes.get(0).isRedundant() && nodes.get(1).isRedundant() && nodes.get(2).isRedundant());
  }

  private void await(String what, Patience.Condition condition) {
    long _ =
        Patience.until(
            () -> trial + ": " + what + logs(),
            () -> {
              for (SweptNode node : nodes) {
                assertThat(node.process().endsWithin(30) && node.process().endedWith().isPresent())
                    .withFailMessage(() -> trial + ": " + node.id() + " has exited" + logs())
                    .isFalse();
              }
              return condition.holds();
            });
  }

  private String logs() {
    return nodes.stream()
        .map(node -> {
          List<String> lines = node.process().log().lines().toList();
          List<String> last = lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size());
          return "\n--- " + node.id() + "\n" + String.join("\n", last);
        })
        .collect(Collectors.joining());
  }

  private static boolean saves(SweptNode node) throws IOException {
    try (Wire wire = node.connect()) {
      return !wire.call("SAVE").isError();
    }
  }

  /// SAVE does not wait for the checkpoints of standbys.
  private static boolean hasBlobFile(SweptNode node) throws IOException {
    try {
      return !NodeFile.BLOB.in(node.data()).isEmpty();
    } catch (UncheckedIOException _) {
      return false; // a file was deleted during the search
    }
  }

  private static String key(int number) {
    return "key:" + number;
  }

  private static String value(int number) {
    byte[] bytes = new byte[number % 10 == 0 ? BLOB_VALUE_BYTES : VALUE_BYTES];
    new SplittableRandom(number).nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
