package io.trivet.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MalformedMapException;
import io.trivet.raft.map.MapNode;
import io.trivet.raft.map.MapText;
import io.trivet.server.config.ClusterWideOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigSetException;
import io.trivet.server.config.Setting;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.storage.time.SettableClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// How cluster-wide options get into the map, and from there into a node's configuration.
final class MapSettingsTest {
  private static final String SAMPLES = "maxmemory-samples";

  private final SettableClock clock = new SettableClock(0);
  private final NodeFixture node = new NodeFixture(AllCommands.declared(), null, clock);
  private final Config config = node.access().config();
  private final NodeClient client = node.connect();
  private final List<ClusterMap> proposals = new ArrayList<>();
  private final List<Boolean> outcomes = new ArrayList<>();
  private final ClusterMap first =
      Maps.of(Maps.CLUSTER, 1, IntStream.of(1, 2, 3).mapToObj(MapSettingsTest::node).toList(), 1);
  private long spreadVersion = Long.MAX_VALUE;
  private final MapSettings settings =
      new MapSettings(
          config, proposals::add, version -> version <= spreadVersion, client.loop(), clock);

  @BeforeEach
  void follow() {
    settings.follow(first);
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void changeIsAnsweredWhenItIsCommittedAndTheOtherNodesHaveIt() {
    spreadVersion = 1;
    settings.change(Map.of(SAMPLES, "7"), outcomes::add);
    settings.follow(proposals.getLast());
    node.pass(100);
    assertThat(value(SAMPLES)).isEqualTo("7");
    assertThat(outcomes).isEmpty();
    spreadVersion = 2;
    node.pass(100);
    assertThat(outcomes).containsExactly(true);
  }

  @Test
  void nodeThatStaysBehindDoesNotHoldTheAnswer() {
    spreadVersion = 1;
    settings.change(Map.of(SAMPLES, "7"), outcomes::add);
    settings.follow(proposals.getLast());
    node.pass(3_000);
    assertThat(outcomes).containsExactly(true);
  }

  @Test
  void changeThatLostToAnotherIsProposedAgainAndKeepsThatOne() {
    settings.change(Map.of(SAMPLES, "7"), outcomes::add);
    settings.follow(first.nextWith("config-timeout", "2:30"));
    assertThat(outcomes).isEmpty();
    settings.follow(proposals.getLast().withVersion(9));
    assertThat(outcomes).containsExactly(true);
    assertThat(List.of(value(SAMPLES), value("timeout"))).containsExactly("7", "30");
  }

  @Test
  void laterChangeOfTheSameOptionWins() {
    settings.change(Map.of(SAMPLES, "7"), outcomes::add);
    settings.change(Map.of(SAMPLES, "8"), outcomes::add);
    settings.follow(proposals.getLast());
    settings.follow(proposals.getLast());
    assertThat(outcomes).containsExactly(true, true);
    assertThat(value(SAMPLES)).isEqualTo("8");
  }

  @Test
  void changeIsSentAgainUntilItsTimeIsUp() {
    settings.change(Map.of(SAMPLES, "7"), outcomes::add);
    node.pass(1_000);
    assertThat(proposals).hasSize(2);
    node.pass(10_000);
    assertThat(outcomes).containsExactly(false);
    settings.follow(first.withVersion(2));
    node.pass(1_000);
    assertThat(proposals).hasSize(2);
  }

  @Test
  void valueOfOneNodeStaysUntilTheOptionIsSetAgain() {
    ClusterMap second = first.nextWith("config-" + SAMPLES, "2:7");
    settings.follow(second);
    client.ask("CONFIG", "SET", SAMPLES, "9");
    ClusterMap third = second.nextWith("config-timeout", "3:30");
    settings.follow(third);
    assertThat(value(SAMPLES)).isEqualTo("9");
    settings.follow(third.nextWith("config-" + SAMPLES, "4:7"));
    assertThat(value(SAMPLES)).isEqualTo("7");
  }

  @Test
  void optionOfALaterReleaseIsSkipped() {
    settings.follow(
        first.edit().setting("config-new", "2:yes").setting("config-timeout", "2:30").build());
    assertThat(value("timeout")).isEqualTo("30");
  }

  @Test
  void everyClusterWideValueSurvivesTheMapsText() throws ConfigSetException, MalformedMapException {
    List<Setting> all = new ArrayList<>();
    config.show(List.of("*"), ConfigAccess.LOCAL).forEach((k, v) -> all.add(new Setting(k, v)));
    Map<String, String> values = ClusterWideOptions.valuesOf(all, config);
    assertThat(values).containsKey("maxmemory-policy").doesNotContainKey("maxmemory");
    config.set(
        List.of(
            new Setting("notify-keyspace-events", "KEA"),
            new Setting("client-output-buffer-limit", "pubsub 1mb 0 0")),
        ConfigAccess.LOCAL);

    settings.change(values, null);
    settings.follow(MapText.decode(MapText.encode(proposals.getLast())));

    assertThat(config.show(List.copyOf(values.keySet()), ConfigAccess.LOCAL)).isEqualTo(values);
  }

  private String value(String name) {
    return config.show(List.of(name), ConfigAccess.LOCAL).get(name);
  }

  private static MapNode node(int number) {
    return new MapNode(
        new NodeId("n" + number),
        "",
        new NodeAddress("127.0.0.1", 7000 + 100 * number),
        new NodeAddress("127.0.0.1", 17_000 + 100 * number));
  }
}
