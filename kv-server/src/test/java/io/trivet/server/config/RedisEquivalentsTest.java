package io.trivet.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Directives of Redis that set one of this server's.
final class RedisEquivalentsTest {
  private static final String CLUSTER = "cluster-enabled yes\nnode-id n1\n";

  @TempDir Path folder;

  @Test
  void oneReplicaMeansTwoCopiesUnlessMinInSyncIsGiven() throws Exception {
    assertThat(load(CLUSTER + "min-slaves-to-write 1").get(GroupOptions.MIN_IN_SYNC)).isEqualTo(2);

    Config both = load(CLUSTER + "min-in-sync 2\nmin-replicas-to-write 0");
    assertThat(both.show(List.of("min-replicas-to-write"), ConfigAccess.LOCAL)).containsValue("1");

    Config weaker = load(CLUSTER + "min-in-sync 1\nmin-replicas-to-write 1");
    assertThat(weaker.get(GroupOptions.MIN_IN_SYNC)).isOne();
    assertThat(weaker.warnings()).anyMatch(each -> each.contains("overrides"));
  }

  @Test
  void replicasThatCannotBeRequiredAreRefused() {
    assertThatThrownBy(() -> load("min-replicas-to-write 1")).hasMessageContaining("single node");
    assertThatThrownBy(() -> load(CLUSTER + "min-replicas-to-write 2"))
        .hasMessageContaining("at most 1");
  }

  @Test
  void aChangeAtRunTimeSurvivesARewrite() throws Exception {
    Config config = load(CLUSTER + "min-replicas-to-write 1");
    Setting setting = RedisEquivalents.translate(new Setting("MIN-REPLICAS-TO-WRITE", "0"), config);
    config.set(List.of(setting), ConfigAccess.LOCAL);
    config.rewrite();

    Config reloaded = load(Files.readString(Path.of(config.fileName())));
    assertThat(reloaded.get(GroupOptions.MIN_IN_SYNC)).isOne();
  }

  @Test
  void aValidAvailabilityZoneIsTheDefaultZone() throws Exception {
    assertThat(RedisEquivalents.zoneInCluster(load("availability-zone a"))).isEqualTo("a");
    assertThat(load(CLUSTER + "zone \"\"\navailability-zone a").get(ClusterOptions.ZONE)).isEmpty();
    assertThat(RedisEquivalents.availabilityZone(load(CLUSTER + "zone b"))).isEqualTo("b");

    Config invalid = load(CLUSTER + "availability-zone \"rack 1\"");
    assertThat(invalid.get(ClusterOptions.ZONE)).isEmpty();
    assertThat(invalid.warnings()).anyMatch(each -> each.contains("set zone"));
  }

  @Test
  void onlyPriorityZeroPreventsAFailover() throws Exception {
    assertThat(ClusterOptions.failsOver(load("replica-priority 0"))).isFalse();
    assertThat(ClusterOptions.failsOver(load("replica-priority 1"))).isTrue();
    assertThat(load(CLUSTER + "replica-priority 0").warnings())
        .anyMatch(each -> each.contains("does not replace"));
  }

  private Config load(String text) throws Exception {
    return ConfigLoader.load(Files.writeString(folder.resolve("kv.conf"), text + "\n"), List.of());
  }
}
