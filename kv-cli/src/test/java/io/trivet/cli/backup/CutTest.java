package io.trivet.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.resp.ServerAddress;
import io.trivet.storage.image.ImageManifest;
import io.trivet.storage.log.EpochTable;
import io.trivet.storage.repository.LiveShard;
import io.trivet.storage.time.SystemClock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The order of a cut's rounds, which real servers are too quick to show: here the last one to hold
/// its writes is slow.
class CutTest {
  private static final int SLOW_MS = 200;

  private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final ServerAddress address =
      new ServerAddress(server.getInetAddress().getHostAddress(), server.getLocalPort());
  private final List<String> answered = new CopyOnWriteArrayList<>();
  private final AtomicInteger holds = new AtomicInteger();
  private final CountDownLatch firstCut = new CountDownLatch(1);
  private final AtomicInteger elections = new AtomicInteger();
  private volatile String identity = "ours";
  private volatile ServerAddress other = address;
  private volatile boolean isCluster = true;
  private volatile String runId = "run";
  private volatile String primary = "";
  private volatile int shards;
  private volatile String cutAnswer = "*3\r\n:7\r\n:1000\r\n$0\r\n\r\n";

  CutTest() throws IOException {
    Thread.startVirtualThread(this::accept);
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
  }

  @Test
  void noShardIsCutBeforeAllHoldTheirWrites() throws IOException {
    take(3).close();
    assertThat(String.join(" ", answered))
        .isEqualTo("PRIMARIES PRIMARIES OPEN OPEN OPEN HOLD HOLD HOLD CUT CUT CUT");
  }

  @Test
  void singleShardHoldsNoWrite() throws IOException {
    take(1).close();
    assertThat(answered).containsExactly("PRIMARIES", "PRIMARIES", "OPEN", "CUT");
  }

  @Test
  void shardThatRefusesLeavesNoCut() {
    cutAnswer = "-ERR BACKUP failed: too late\r\n";
    assertThatThrownBy(() -> take(2)).hasMessageContaining("too late");
  }

  @Test
  void splitAfterTheMapWasReadLeavesNoCut() {
    cutAnswer = "*4\r\n:7\r\n:1000\r\n$0\r\n\r\n" + bulk("0-8191");

    assertThatThrownBy(() -> take(1)).hasMessageContaining("slot 8192 is in no shard");
  }

  @Test
  void shardsThatOverlapLeaveNoCut() {
    cutAnswer = "*4\r\n:7\r\n:1000\r\n$0\r\n\r\n" + bulk("0-8191");

    assertThatThrownBy(() -> take(2)).hasMessageContaining("slot 0 is in two shards");
  }

  @Test
  void digestsAreAskedForAgainWhileThePrimarySaysThatTheyWait() throws IOException {
    shards = 1;
    List<String> told = new ArrayList<>();
    Cut.take(Primaries.ask(port()), new Pace(0, new SystemClock()), told::add).close();
    assertThat(told.subList(0, 3))
        .containsExactly(Cut.WAITING, Cut.WAITING, "digests of 256 of 16384 slots");
  }

  @Test
  void electionIsWaitedFor() throws IOException {
    shards = 1;
    elections.set(1);
    List<String> told = new ArrayList<>();
    assertThat(Origin.at(port(), told::add).read(Cut::timeMs)).isEqualTo(1000);
    assertThat(told).singleElement().asString().contains("waiting", "CLUSTERDOWN");
  }

  @Test
  void anotherMemberIsAskedWhenTheFirstHasGoneButOnlyOneOfTheSameIdentity() throws IOException {
    CutTest second = new CutTest();
    try {
      shards = 1;
      second.shards = 2;
      second.identity = "theirs";
      other = second.address;
      List<String> told = new ArrayList<>();
      Origin origin =
          Origin.at(
              port(),
              line -> {
                told.add(line);
                second.identity = "ours";
              });
      elections.set(Integer.MAX_VALUE);
      stop();
      assertThat(origin.<List<LiveShard>>read(Cut::shards)).hasSize(2);
      assertThat(told).singleElement().asString().contains("is not part of");
    } finally {
      second.stop();
    }
  }

