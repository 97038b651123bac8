package io.trivet.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.node.Polling;
import io.trivet.cli.node.SideBySide;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.raft.peer.FreePort;
import io.trivet.server.Main;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Finalizes single nodes and groups. `max-peer-version 3` stands in for the previous release.
@Timeout(120)
final class FinalizeUpgradeTest {
  private final int port = FreePort.row(6);
  private final List<Closeable> nodes = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void stop() throws IOException {
    while (!nodes.isEmpty()) {
      nodes.removeLast().close();
    }
  }

  @Test
  void finalizesASingleNode() throws IOException {
    restart(1, 3);
    assertThat(finalizeUpgrade()).contains("is not upgraded");
    restart(1, 4);
    assertThat(state()).isEqualTo("pending");
    assertThat(finalizeUpgrade()).isEqualTo("The upgrade is final.\n");
    assertThat(state()).isEqualTo("final");
  }

  @Test
  void aGroupWaitsForTheCommand() throws IOException {
    restart(3, 3);
    await(() -> call(0, "INFO", "replication").text().contains("peer_version:3"));
    restart(3, 4);
    await(() -> !status(0, 3).equals("-1") || !status(1, 3).equals("-1"));
    assertThat(state()).isEqualTo("pending");
    assertThat(finalizeUpgrade()).isEqualTo("The upgrade is final.\n");
    assertThat(call(0, "INFO", "replication").text()).contains("peer_version:4");
  }

  @Test
  void aNewGroupIsFinal() throws IOException {
    restart(3, 4);
    await(() -> state().equals("final"));
  }

  private void restart(int count, int peerVersion) throws IOException {
    stop();
    List<Integer> all = IntStream.range(0, count).boxed().toList();
    nodes.addAll(SideBySide.require(all, node -> start(node, count > 1, peerVersion)));
  }

  private Closeable start(int node, boolean isInGroup, int peerVersion) throws IOException {
    StringBuilder line =
        new StringBuilder("--bind 127.0.0.1 --metrics-port 0 --io-threads 1 --shutdown-timeout 0");
    line.append(" --port %d --max-peer-version %d".formatted(port + node, peerVersion));
    if (isInGroup) {
      line.append(" --node-id n").append(node);
      for (int i = 0; i < 3; i++) {
        line.append(
            " --group-member n%d %s 127.0.0.1:%d 127.0.0.1:%d"
                .formatted(i, i < 2 ? "data" : "voter", port + i, port + 3 + i));
      }
    }
    List<String> words = new ArrayList<>(List.of(line.toString().split(" ")));
    words.addAll(List.of("--dir", folder.resolve("n" + node).toString()));
    return Main.start(words);
  }

  private String finalizeUpgrade() {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    new CommandLine(new FinalizeUpgrade()).setOut(out).setErr(out).execute("127.0.0.1:" + port);
    return text.toString();
  }

  private String state() throws IOException {
    return status(0, 1);
  }

  private String status(int node, int index) throws IOException {
    return ((RespValue.Array) call(node, "UPGRADE", "STATUS")).items().get(index).text();
  }

  private RespValue call(int node, String... words) throws IOException {
    try (RespClient client = RespClient.connect("127.0.0.1", port + node, 10_000)) {
      return client.call(words);
    }
  }

  private static void await(Polling.Question<Boolean> condition) throws IOException {
    assertThat(Polling.await(condition, isMet -> isMet, 30_000)).isTrue();
  }
}
