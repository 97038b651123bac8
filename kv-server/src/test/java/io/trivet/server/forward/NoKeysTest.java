package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.ServingState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What needs data and names no key is answered alike on a node's own port, whatever the role of
/// the member that has the port.
@Timeout(20)
final class NoKeysTest {
  @Test
  void aTransactionOnAllKeysGoesToThePrimaryOfTheOnlyShard() throws IOException {
    try (LiveMembers members = new LiveMembers(null, 1);
        RedisTalk client = members.talk()) {
      members.move(1, 2);
      members.member(1, 1).node().group().serving(new ServingState.Standby(null, () -> 0));
      assertThat(client.askAll(List.of("SET a 1", "MULTI", "KEYS *", "DBSIZE", "EXEC")))
          .endsWith("[[a], 1]");
      assertThat(client.askAll(List.of("MULTI", "FLUSHDB", "EXEC", "GET a")))
          .endsWith("[OK]", "(nil)");
    }
  }

  @Test
  void wordsInWhichNoKeyIsFoundAreNotBlamedOnAShard() throws IOException {
    List<String> faulty =
        List.of(
            "ZUNION 0 a",
            "ZUNIONSTORE a 0 WEIGHTS",
            "LMPOP 5 a LEFT",
            "BLMPOP 0 0 a LEFT",
            "CLUSTER COUNTKEYSINSLOT 16384",
            "MULTI",
            "LMPOP 5 a LEFT",
            "EXEC");
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk()) {
      List<String> ofPrimary = client.askAll(faulty);
      members.move(1, 2);
      members.member(1, 1).node().group().serving(new ServingState.Standby(null, () -> 0));
      assertThat(client.askAll(faulty)).isEqualTo(ofPrimary);
    }
  }
}
