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
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.ConfigSetException;
import io.trivet.server.config.Setting;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.storage.time.SettableClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// How cluster-wide options get into the map, and from there into a node's configuration.
final class MapSettingsTest {
  private static final String SAMPLES = "maxmemory-samples";

  private final SettableClock clock = new SettableClock(0);
  private final NodeFixture node = new NodeFixture(AllCommands.declared(), null, clock);
  private final NodeClient client = node.connect();
  private List<ClusterMap> proposals = new ArrayList<>();
  private final List<Boolean> outcomes = new ArrayList<>();
  private final ClusterMap first =
      Maps.of(Maps.CLUSTER, 1, IntStream.of(1, 2, 3).mapToObj(MapSettingsTest::node).toList(), 1);
  private long spreadVersion = Long.MAX_VALUE;
  @TempDir Path directory;
  private List<String> arguments = List.of();
  private Config config;
  private MapSettings settings;

  @BeforeEach
  void follow() throws Exception {
    start(first);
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
  void valueOfOneNodeStaysUntilTheOptionIsSetAgain() throws ConfigSetException {
    ClusterMap second = first.nextWith("config-" + SAMPLES, "2:7");
    settings.follow(second);
    config.set(List.of(new Setting(SAMPLES, "9")), ConfigAccess.LOCAL);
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

  @ParameterizedTest
  @CsvSource({
    "maxmemory-samples 5, maxmemory-samples 9, 9",
    "'', maxmemory-samples 9, 9",
    "'', maxmemory-samples 16, 16",
    "maxmemory-samples 5, '', 16"
  })
  void editOfTheFileReplacesTheMapsValueOnce(String before, String after, String expected)
      throws Exception {
    start(withSeven(), before);
    assertThat(value(SAMPLES)).isEqualTo("7");
    assertThat(proposals).isEmpty();

    start(withSeven(), after);
    assertThat(value(SAMPLES)).isEqualTo(expected);
    ClusterMap edited = proposals.getLast();
    assertThat(edited.settings()).containsEntry("config-" + SAMPLES, "3:" + expected);
    settings.follow(edited);

    start(edited.nextWith("config-" + SAMPLES, "4:8"), after);
    assertThat(value(SAMPLES)).isEqualTo("8");
    assertThat(proposals).isEmpty();
  }

  @Test
  void editWaitsForTheVotersThroughRestartsAndOtherChanges() throws Exception {
    settings.follow(withSeven());
    start(withSeven(), SAMPLES + " 9");
    start(withSeven(), SAMPLES + " 9");
    node.pass(11_000);
    settings.follow(withSeven().nextWith("config-" + SAMPLES, "3:8"));
    assertThat(value(SAMPLES)).isEqualTo("9");
    assertThat(proposals.getLast().settings()).containsEntry("config-" + SAMPLES, "4:9");
  }

  @Test
  void editOfADirectiveThatTheMapLacksStaysOnItsNode() throws Exception {
    settings.follow(withSeven());
    start(withSeven(), "timeout 30");
    assertThat(List.of(value(SAMPLES), value("timeout"))).containsExactly("7", "30");
    assertThat(proposals).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void configRewriteIsNotAnEdit(boolean isOnCommandLine) throws Exception {
    arguments = isOnCommandLine ? List.of("--" + SAMPLES, "5") : List.of();
    start(withSeven());
    config.rewrite();
    settings.configurationRewritten();
    restart(withSeven().nextWith("config-" + SAMPLES, "3:8"));
    assertThat(value(SAMPLES)).isEqualTo("8");
    assertThat(proposals).isEmpty();
  }

  @Test
  void undoingAConfigRewriteIsAnEdit() throws Exception {
    start(withSeven(), SAMPLES + " 5");
    config.rewrite();
    settings.configurationRewritten();
    start(withSeven(), SAMPLES + " 5");
    assertThat(value(SAMPLES)).isEqualTo("5");
  }

  @Test
  void corruptRecordKeepsTheMapsValueAndIsReplaced() throws Exception {
    settings.follow(withSeven());
    Files.writeString(directory.resolve("configured-options"), "garbage");
    start(withSeven(), SAMPLES + " 5");
    assertThat(value(SAMPLES)).isEqualTo("7");
    start(withSeven(), SAMPLES + " 9");
    assertThat(value(SAMPLES)).isEqualTo("9");
  }

  @Test
  void valueInForceNeedsNoVotersAndDoesNotUndoALaterChange() throws Exception {
    start(withSeven(), "timeout 30");
    settings.change(Map.of(SAMPLES, "7", "timeout", "30"), outcomes::add);
    node.pass(1_000);
    assertThat(outcomes).containsExactly(true);
    proposals.clear();
    settings.follow(withSeven().nextWith("config-" + SAMPLES, "3:8"));
    assertThat(proposals).isEmpty();
  }

  @Test
  void valueInForceDoesNotWaitBehindAnotherChange() {
    settings.change(Map.of("timeout", "30"), outcomes::add);
    settings.change(Map.of(SAMPLES, "16"), outcomes::add);
    node.pass(1_000);
    assertThat(outcomes).containsExactly(true);
  }

  @ParameterizedTest
  @ValueSource(strings = {"7", "16"})
  void noValueIsInForceAfterAChangeInDoubt(String next) throws ConfigSetException {
    config.set(List.of(new Setting(SAMPLES, "7")), ConfigAccess.LOCAL);
    settings.change(Map.of(SAMPLES, "7"), outcomes::add);
    node.pass(10_000);
    settings.change(Map.of(SAMPLES, next), outcomes::add);
    node.pass(10_000);
    assertThat(outcomes).containsExactly(false, false);
  }

  private ClusterMap withSeven() {
    return first.nextWith("config-" + SAMPLES, "2:7");
  }

  /// Starts the node with a stored map and a new configuration file.
  private void start(ClusterMap map, String... lines) throws IOException, ConfigException {
    Files.writeString(
        directory.resolve("kv.conf"), "dir " + directory + "\n" + String.join("\n", lines));
    restart(map);
  }

  private void restart(ClusterMap map) throws ConfigException {
    config = ConfigLoader.load(directory.resolve("kv.conf"), arguments);
    proposals = new ArrayList<>();
    settings =
        new MapSettings(
            config, proposals::add, version -> version <= spreadVersion, client.loop(), clock);
    settings.follow(map);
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
