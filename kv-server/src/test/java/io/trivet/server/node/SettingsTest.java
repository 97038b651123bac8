package io.trivet.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.server.config.Config;
import io.trivet.server.config.ConfigAccess;
import io.trivet.server.config.ConfigException;
import io.trivet.server.config.ConfigLoader;
import io.trivet.server.config.NetworkOptions;
import io.trivet.server.config.Setting;
import io.trivet.server.config.Transport;
import io.trivet.server.net.IoTransport;
import io.trivet.server.process.DescriptorLimit;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What the parts are told of the configuration.
class SettingsTest {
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
      Shares shares = Shares.of(config, copies);
      assertThat(Settings.storage(config, shares).rocks().openFiles())
          .isEqualTo(shares.openFiles());
    }
  }

  @Test
  void clientsOfAllMembersTogetherHaveFileDescriptors() throws Exception {
    Config node = ConfigLoader.load(null, List.of());
    LiveSettings.shareMaxClients(node, new DescriptorLimit(1024, 204, 612), 3, 2);
    Config member = node.ofMember();
    assertThat(member.get(NetworkOptions.MAX_CLIENTS)).isEqualTo(79);
    assertThatThrownBy(
            () -> member.set(List.of(new Setting("maxclients", "80")), ConfigAccess.LOCAL))
        .hasMessageEndingWith("try with 79");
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
