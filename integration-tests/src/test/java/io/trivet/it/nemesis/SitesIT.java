package io.trivet.it.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One cluster over three sites with round trips of 80 ms and 10 ms of jitter. The tests print
/// their latencies, and assert none. `-Dtrivet.sites.calm.seconds=N` lengthens the run without
/// faults.
@Tag("nemesis")
final class SitesIT {
  private static final int CALM_SECONDS = Integer.getInteger("trivet.sites.calm.seconds", 15);
  private static final int SAMPLES = 41;
  private static final String ANSWERED = "trivet_standby_reads_answered_total";

  /// One in each of three shards.
  private static final List<String> KEYS = List.of("b", "c", "a");

  @TempDir private Path folder;
  private NamespaceGround ground;
  private TrivetCluster cluster;
  private final Map<Integer, Wire> wires = new HashMap<>();

  @AfterEach
  void stop() throws IOException {
    for (Wire wire : wires.values()) {
      wire.close();
    }
    cluster.close();
    ground.close();
  }

  @Test
  void measuredTimeoutsCauseNoFailover() throws Exception {
    ground = new NamespaceGround(3).separateSites(80, 10);
    start();
    assertThat(
            Integer.parseInt(call(3, "CONFIG", "GET", "round-trip-ms").children().getLast().text()))
        .isBetween(70, 120);
    List<String> before = epochs();

    long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(CALM_SECONDS);
    for (int i = 0; System.nanoTime() < endNs; i++) {
      String key = KEYS.get(i % 3);
      String count = call(1 + i / 3 % 3, "INCR", key).text();
      assertThat(call(1 + i / 9 % 3, "GET", key).text()).isEqualTo(count).matches("\\d+");
    }

    assertThat(epochs()).isEqualTo(before);
  }

  /// n1 and n4 share a site, so each of them reads some shards from the other.
  @Test
  void clusterThatIsStretchedWhileItRunsReadsLocallyAndSurvivesItsPrimarySite() throws Exception {
    ground = new NamespaceGround(4);
    start();
    assertThat(call(2, "MSET", "a", "1", "b", "1", "c", "1").text()).isEqualTo("OK");
    for (int i = 0; i < 20_000; i++) { // warms the JVM up
      call(3, "GET", KEYS.get(i % 3));
    }
    double nearMs = medianMs(3, "GET", "a");

    ground.separateSites(80, 10);
    assertThat(doctor()).contains("but round-trip-ms is 0", "CONFIG SET round-trip-ms");
    assertThat(call(1, "CONFIG", "SET", "round-trip-ms", "80").text()).isEqualTo("OK");
    assertThat(doctor()).doesNotContain("round-trip-ms");
    awaitPrimariesOnN2();

    System.out.printf(
        "| Median local read without / with the delay | %.2f / %.2f ms |%n",
        nearMs, localMs(3, "GET", "a"));
    System.out.printf(
        "| The same on two nodes that share a site and one copy | %.2f / %.2f ms |%n",
        localMs(1, "GET", "a"), localMs(4, "GET", "a"));
    System.out.printf(
        "| Median local MGET of three shards | %.2f ms |%n", localMs(4, "MGET", "a", "b", "c"));
    System.out.printf(
        "| Median write at the primary's site | %.0f ms |%n", medianMs(2, "SET", "a", "1"));
    readsSeeEveryAcknowledgedTransaction();
    keyWhoseExtensionIsInFlightDoesNotExpire();
    localReadCountsAsAnAccess();
    losePrimarySite();
  }

  /// The reply comes before the other shards have applied their parts.
  private void readsSeeEveryAcknowledgedTransaction() throws Exception {
    for (int i = 0; i < 9; i++) {
      String value = "v" + i;
      assertThat(call(2, "MSET", "a", value, "b", value, "c", value).text()).isEqualTo("OK");
      assertThat(call(3, "GET", KEYS.get(i % 3)).text()).isEqualTo(value);
      assertThat(call(1, "MGET", "a", "b", "c").children())
          .extracting(WireReply::text)
          .containsOnly(value);
    }
  }

  private void keyWhoseExtensionIsInFlightDoesNotExpire() throws Exception {
    int extended = 0;
    for (int attempt = 0; attempt < 30 && extended < 3; attempt++) {
      long deadlineMs = System.currentTimeMillis() + 400;
      call(2, "SET", "session", "alive", "PXAT", "" + deadlineMs);
      Nemesis.last(Math.max(0, deadlineMs - 15 - System.currentTimeMillis()));
      wire(2).send(List.of("PERSIST", "session"));
      wire(2).flush();
      Nemesis.last(20);
      String exists = call(3, "EXISTS", "session").text();
      assertThat(exists).isEqualTo(wire(2).read().text());
      extended += Integer.parseInt(exists);
    }
    assertThat(extended).isPositive();
  }

