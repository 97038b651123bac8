package io.trivet.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.it.group.Patience;
import io.trivet.it.nemesis.Command;
import io.trivet.it.wire.Wire;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapText;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/// The cluster in containers, as `docker compose up` builds it from source, used from outside of
/// them. One test, because the build takes minutes.
@Tag("docker")
final class ComposeIT {
  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final List<Integer> PORTS = List.of(7000, 7100, 7200);
  private static final String PASSWORD = "open sesame";

  @Test
  void containerThatIsKilledTakesNothingWithItAndAllAreMadeAnewOverTheirData() throws Exception {
    onThreadOfItsOwn(() -> {
      try (ComposeProject project = new ComposeProject()) {
        up(project);
        useByPlainClient();
        useConsoleAndTools(project);
        try (ClusterLoad load = new ClusterLoad(ClusterClient.jedis(PORTS), "compose")) {
          project.run("kill", "n2");
          load.awaitMore(2_000);
          project.run("start", "n2");
          awaitHealthy(project);
          load.awaitMore(2_000);

          addFourthNode(project);
          load.awaitMore(2_000);
          assertThat(load.lost()).isEmpty();

          project.run("down");
          up(project);
          awaitHealthy(project, "n4");
          assertThat(load.lost()).isEmpty();
        }
        project.run("down", "--volumes");
        enableTiering(project);
        useWithPassword(project);
        runChangeFeed(project);
        readRemoteValueAfterRestart(project);
        project.run("down");
        useAsTheRedisImage(project);
        useWithTestcontainers(project);
      }
      return null;
    });
  }

  /// What the user does, and nothing else.
  private static void up(ComposeProject project) {
    project.run("up", "--detach");
    awaitHealthy(project);
  }

  private static void awaitHealthy(ComposeProject project) {
    NODES.forEach(node -> awaitHealthy(project, node));
  }

  private static void awaitHealthy(ComposeProject project, String node) {
    Patience.until(
        () -> project.run("logs", "--tail=20", node),
        () -> project.inspect(node, "{{.State.Health.Status}}").equals("healthy"));
  }

  /// The steps of docs/operate/docker.md. Clients on the host reach the new copy's shard port.
  private static void addFourthNode(ComposeProject project) {
    project.export("COMPOSE_PROFILES", "n4");
    project.export("TRIVET_MORE_NODES", "n4:7300");
    project.run("up", "--detach", "n4");
    awaitHealthy(project, "n4");
    Patience.until(() -> project.run("logs", "n4"), ComposeIT::isRebalanced);
    Matcher copy =
        Pattern.compile("n4 127\\.0\\.0\\.1:(73(?!00)\\d\\d)")
            .matcher(cluster(project, "status", "n4:7300"));
    assertThat(copy.find()).as("a copy on n4").isTrue();
    try (Jedis shard = new Jedis("127.0.0.1", Integer.parseInt(copy.group(1)));
        Jedis node = new Jedis("127.0.0.1", 7300)) {
      assertThat(shard.ping()).isEqualTo("PONG");
      assertThat(node.mget("a", "b", "c", "d")).containsExactly("a7200", "b7200", "c7200", "d7200");
    }
  }

  private static boolean isRebalanced() throws IOException {
    try (Wire node = Wire.connect(7300)) {
      ClusterMap map = MapText.decode(node.call("CLUSTER", "MAP").text());
      return map.operation() != null && map.isSettled();
    } catch (MalformedMapException e) {
      throw new IOException(e);
    }
  }

  private static String cluster(ComposeProject project, String... arguments) {
    List<String> words = new ArrayList<>(List.of("run", "--rm", "-T", "kv", "cluster"));
    words.addAll(List.of(arguments));
    return project.run(words.toArray(String[]::new));
  }

  private static void useByPlainClient() {
    for (int port : PORTS) {
      try (Jedis jedis = new Jedis("127.0.0.1", port)) {
        for (String key : List.of("a", "b", "c", "d")) {
          assertThat(jedis.set(key, key + port)).isEqualTo("OK");
          assertThat(jedis.get(key)).isEqualTo(key + port);
        }
      }
    }
  }

  /// Both run in containers, where the addresses that the nodes announce lead nowhere.
  private static void useConsoleAndTools(ComposeProject project) {
    for (int port : List.of(10_000, 10_100, 10_200)) {
      Patience.until(
          () -> "three primaries in the console on port " + port,
          () -> console(port, "api/picture").split("\"role\": \"primary\"", -1).length == 4);
    }
    assertThat(project.run("exec", "-T", "n1", "redis-cli", "-p", "7000", "get", "a"))
        .isEqualTo("a7200");
    project.run("run", "--rm", "-T", "kv", "backup", "/backups", "--from", "n1:7000");
    project.run("run", "--rm", "-T", "kv", "backup", "verify", "/backups");
  }

