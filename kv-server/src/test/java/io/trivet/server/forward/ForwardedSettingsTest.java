package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.ServingState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A client's settings hold for its forwarded commands, and for no other client's.
@Timeout(30)
final class ForwardedSettingsTest {

  @Test
  void noTouchHoldsInEveryContextAndOnlyForItsClient() throws IOException {
    try (LiveMembers members = new LiveMembers()) {
      members.raisePeerVersion();
      List<RedisTalk> clients = members.talkTogether(2);
      try (RedisTalk client = clients.getFirst();
          RedisTalk other = clients.getLast()) {
        String key = members.key(2, 1);
        storeIdle(members.member(2, 2).node(), key);
        other.ask("SELECT", "3");
        client.sendLines(
            "SELECT 3",
            "CLIENT NO-TOUCH ON",
            "GET " + key,
            "MGET " + key + " " + members.key(3, 1),
            "EVAL \"return redis.call('get', KEYS[1])\" 1 " + key,
            "MULTI",
            "GET " + key,
            "EXEC");

        assertThat(client.next(8)).endsWith("v", "[v, (nil)]", "v", "OK", "QUEUED", "[v]");
        assertThat(Integer.parseInt(client.ask("OBJECT", "IDLETIME", key))).isBetween(59, 60);
        assertThat(other.ask("GET", key)).isEqualTo("v");
        assertThat(client.ask("OBJECT", "IDLETIME", key)).isEqualTo("0");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResentCommandKeepsTheSettingsThatItHad(boolean isSplit) throws IOException {
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk()) {
      members.raisePeerVersion();
      String key = members.keyOfHalf(2, true);
      storeIdle(isSplit ? members.split(2) : members.member(3, 2).node(), key);
      if (!isSplit) {
        members.member(2, 2).node().group().serving(new ServingState.Unsettled());
      }
      client.sendLines("SELECT 3", "CLIENT NO-TOUCH ON", "GET " + key, "CLIENT NO-TOUCH OFF");
      assertThat(client.next(2)).containsOnly("OK");
      members.port().listener().passLoops().join();
      if (isSplit) {
        members.announceSplit(2);
      } else {
        members.move(2, 3);
      }

      assertThat(client.next(2)).containsExactly("v", "OK");
      assertThat(Integer.parseInt(client.ask("OBJECT", "IDLETIME", key))).isBetween(59, 60);
    }
  }

  /// An older primary would take the flag for a database.
  @Test
  void noFlagIsSentBeforePeerVersion4() throws IOException {
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk()) {
      String key = members.key(2, 1);
      client.ask("SET", key, "v");
      members.member(2, 2).node().pass(60_000);
      client.sendLines("CLIENT NO-TOUCH ON", "GET " + key, "OBJECT IDLETIME " + key);

      assertThat(client.next(3)).containsExactly("OK", "v", "0");
    }
  }

  private static void storeIdle(NodeFixture member, String key) {
    NodeClient direct = member.connect();
    direct.ask("SELECT", "3");
    assertThat(direct.ask("SET", key, "v")).startsWith("+OK");
    member.pass(60_000);
  }
}