  @Test
  void primaryOfAGroupThatOnlyLooksAlikeIsNotRead() throws IOException {
    CutTest alike = new CutTest();
    try {
      alike.shards = 1;
      alike.runId = "another";
      shards = 1;
      isCluster = false;
      other = alike.address;
      primary = alike.address.toString();
      assertThatThrownBy(() -> Origin.at(port(), _ -> {}))
          .hasMessageContaining("name the primary itself");
    } finally {
      alike.stop();
    }
  }

  @Test
  void singleNodeThatAnswersNoMoreIsWaitedFor() throws IOException {
    shards = 1;
    isCluster = false;
    other = null;
    Origin origin = Origin.at(port(), _ -> identity = "ours");
    identity = "not yet";
    assertThat(origin.read(Cut::timeMs)).isEqualTo(1000);
  }

  private Cut take(int count) throws IOException {
    shards = count;
    return Cut.take(Primaries.ask(port()), new Pace(0, new SystemClock()), null);
  }

  private ClientPort port() {
    return new ClientPort(address, Login.NONE);
  }

  private void accept() {
    try {
      while (true) {
        Socket client = server.accept();
        Thread.startVirtualThread(() -> serve(client));
      }
    } catch (IOException closed) {
      // the test is over
    }
  }

  private void serve(Socket client) {
    try (client) {
      BufferedReader lines =
          new BufferedReader(
              new InputStreamReader(client.getInputStream(), StandardCharsets.US_ASCII));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.matches("[A-Z]+") && !line.equals("BACKUP")) {
          String answer = answer(line);
          answered.add(line);
          client.getOutputStream().write(answer.getBytes(StandardCharsets.ISO_8859_1));
        }
      }
    } catch (IOException | InterruptedException e) {
      answered.add(e.toString());
    }
  }

  private String answer(String step) throws IOException, InterruptedException {
    return switch (step) {
      case "PRIMARIES" -> elections.getAndDecrement() > 0 ? "-CLUSTERDOWN down\r\n" : primaries();
      case "OPEN" -> {
        ByteBuffer image = new ImageManifest(0, 0, 0, 0, EpochTable.empty(), List.of()).encode();
        yield bulk(new String(image.array(), StandardCharsets.ISO_8859_1));
      }
      case "DIGEST" -> Collections.frequency(answered, step) < 2 ? ":-1\r\n" : ":0\r\n";
      case "HOLD" -> {
        boolean isLate =
            holds.incrementAndGet() == shards && firstCut.await(SLOW_MS, TimeUnit.MILLISECONDS);
        yield isLate ? "-ERR another shard is cut already\r\n" : "+OK\r\n";
      }
      default -> {
        firstCut.countDown();
        yield cutAnswer;
      }
    };
  }

  private String primaries() {
    StringBuilder answer =
        new StringBuilder("*" + (2 + 2 * shards) + "\r\n" + bulk(isCluster ? map() : ""));
    for (int shard = 1; shard <= shards; shard++) {
      answer.append(":" + shard + "\r\n" + bulk(primary));
    }
    String who = bulk(identity) + bulk(runId);
    return answer + (other == null ? "*2\r\n" + who : "*3\r\n" + who + bulk(other.toString()));
  }

  private String map() {
    StringBuilder map =
        new StringBuilder("trivet-map 1\ncluster " + "a".repeat(40) + " 1\nkeepers a\n");
    map.append("node a a:1 a:1000\nnode b b:1 b:1000\nnode c c:1 c:1000\n");
    for (int shard = 1; shard <= shards; shard++) {
      int first = (shard - 1) * 16_384 / shards;
      map.append("shard %d %d-%d a b c\n".formatted(shard, first, shard * 16_384 / shards - 1));
    }
    return map.toString();
  }

  private static String bulk(String text) {
    return "$" + text.length() + "\r\n" + text + "\r\n";
  }
}
