package io.trivet.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.cli.node.ClientPort;
import io.trivet.cli.node.Login;
import io.trivet.cli.node.NodeInfo;
import io.trivet.cli.resp.ServerAddress;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// How a node's INFO fields are read.
final class NodeViewTest {

  /// `kv group status` on a shard port treats the shard as group 0, which no cluster lists.
  @ParameterizedTest
  @CsvSource({"1, true", "0, false"})
  void shardSeenAsAGroupHasTheVoteOfItsMember(String hasVote, boolean expected) {
    Map<String, String> fields = Map.of("cluster_votes", "map,1,2", "group_has_vote", hasVote);
    ClientPort port = new ClientPort(ServerAddress.parse("127.0.0.1:7001"), Login.NONE);
    NodeView node = new NodeView("n1", port, new NodeInfo(fields, ""));
    assertThat(node.votesIn("0")).isEqualTo(expected);
    assertThat(node.votesIn("2")).isTrue();
    assertThat(node.votesIn("3")).isFalse();
  }
}
