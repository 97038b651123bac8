package io.trivet.server.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.Setting;
import io.trivet.server.config.Transport;
import io.trivet.server.net.DescriptorPool;
import io.trivet.server.net.IoTransport;
import io.trivet.server.process.DescriptorLimit;
import io.trivet.server.process.Machine;
import io.trivet.storage.cold.ReaderThreads;
import io.trivet.storage.member.StorageOptions;
import io.trivet.storage.memory.MemoryShare;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What the parts are told of the configuration.
class SettingsTest {
  @Test
  void aSmallClusterNodeLeavesHalfOfItsCachesToTheJvm() throws Exception {
    Config cluster = ConfigLoader.load(null, List.of("--cluster-enabled=yes", "--node-id=n1"));
    Shares.Share small = new Shares(cluster, 512L << 20).share();

    assertThat(small.logRingBytes()).isEqualTo(16 << 20);
    assertThat(small.cacheBytes()).isEqualTo(16 << 20);
    assertThat(new Shares(cluster, 1L << 30).share().cacheBytes()).isEqualTo(64 << 20);
    assertThat(new Shares(ConfigLoader.load(null, List.of()), 512L << 20).share().cacheBytes())
        .isEqualTo(32 << 20);
  }

  @Test
  void otherNodesAreServedOnAllAddressesOfClients() throws Exception {
    assertThat(peerHosts("127.0.0.1", "127.0.0.2", "-192.0.2.1"))
        .containsExactly("127.0.0.1", "127.0.0.2");
    assertThat(peerHosts("127.0.0.1", "*")).containsExactly("0.0.0.0");
  }

  /// Connections between members change their event loop, and io_uring does not read them then.
  @Test
  void memberOfAGroupOrClusterIsNotGivenIoUring() throws Exception {
    String nextBest = IoTransport.of(Transport.AUTO).name();
    assertThat(ioUring("--cluster-enabled=yes", "--node-id=n1")).isEqualTo(nextBest);
    assertThat(
            ioUring(
                "--node-id=n1",
                "--port=7001",
                "--group-member=n1 data 127.0.0.1:7001 127.0.0.1:17001",
                "--group-member=n2 data 127.0.0.1:7002 127.0.0.1:17002",
                "--group-member=n3 voter 127.0.0.1:7003 127.0.0.1:17003"))
        .isEqualTo(nextBest);
  }

  @Test
  void storageTakesTheShareOfAnyNumberOfCopies() throws Exception {
    Config config = ConfigLoader.load(null, List.of());
    for (int copies : List.of(1, 17, 66)) {
      Shares shares = new Shares(config);
      shares.divide(copies);
      assertThat(Settings.storage(config, shares.share(), shares.memory()).rocks().openFiles())
          .isEqualTo(shares.share().openFiles());
    }
  }

  @Test
  void onlyASingleNodeGetsASmallCommandCacheByDefault() throws Exception {
    assertThat(ringBytes()).isEqualTo(8 << 20);
    assertThat(ringBytes("--log-ring-size=128mb")).isEqualTo(128 << 20);
    assertThat(ringBytes("--cluster-enabled=yes", "--node-id=n1")).isGreaterThan(8 << 20);
  }

  private static long ringBytes(String... arguments) throws Exception {
    return new Shares(ConfigLoader.load(null, List.of(arguments))).share().logRingBytes();
  }

  @Test
  void configuredReadersAndBlockCacheAreTakenAsTheyAre() throws Exception {
    Config config =
        ConfigLoader.load(null, List.of("--cold-read-threads=3", "--rocksdb-block-cache-size=5mb"));
    Shares shares = new Shares(config);
    assertThat(shares.share().cacheBytes()).isEqualTo(5 << 20);
    assertThat(Settings.storage(config, shares.share(), shares.memory()).coldReadThreads())
        .isEqualTo(ReaderThreads.fixed(3));
  }

