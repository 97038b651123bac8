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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Concurrent requests on very many keys work or are refused, and cause no failover (ADR 0123).
@Tag("matrix")
final class ManyKeysTest {
  @Test
  void smallNodesKeepTheirPrimaries(@TempDir Path directory) throws IOException {
    try (Deployment deployment = new Deployment(directory, Server.DURABLE, true)) {
      var _ = deployment.start();
      for (String tag : List.of("", KeyNames.TAGS.getFirst())) {
        assertThat(callTwice(deployment, "EXISTS", tag, 120_000))
            .extracting(WireReply::text)
            .containsOnly("0");
        assertThat(callTwice(deployment, "MGET", tag, 1_000_000))
            .extracting(WireReply::text)
            .allMatch(text -> text.matches("(OOM|ERR) the request .*"));
      }
      deployment.checkHealth();
      deployment.checkNoFailover();
    }
  }

  private static List<WireReply> callTwice(
      Deployment deployment, String command, String tag, int keys) throws IOException {
    List<String> request = new ArrayList<>(List.of(command));
    for (int i = 0; i < keys; i++) {
      request.add(tag + i);
    }
    try (Wire local = deployment.connect(Placement.LOCAL);
        Wire forwarded = deployment.connect(Placement.FORWARDED)) {
      for (Wire wire : List.of(local, forwarded)) {
        wire.send(request);
        wire.flush();
      }
      return List.of(local.read(), forwarded.read());
    }
  }
}
