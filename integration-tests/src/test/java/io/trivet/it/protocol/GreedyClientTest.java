package io.trivet.it.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.it.process.NodeProcess;
import io.trivet.it.wire.Wire;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// A client that wants more heap than a node of 512 MB has is refused, while the node holds a large
/// collection. The node goes on.
@Timeout(180)
@EnabledOnOs(OS.LINUX)
@Tag("small-machines")
final class GreedyClientTest {
  private static final int MEMBERS = 2_400;

  @TempDir Path folder;
  private NodeProcess node;
  private Wire client;

  @BeforeEach
  void fill() throws IOException {
    node = NodeProcess.startSmall(folder, 512);
    client = Wire.connect(node.port());
    for (int i = 0; i < MEMBERS; i++) {
      client.call("SADD", "set", i + "m".repeat(30_000));
    }
  }

  @AfterEach
  void goesOn() throws IOException {
    try (NodeProcess _ = node;
        Wire _ = client;
        Wire other = Wire.connect(node.port())) {
      assertThat(other.call("SCARD", "set").text()).isEqualTo("" + MEMBERS);
      assertThat(node.log()).doesNotContain(" ERROR ");
    }
  }

  @Test
  void longOrManyArgumentsAreRefused() throws IOException {
    List<String> longWord = List.of("w".repeat(60_000_000));
    for (String command :
        List.of("KEYS", "GET", "EXPIRE set 1", "PUBLISH c", "EVAL return 0", "CLIENT SETNAME")) {
      assertThat(call(client, command, longWord)).as(command).startsWith("OOM the arguments");
    }
    List<String> many = names("", 1_000_000);
    for (String command : List.of("SUBSCRIBE", "WATCH", "BLPOP", "EVAL return 0")) {
      assertThat(call(client, command, many)).as(command).startsWith("OOM the arguments");
    }
    assertThat(call(client, "SADD new", many)).as("stored outside the heap").isEqualTo("1000000");
    assertThat(call(client, "COMMAND DOCS", Collections.nCopies(40_000, "client")))
        .startsWith("ERR the answer would take more memory");
    assertThat(call(client, "ACL SETUSER u", Collections.nCopies(40_000, "(+@all)")))
        .startsWith("OOM the users");
    String hoard = "local t = {} for i = 1, 150 do t[i] = string.rep('x', 1e6) .. i end";
    assertThat(client.call("EVAL", hoard, "0").text()).contains("more memory than its limit");
  }

  @Test
  void stateStopsGrowingAtItsLimit() throws IOException {
    int rounds = 0;
    while (!call(client, "WATCH", names(rounds + ":", 10_000)).startsWith("OOM this connection")) {
      assertThat(++rounds).isLessThan(100);
    }
  }

  /// The index of a request's words takes 8 MB here, which an idle connection must not keep.
  @Test
  void idleConnectionsKeepNothingOfTheirLastRequest() throws IOException {
    List<String> many = Collections.nCopies(1_000_000, "");
    List<Wire> crowd = new ArrayList<>();
    for (int i = 0; i < 25; i++) {
      crowd.add(Wire.connect(node.port()));
      assertThat(call(crowd.getLast(), "NOSUCH", many)).startsWith("ERR unknown command");
    }
    for (Wire each : crowd) {
      assertThat(each.call("PING").text()).isEqualTo("PONG");
      each.close();
    }
  }

  private static List<String> names(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(number -> prefix + number).toList();
  }

  private static String call(Wire wire, String command, List<String> more) throws IOException {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(more);
    wire.send(words);
    return wire.read().text();
  }
}