  private void localReadCountsAsAnAccess() throws Exception {
    call(2, "SET", "cached", "1");
    Nemesis.last(4_000);
    assertThat(idleSeconds()).isGreaterThan(2);
    assertThat(call(3, "GET", "cached").text()).isEqualTo("1");
    Nemesis.last(500);
    assertThat(idleSeconds()).isLessThan(3);
  }

  private int idleSeconds() throws Exception {
    return Integer.parseInt(call(2, "OBJECT", "IDLETIME", "cached").text());
  }

  private void losePrimarySite() throws Exception {
    long lostNs = System.nanoTime();
    for (int other : List.of(1, 3, 4)) {
      ground.cut(2, other);
      ground.cut(other, 2);
    }
    for (String key : KEYS) {
      wire(3).send(List.of("SET", key, "after"));
    }
    wire(3).flush();
    for (String key : KEYS) {
      assertThat(wire(3).read().text()).as(key).isEqualTo("OK");
    }
    System.out.printf(
        "| Write outage after losing that site | %d ms |%n",
        (System.nanoTime() - lostNs) / 1_000_000);
    assertThat(call(2, "GET", "a").isError()).isTrue();

    ground.heal();
    awaitPrimariesOnN2();
    assertThat(call(2, "MGET", "a", "b", "c").children())
        .extracting(WireReply::text)
        .containsOnly("after");
  }

  private void start() throws InterruptedException {
    cluster =
        TrivetCluster.overSites(
            ground, folder, Set.of(), List.of("read-from nearest", "primary-zone site2"));
    cluster.nodes().start();
    cluster.create(ground.members(), List.of("--copies=3", "--shards=3"));
    awaitPrimariesOnN2();
  }

  /// A returning primary first stays in sync for a minute.
  private void awaitPrimariesOnN2() throws InterruptedException {
    long endNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
    for (int shard = 1; shard <= 3; shard++) {
      while (!field(shard, "primary_id").equals("n2")
          || !field(shard, "in_sync").matches(".*,.*,.*")
          || !isServed(shard)) {
        assertThat(System.nanoTime()).as(replication(shard)).isLessThan(endNs);
        Nemesis.last(500);
      }
    }
  }

  private boolean isServed(int shard) throws InterruptedException {
    return Question.ask(ground, cluster, ground.client(2, shard), "EXISTS", KEYS.get(shard - 1))
        .matches("[01]");
  }

  private List<String> epochs() throws InterruptedException {
    return List.of(field(1, "epoch"), field(2, "epoch"), field(3, "epoch"));
  }

  private String field(int shard, String name) throws InterruptedException {
    return replication(shard)
        .lines()
        .filter(line -> line.startsWith(name + ":"))
        .map(line -> line.substring(name.length() + 1))
        .findAny()
        .orElse("");
  }

  private String replication(int shard) throws InterruptedException {
    return Question.ask(ground, cluster, ground.client(2, shard), "INFO", "replication");
  }

  private String doctor() throws IOException {
    List<String> command = cluster.nodes().tool(List.of("doctor", cluster.nodes().address(1)));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .start()
        .inputReader()
        .readAllAsString();
  }

  /// Also demands that standbys answer most of these reads.
  private double localMs(int member, String... read) throws Exception {
    Health health = new Health(ground, cluster);
    medianMs(member, read); // the first reads ask for the lease
    double before = health.sum(ANSWERED, "");
    double ms = medianMs(member, read);
    assertThat(health.sum(ANSWERED, "") - before).isGreaterThan(SAMPLES / 2.0);
    return ms;
  }

  private double medianMs(int member, String... command) throws Exception {
    long[] ns = new long[SAMPLES];
    for (int i = 0; i < SAMPLES; i++) {
      Nemesis.last(10);
      long startNs = System.nanoTime();
      WireReply reply = call(member, command);
      ns[i] = System.nanoTime() - startNs;
      assertThat(reply.isError()).as("%s", reply).isFalse();
    }
    Arrays.sort(ns);
    return ns[SAMPLES / 2] / 1e6;
  }

  private WireReply call(int member, String... command) throws Exception {
    return wire(member).call(command);
  }

  private Wire wire(int member) throws Exception {
    if (!wires.containsKey(member)) {
      ground.asClient(() -> wires.put(member, Wire.connect(ground.client(member), 5_000, 30_000)));
    }
    return wires.get(member);
  }
}
