package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.cli.cluster.FinalizeUpgrade;
import io.trivet.it.group.Patience;
import io.trivet.it.process.KvCall;
import io.trivet.it.process.KvCommand;
import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import io.trivet.it.wire.WireReply;
import io.trivet.raft.PeerVersions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A script across shards changes more cold data than fits in memory (T10, T14).
final class LargeFinishIT {
  private static final int KEYS = 40;
  private static final int VALUE_BYTES = 2_000_000;

  private static final String APPEND =
      """
      for i = 1, ARGV[1] do
        redis.call('APPEND', '{a}' .. i, 'y')
      end
      return redis.call('INCR', KEYS[1]) + redis.call('INCR', '{c}runs')
      """;

  @TempDir private Path folder;
  @AutoClose private ProcessCluster cluster;

  @BeforeEach
  void configure() {
    cluster = new ProcessCluster(folder).options("--maxmemory=32mb", "--metrics-port=auto");
  }

  @Test
  @Tag("servers")
  void aWriterAndHomeFinishAndContinueAfterACrash() throws IOException {
    cluster.create();
    Patience.until(
        cluster::logs,
        () ->
            cluster
                .kv("upgrade-check @1")
                .output()
                .contains("in force: " + PeerVersions.KNOWN.newest()));
    fill();
    assertThat(append("{b}runs")).isEqualTo("2");
    assertAppended(1);
    assertThat(append("{a}runs")).isEqualTo("3");
    cluster.kill(1, 2, 3);
    cluster.start(1, 2, 3);
    assertAppended(2);
  }

  @Test
  @Tag("servers")
  void aSingleNodeRunsTheScriptAndAnExecAndContinuesAfterACrash() throws IOException {
    cluster.launchSingle(1);
    fill();
    assertThat(append("runs")).isEqualTo("2");
    assertAppended(1);
    try (Wire wire = cluster.connect(1)) {
      wire.call("MULTI");
      for (int i = 1; i <= KEYS; i++) {
        wire.call("APPEND", "{a}" + i, "z");
      }
      wire.call("INCR", "{c}runs");
      WireReply reply = wire.call("EXEC");
      assertThat(reply.isError()).as("%s", reply).isFalse();
    }
    cluster.kill(1);
    cluster.launchSingle(1);
    assertAppended(2);
  }

  @Test
  @Tag("upgrade")
  void aShardThatTheReleaseLeftStuckIsReportedAndFinishesAtPeerVersion4() throws IOException {
    String released = System.getProperty("trivet.released.b8b2bd16", "");
    assertThat(released).as("-Dtrivet.released.b8b2bd16, that release's launcher").isNotEmpty();
    cluster
        .command(_ ->
            List.of("env", "KV_JAVA_OPTS=-XX:TieredStopAtLevel=1 -Xmx256m", released, "server"))
        .create();
    fill();
    // The release runs a function's commands one by one, but refuses a script's predicted batch.
    cluster.served(
        1,
        "FUNCTION",
        "LOAD",
        "REPLACE",
        "#!lua name=lib\nredis.register_function('f', function(KEYS, ARGV) " + APPEND + " end)");
    assertThat(cluster.served(1, "FCALL", "f", "1", "{b}runs", "" + KEYS).text()).isEqualTo("2");
    Patience.until(cluster::logs, () -> cluster.logs().contains("cannot load the keys"));

    cluster.kill(1, 2, 3);
    cluster.command(_ -> NodeProcess.command(ProcessCluster.HEAP_MB));
    ProcessCluster.FIRST_NODES.forEach(node -> cluster.launch(node));
    assertReportedAsStuck();

    KvCommand finalized = KvCall.run(new FinalizeUpgrade(), cluster.address(1));
    assertThat(finalized.exitCode()).as(finalized.output()).isZero();
    assertAppended(1);
    cluster.awaitWhole();
  }

  private void assertReportedAsStuck() throws IOException {
    Patience.until(
        cluster::logs,
        () -> cluster.kv("status @1").output().contains("needs a newer peer version"));
    KvCommand status = cluster.kv("status @1");
    assertThat(status.exitCode()).isOne();
    Matcher stuck =
        Pattern.compile("shard 3 on n(\\d): writes have been stuck").matcher(status.output());
    assertThat(stuck.find()).as(status.output()).isTrue();
    URI ready =
        URI.create(
            "http://127.0.0.1:" + cluster.metricsPort(Integer.parseInt(stuck.group(1))) + "/ready");
    assertThatThrownBy(() -> ready.toURL().openStream().close()).hasMessageContaining("code: 503");
    try (Wire wire = cluster.connect(1)) {
      assertThat(wire.call("STRLEN", "{a}1").text()).contains("SHARDDOWN", "shard 3");
    }
  }

  private void fill() {
    cluster.served(1, "MSETNX", "{b}ready", "1", "{c}ready", "1");
    for (int i = 1; i <= KEYS; i++) {
      cluster.served(1, "SETRANGE", "{a}" + i, "" + (VALUE_BYTES - 1), "x");
    }
  }

  /// @param counter its shard coordinates
  private String append(String counter) throws IOException {
    try (Wire wire = cluster.connect(1)) {
      return wire.call("EVAL", APPEND, "1", counter, "" + KEYS).text();
    }
  }

  private void assertAppended(int times) {
    for (int i = 1; i <= KEYS; i++) {
      assertThat(cluster.served(1, "STRLEN", "{a}" + i).text())
          .isEqualTo("" + (VALUE_BYTES + times));
    }
    assertThat(cluster.served(1, "GET", "{c}runs").text()).isEqualTo("" + times);
  }
}
