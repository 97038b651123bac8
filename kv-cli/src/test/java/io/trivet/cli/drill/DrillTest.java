package io.trivet.cli.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.group.GroupMember;
import io.trivet.cli.group.Shard;
import io.trivet.cli.node.LocalNodes;
import io.trivet.cli.node.LoginOptions;
import io.trivet.cli.resp.ScriptedServer;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.raft.SlotRange;
import io.trivet.storage.key.Slot;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// What a drill hears of servers that behave, lose writes, refuse and fall silent.
@Timeout(30)
final class DrillTest {
  private static final String RUN = "r";

  private final Map<String, String> stored = new ConcurrentHashMap<>();
  private final DrillLedger ledger = new DrillLedger(1, 1);
  private final StringWriter printed = new StringWriter();
  private final DrillReport report = new DrillReport(new PrintWriter(printed));

  @Test
  void groupThatIsStoppedIsNotWaitedFor(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("n1.conf"), "group-member n1 data 127.0.0.1:7001 127.0.0.1:17001\n");
    CommandLine drill =
        new CommandLine(new Drill())
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setErr(new PrintWriter(printed, true));
    assertThat(drill.execute("--dir", folder.toString())).isEqualTo(1);
    assertThat(printed.toString())
        .contains("no member of the group runs: kv group start --dir " + folder);
  }

  /// Nobody would start it, and a fault beside a dead voter leaves no majority.
  @Test
  void nodeThatIsDeadIsNotWaitedFor(@TempDir Path folder) throws IOException {
    Path first = folder.resolve("n1.conf");
    Files.writeString(
        first,
        """
        group-member n1 data 127.0.0.1:7001 127.0.0.1:17001
        group-member n2 voter 127.0.0.1:7002 127.0.0.1:17002
        """);
    Process running =
        new ProcessBuilder("/bin/sh", "-c", "read line", "io.trivet.cli.Main", first.toString())
            .start();
    try {
      assertThatThrownBy(() -> DrillGround.open(folder, new LoginOptions()))
          .hasMessage("n2 does not run, and a drill needs all: kv group start --dir " + folder);
    } finally {
      running.destroyForcibly();
    }
  }

  @Test
  void helpOffersTheFaultsThatThereAre() {
    assertThat(new CommandLine(new Drill()).getUsageMessage())
        .contains("kill or pause")
        .doesNotContain("partition");
  }

  @Test
  void emptyFolderIsToldHowAClusterIsMade(@TempDir Path folder) {
    assertThatThrownBy(() -> DrillGround.open(folder, new LoginOptions()))
        .hasMessageContaining("kv cluster start --dir " + folder);
  }

  @Test
  void acknowledgedWritesAreFoundAgain() throws Exception {
    try (ScriptedServer server = new ScriptedServer(this::serve)) {
      writeUntil(20, server);
      DrillCheck check = check(server);
      assertThat(check.lostCount()).isZero();
      assertThat(report.sums(ledger, check)).isTrue();
      check.delete(member(server), shard(server), ledger, List.of(0));
      assertThat(stored).isEmpty();
    }
  }

  @Test
  void acknowledgedWriteThatIsGoneIsLost() throws Exception {
    try (ScriptedServer server = new ScriptedServer(this::serve)) {
      writeUntil(20, server);
      stored.remove(DrillWriter.key(RUN, 0, 3));
      stored.put(DrillWriter.key(RUN, 0, 5), "an older value");
      DrillCheck check = check(server);
      assertThat(check.lost())
          .containsExactly(DrillWriter.key(RUN, 0, 3), DrillWriter.key(RUN, 0, 5));
      assertThat(report.sums(ledger, check)).isFalse();
      assertThat(printed.toString()).contains("acknowledged writes lost   2", "lost drill:r:0:3");
    }
  }

  @Test
  void checkGoesOnWithThePrimaryThatTookOverMeanwhile() throws Exception {
    AtomicInteger reads = new AtomicInteger();
    Function<List<String>, String> moving =
        words ->
            switch (words.getFirst()) {
              case "INFO" -> bulk("member_role:primary\nprimary_serves:1\nin_sync:n1");
              case "GET" -> reads.incrementAndGet() == 5 ? "-MOVED 7 h:1\r\n" : serve(words);
              default -> serve(words);
            };
    try (ScriptedServer server = new ScriptedServer(moving)) {
      writeUntil(20, server);
      stored.remove(DrillWriter.key(RUN, 0, 3));
      DrillGround ground = new DrillGround(List.of(shard(server)), new LocalNodes(List.of()));
      DrillCheck check = new DrillCheck(RUN);
      ground.atPrimary(0, primary -> check.read(primary, ledger, List.of(0)));
      assertThat(check.lost()).containsExactly(DrillWriter.key(RUN, 0, 3));
    }
  }

  @Test
  void refusedWritesAreSentToTheOtherMemberAndUnansweredOnesAreInDoubt() throws Exception {
    AtomicInteger requests = new AtomicInteger();
    Function<List<String>, String> standby =
        words -> requests.incrementAndGet() % 2 == 0 ? "" : "-READONLY You can't write here.\r\n";
    try (ScriptedServer first = new ScriptedServer(standby);
        ScriptedServer second = new ScriptedServer(this::flaky)) {
      writeUntil(20, first, second);
      assertThat(ledger.refusedCount()).isPositive();
      assertThat(ledger.inDoubtCount()).isPositive();
      assertThat(check(second).lostCount()).isZero();
    }
  }

  @Test
  void gapEndsWithTheFirstAcknowledgementOfAWriteThatWasSentAfterTheFault() throws Exception {
    DrillLedger.Watch watch = ledger.watch(900, 1_000).getFirst();
    ledger.acknowledged(0, 0, 999, 2_000);
    assertThat(watch.awaitNs(0)).isEqualTo(-1);
    ledger.acknowledged(0, 1, 1_000, 5_000);
    ledger.acknowledged(0, 2, 6_000, 7_000);
    assertThat(watch.awaitNs(0)).isEqualTo(4_100);
  }

  @Test
  void reportTellsPercentilesAndRoundsWithoutAnAnswer() {
    for (int ms = 1; ms <= 100; ms++) {
      report.round(Fault.KILL, "n1", List.of(gap("", ms)));
    }
    assertThat(report.sums(ledger, new DrillCheck(RUN))).isTrue();
    assertThat(printed.toString()).contains("p50 50 ms  p99 99 ms  max 100 ms  of 100 rounds");
    report.round(Fault.PAUSE, "n2", List.of(new DrillReport.Gap("", -1, "-")));
    assertThat(report.sums(ledger, new DrillCheck(RUN))).isFalse();
  }

  @Test
  void roundOfAClusterIsAsLongAsItsSlowestShardTakes() {
    report.round(Fault.KILL, "n1", List.of(gap("shard 1", 800), gap("shard 2", 3)));
    assertThat(report.sums(ledger, new DrillCheck(RUN))).isTrue();
    assertThat(printed.toString())
        .contains(
            "round 1  kill n1  shard 1  first acknowledged write after 800 ms  primary n2",
            "round 1  kill n1  shard 2  first acknowledged write after 3 ms  primary n2",
            "time until all shards acknowledge  p50 800 ms");
  }

  @Test
  void eachShardIsWrittenToAndWatchedForItself() throws Exception {
    DrillLedger two = new DrillLedger(2, 3);
    assertThat(two.writers(1)).containsExactly(3, 4, 5);
    List<DrillLedger.Watch> watches = two.watch(900, 1_000);
    two.acknowledged(4, 0, 1_000, 5_000);
    assertThat(watches.get(0).awaitNs(0)).isEqualTo(-1);
    assertThat(watches.get(1).awaitNs(0)).isEqualTo(4_100);
  }

  @Test
  void keysOfADrillAreInItsShardOnly() throws Exception {
    try (ScriptedServer server = new ScriptedServer(this::serve)) {
      Shard half = new Shard("shard 1", List.of(new SlotRange(0, 8_191)), shard(server).copies());
      writeUntil(20, half);
      assertThat(stored.keySet())
          .allMatch(half::has)
          .allMatch(key -> Slot.of(key.getBytes(StandardCharsets.UTF_8)) < 8_192);
      DrillCheck check = check(server);
      assertThat(check.lostCount()).isZero();
      check.delete(member(server), half, ledger, List.of(0));
      assertThat(stored).isEmpty();
    }
  }

  /// A server that keeps what it is told.
  private String serve(List<String> words) {
    switch (words.getFirst()) {
      case "SET" -> {
        stored.put(words.get(1), words.get(2));
        return "+OK\r\n";
      }
      case "GET" -> {
        String value = stored.get(words.get(1));
        return value == null ? "$-1\r\n" : bulk(value);
      }
      default -> {
        words.subList(1, words.size()).forEach(stored::remove);
        return ":1\r\n";
      }
    }
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }

  /// The same, but every fifth write is kept and not answered.
  private String flaky(List<String> words) {
    String reply = serve(words);
    return words.getFirst().equals("SET") && stored.size() % 5 == 0 ? "" : reply;
  }

  private void writeUntil(int count, ScriptedServer... servers) throws InterruptedException {
    writeUntil(count, shard(servers));
  }

  private void writeUntil(int count, Shard shard) throws InterruptedException {
    DrillWriter writer = new DrillWriter(0, RUN, shard, ledger);
    Thread thread = Thread.ofPlatform().start(writer);
    while (ledger.acknowledgedCount() < count) {
      Thread.onSpinWait();
    }
    writer.stop();
    thread.join();
  }

  private DrillCheck check(ScriptedServer server) throws IOException {
    DrillCheck check = new DrillCheck(RUN);
    check.read(member(server), ledger, List.of(0));
    return check;
  }

  private static DrillReport.Gap gap(String shard, int ms) {
    return new DrillReport.Gap(shard, TimeUnit.MILLISECONDS.toNanos(ms), "n2");
  }

  /// All slots, kept by these.
  private static Shard shard(ScriptedServer... servers) {
    List<GroupMember> copies = List.of(servers).stream().map(DrillTest::member).toList();
    return new Shard("", List.of(new SlotRange(0, SlotRange.SLOTS - 1)), copies);
  }

  private static GroupMember member(ScriptedServer server) {
    ServerAddress address = new ServerAddress("127.0.0.1", server.port());
    return new GroupMember("n1", false, address, address);
  }
}