  @Test
  void defaultReadersJobsAndBlockCacheFollowTheMachine() throws Exception {
    Config config = ConfigLoader.load(null, List.of());
    Shares shares = new Shares(config);
    StorageOptions options = Settings.storage(config, shares.share(), shares.memory());
    assertThat(options.coldReadThreads()).isEqualTo(ThreadCounts.ofMachine(1).coldReaders());
    assertThat(options.rocks().backgroundJobs()).isEqualTo(ThreadCounts.ofMachine(1).rocksJobs());
    assertThat(shares.share().cacheBytes()).isGreaterThanOrEqualTo(Machine.memoryBytes() / 64);
  }

  @Test
  void clientsOfAllMembersTogetherHaveFileDescriptors() throws Exception {
    Config node = ConfigLoader.load(null, List.of());
    new MaxClientsShare(node, new DescriptorLimit(1024, 204, 612), new DescriptorPool())
        .divide(3, 2);
    Config member = node.ofMember();
    assertThat(member.get(NetworkOptions.MAX_CLIENTS)).isEqualTo(238);
    assertThatThrownBy(
            () -> member.set(List.of(new Setting("maxclients", "239")), ConfigAccess.LOCAL))
        .hasMessageEndingWith("try with 238");
  }

  @Test
  void maxclientsRisesAgainWhenMembersGoButNotAboveWhatTheOperatorSet() throws Exception {
    Config node = ConfigLoader.load(null, List.of());
    MaxClientsShare share =
        new MaxClientsShare(node, new DescriptorLimit(1024, 204, 612), new DescriptorPool());
    share.divide(6, 4);
    assertThat(node.get(NetworkOptions.MAX_CLIENTS)).isLessThan(238);
    share.divide(3, 2);
    assertThat(node.get(NetworkOptions.MAX_CLIENTS)).isEqualTo(238);

    node.set(List.of(new Setting("maxclients", "200")), ConfigAccess.LOCAL);
    share.divide(6, 4);
    assertThat(node.get(NetworkOptions.MAX_CLIENTS)).isLessThan(200);
    share.divide(1, 1);
    assertThat(node.get(NetworkOptions.MAX_CLIENTS)).isEqualTo(200);
  }

  @Test
  void copiesThatOpenAtDifferentTimesShareOneBlockCache() throws Exception {
    Shares shares = new Shares(ConfigLoader.load(null, List.of()));
    Shares.Share recovering = shares.share();
    shares.divide(2);
    assertThat(shares.share().cache()).isSameAs(recovering.cache());
  }

  @Test
  void runningCopiesShrinkBeforeAnotherOneOpens() throws Exception {
    Shares shares = new Shares(ConfigLoader.load(null, List.of()));
    Shares.Share alone = shares.share();
    List<Shares.Share> resized = new ArrayList<>();
    Shares.Copy first = resized::add;
    shares.add(first, alone);
    MemoryShare keys = shares.memory().share();
    long limitBytes = keys.limitBytes(0, 0);

    shares.divide(2);
    Shares.Share half = shares.share();
    assertThat(resized).containsExactly(half);
    assertThat(half.writeBufferBytes()).isEqualTo(alone.writeBufferBytes() / 2);
    assertThat(half.cache()).isSameAs(alone.cache());
    assertThat(keys.limitBytes(0, 0)).as("gives way to the second ring").isLessThan(limitBytes);

    shares.divide(1);
    assertThat(keys.limitBytes(0, 0)).isEqualTo(limitBytes);
    shares.remove(first);
    shares.divide(3);
    assertThat(resized).hasSize(2);
  }

  /// What is used when io_uring is asked for.
  private static String ioUring(String... words) throws ConfigException, IOException {
    List<String> all = new ArrayList<>(List.of("--transport=io_uring"));
    all.addAll(List.of(words));
    return Settings.transport(ConfigLoader.load(null, all)).name();
  }

  private static List<String> peerHosts(String... bind) throws ConfigException, IOException {
    List<String> words = new ArrayList<>(List.of("--bind"));
    words.addAll(List.of(bind));
    return Settings.peerAddresses(ConfigLoader.load(null, words), 17_000).stream()
        .map(address -> address.getAddress().getHostAddress())
        .toList();
  }
}
