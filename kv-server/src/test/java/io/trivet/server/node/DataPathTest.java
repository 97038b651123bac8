package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.MapFile;
import io.trivet.raft.map.MapNode;
import io.trivet.server.cluster.Maps;
import io.trivet.server.member.DataPath;
import io.trivet.server.process.Probe;
import io.trivet.server.redis.RedisTalk;
import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.log.GroupLog;
import io.trivet.storage.log.LogAppender;
import io.trivet.storage.log.LogListener;
import io.trivet.storage.log.LogOptions;
import io.trivet.storage.log.SyncPolicy;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What starves the watchdog, and what must not.
@Timeout(60)
final class DataPathTest {
  private static final int SEGMENT_BYTES = 1 << 13;

  private final SimDisk disk = new SimDisk(new SplittableRandom(1));

  @TempDir Path folder;

  @ParameterizedTest
  @EnumSource
  void logHasDoneItsProbeWhenItsPolicyIsMet(SyncPolicy policy) throws IOException {
    try (GroupLog log = log(policy);
        LogAppender appender = log.appender()) {
      assertThat(DataPath.probe(log).getAsBoolean()).as("at rest").isTrue();
      append(appender);
      BooleanSupplier isDone = DataPath.probe(log);
      assertThat(isDone.getAsBoolean()).isFalse();
      log.write();
      assertThat(isDone.getAsBoolean()).isEqualTo(policy == SyncPolicy.NO);
      log.flush();
      append(appender);
      assertThat(isDone.getAsBoolean()).as("what came later does not count").isTrue();
    }
  }

  @Test
  void fullDiskIsNoStall() throws IOException {
    try (GroupLog log = log(SyncPolicy.ALWAYS);
        LogAppender appender = log.appender()) {
      disk.limitTo(3 * SEGMENT_BYTES);
      while (log.durableSequence() == log.appendedSequence()) {
        append(appender);
        log.newSyncer(0).step(0);
      }
      assertThat(DataPath.probe(log).getAsBoolean()).isTrue();
      disk.limitTo(1 << 20);
    }
  }

  @Test
  void eventLoopThatHangsLeavesItsProbeUndone() throws IOException {
    try (RunningServer node = RunningServer.start(folder)) {
      DataPath path = node.server().dataPath();
      var hang = new CompletableFuture<Void>();
      path.loops().execute(hang::join);
      List<Probe> probes = path.probe();
      List<String> whileItHangs = undone(probes);
      hang.complete(null);
      assertThat(whileItHangs).contains("event loop 1");
      RunningServer.await(() -> undone(probes).isEmpty());
    }
  }

  @Test
  void peerLoopThatHangsLeavesItsProbeUndone() throws IOException {
    List<MapNode> nodes =
        Stream.of("n1", "n2", "n3")
            .map(id -> new MapNode(new NodeId(id), "", freeAddress(), freeAddress()))
            .toList();
    new MapFile(folder.resolve("data", "map")).write(Maps.of(Maps.CLUSTER, 1, nodes, 1));
    try (RunningServer node = RunningServer.start(folder, "cluster-enabled yes", "node-id n1")) {
      DataPath path = node.server().dataPath();
      var hang = new CompletableFuture<Void>();
      path.serving().peers().transport().eventLoop().execute(hang::join);
      List<Probe> probes = path.probe();
      List<String> whileItHangs = undone(probes);
      hang.complete(null);
      assertThat(whileItHangs).contains("peer loop");
      RunningServer.await(() -> undone(probes).isEmpty());
    }
  }

  private static NodeAddress freeAddress() {
    return new NodeAddress("127.0.0.1", RunningServer.freePort());
  }

  @Test
  void endlessScriptIsNoStall() throws IOException {
    try (RunningServer node = RunningServer.start(folder, "busy-reply-threshold 50");
        RedisTalk runner = node.talk();
        RedisTalk other = node.talk()) {
      String script = "EVAL \"redis.call('set',KEYS[1],1) while true do end\" 1 held\r\n";
      runner.send(script.getBytes(StandardCharsets.US_ASCII));
      RunningServer.await(() -> other.ask("GET", "held").startsWith("BUSY"));
      assertThat(other.ask("SET", "free", "1")).isEqualTo("OK");
      List<Probe> probes = node.server().dataPath().probe();
      assertThat(probes).extracting(Probe::part).containsExactly("event loop 1", "log");
      RunningServer.await(() -> undone(probes).isEmpty());
    }
  }

  private GroupLog log(SyncPolicy policy) throws IOException {
    LogOptions options =
        LogOptions.defaults()
            .withRingBytes(SEGMENT_BYTES)
            .withSegmentBytes(SEGMENT_BYTES)
            .withSyncPolicy(policy);
    GroupLog log = GroupLog.open(disk, options, 0, (_, _, _, _, _) -> {}, new LogListener() {});
    log.openEpoch(1);
    return log;
  }

  private static void append(LogAppender appender) {
    appender.begin(900).putBytes(new byte[900], 0, 900);
    appender.append(1, 0);
  }

  private static List<String> undone(List<Probe> probes) {
    return probes.stream()
        .filter(probe -> !probe.isDone().getAsBoolean())
        .map(Probe::part)
        .toList();
  }
}