  private static String console(int port, String path) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + port + "/console/" + path);
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void useWithPassword(ComposeProject project) {
    project.export("TRIVET_PASSWORD", PASSWORD);
    up(project);
    try (Jedis jedis = new Jedis("127.0.0.1", 7000)) {
      assertThatThrownBy(() -> jedis.get("a")).hasMessageContaining("NOAUTH");
      jedis.auth(PASSWORD);
      assertThat(jedis.mset("a", "1", "b", "2", "c", "3")).isEqualTo("OK");
    }
  }

  /// The settings that the compose file names. The store's image is made of conda-forge's build.
  private static void enableTiering(ComposeProject project) {
    String image = ComposeProject.STORE_IMAGE;
    project.docker("create", "--name=" + image, ComposeProject.IMAGE);
    try {
      project.docker(
          "cp",
          Command.run("clients/weed", "--path").lines().toList().getLast(),
          image + ":/usr/bin/weed");
      project.docker("commit", "--change=ENTRYPOINT [\"weed\"]", "--change=USER 0", image, image);
    } finally {
      project.docker("rm", "--volumes", image);
    }
    project.export("TRIVET_STORE_IMAGE", image);
    project.export("COMPOSE_PROFILES", "n4,tier");
    project.export("TRIVET_TIER_TO", "s3://trivet/tier");
    project.export("AWS_ENDPOINT_URL", "http://store:8333");
    project.export("AWS_ACCESS_KEY_ID", "test");
    project.export("AWS_SECRET_ACCESS_KEY", "test");
  }

  private static void readRemoteValueAfterRestart(ComposeProject project) {
    byte[] key = {'c', 'o', 'l', 'd'};
    byte[] value = new byte[100_000];
    new Random(1).nextBytes(value);
    awaitHealthy(project, "store");
    project.run("stop", "mirror");
    onAllNodes(node -> node.configSet("tier-local-size", "1") + node.set(key, value));
    onAllNodes(Jedis::save);
    Patience.until(
        () -> onAllNodes(node -> node.info("persistence")),
        () ->
            onAllNodes(node -> node.info("persistence"))
                    .lines()
                    .filter(line -> line.matches("trivet_tier_remote_bytes:\\d{6,}"))
                    .count()
                >= 2);

    project.run("down");
    project.export("COMPOSE_PROFILES", "n4,tier");
    up(project);
    awaitHealthy(project, "n4");
    awaitHealthy(project, "store");

    assertThat(project.run("run", "--rm", "-T", "kv", "tier", "verify", "n1:7000"))
        .containsPattern("[1-9]\\d* packs checked, 0 repaired, 0 bad");
    Patience.until(
        () -> "the store",
        () ->
            !onAllNodes(node -> node.info("persistence"))
                .matches("(?s).*trivet_tier_problem:\\S.*"));
    try (Jedis jedis = new Jedis("127.0.0.1", 7000)) {
      jedis.auth(PASSWORD);
      assertThat(jedis.get(key)).isEqualTo(value);
    }
  }

  private static String onAllNodes(Function<Jedis, String> request) {
    StringBuilder replies = new StringBuilder();
    for (int port : List.of(7000, 7100, 7200, 7300)) {
      try (Jedis jedis = new Jedis("127.0.0.1", port, 30_000)) {
        jedis.auth(PASSWORD);
        replies.append(request.apply(jedis));
      }
    }
    return replies.toString();
  }

  /// The runner's service, as docs/operate/mirrors.md sets it up.
  private static void runChangeFeed(ComposeProject project) {
    String link = "feed --from n1:7000 --to n2:7100";
    project.export("COMPOSE_PROFILES", "n4,tier,mirror");
    project.export("TRIVET_MIRROR", link);
    project.run(("run --rm -T mirror mirror create " + link + " --stream changes").split(" "));
    project.run("up", "--detach", "mirror");
    try (Jedis jedis = new Jedis("127.0.0.1", 7000)) {
      jedis.auth(PASSWORD);
      // A reset and the three keys.
      Patience.until(() -> project.run("logs", "mirror"), () -> jedis.xlen("changes") == 4);
      jedis.del("a");
      Patience.until(() -> project.run("logs", "mirror"), () -> jedis.xlen("changes") == 5);
    }
  }

  /// A single node with the command and the health check that users write for the redis image.
  private static void useAsTheRedisImage(ComposeProject project) {
    String name = "trivet-test-single";
    project.docker(
        "run",
        "--detach",
        "--name=" + name,
        "--read-only",
        "--memory=1g",
        "--publish=127.0.0.1:7000:6379",
        "--health-cmd=redis-cli -a '" + PASSWORD + "' ping | grep PONG",
        ComposeProject.IMAGE,
        "redis-server",
        "--appendonly",
        "yes",
        "--requirepass",
        PASSWORD);
    try {
      Patience.until(
          () -> project.docker("logs", name),
          () ->
              project
                  .docker("inspect", "--format={{.State.Health.Status}}", name)
                  .equals("healthy"));
      try (Jedis jedis = new Jedis("127.0.0.1", 7000)) {
        assertThatThrownBy(jedis::ping).hasMessageContaining("NOAUTH");
        assertThat(jedis.auth(PASSWORD)).isEqualTo("OK");
      }
    } finally {
      project.docker("rm", "--force", "--volumes", name);
    }
  }

  private static void useWithTestcontainers(ComposeProject project) {
    // Without these, it would pull further images.
    project.export("TESTCONTAINERS_HOST_OVERRIDE", "127.0.0.1");
    project.export("TESTCONTAINERS_RYUK_DISABLED", "true");
    project.export("TESTCONTAINERS_CHECKS_DISABLE", "true");
    assertThatThrownBy(() -> project.java(TestcontainersClient.class, ComposeProject.IMAGE))
        .hasMessageContaining("DENIED");
    project.run("build", "--build-arg", "PROTECTED_MODE=no", "n1");
    assertThat(project.java(TestcontainersClient.class, ComposeProject.IMAGE))
        .contains("counter=1");
  }

  /// The engine may move its thread to another network.
  private static void onThreadOfItsOwn(Callable<?> test) throws Exception {
    FutureTask<?> task = new FutureTask<>(test);
    Thread.ofPlatform().name("docker").start(task);
    task.get();
  }
}
