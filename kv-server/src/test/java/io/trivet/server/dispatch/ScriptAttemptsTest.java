package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.GroupMembers;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.view.ServingState;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A script that cannot end where it began is taken back and run anew, and nobody can tell.
@Timeout(60)
final class ScriptAttemptsTest {
  /// Writes, publishes, fails and selects before it comes to what is appended.
  private static final String BEGINNING =
      "redis.call('incr','runs') redis.call('publish','c','m') redis.pcall('lpop','runs')"
          + " redis.call('select',1) ";

  private final NodeFixture node = GroupMembers.member("n1");
  private final NodeClient client = node.connect();
  private final NodeClient other = node.connect();

  @BeforeEach
  void serve() {
    node.group().becomePrimary(1, "n1");
  }

  @AfterEach
  void close() {
    node.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "return #redis.call('get','cold')",
        "return redis.call('dbsize')",
        "for i=1,6000 do redis.call('ping') end return 1"
      })
  void whatCameBeforeHappensOnce(String rest) {
    node.disk().put(1, "cold", "v");
    other.ask("SUBSCRIBE", "c");
    assertThat(client.ask("EVAL", BEGINNING + rest, "0")).isEqualTo(":1\r\n");
    assertThat(client.ask("GET", "runs")).isEqualTo("$1\r\n1\r\n");
    assertThat(other.take()).containsOnlyOnce("message");
    assertThat(client.ask("INFO", "commandstats", "errorstats"))
        .contains("cmdstat_incr:calls=1,", "cmdstat_eval:calls=1,", "errorstat_WRONGTYPE:count=1");
  }

  @Test
  void theQueueAroundItIsTakenBackWithIt() {
    client.ask("MULTI");
    client.ask("INCR", "n");
    client.ask("EVAL", "redis.call('incr','n') return redis.call('dbsize')", "0");
    client.ask("INCR", "n");
    assertThat(client.ask("EXEC")).isEqualTo("*3\r\n:1\r\n:1\r\n:3\r\n");
    assertThat(client.ask("GET", "n")).isEqualTo("$1\r\n3\r\n");
  }

  @Test
  void aChainOfColdKeysIsNotWalkedAgainForEachKey() {
    for (int i = 0; i < 500; i++) {
      node.disk().put(0, "k" + i, "k" + (i + 1));
    }
    long hitsBefore = node.access().storage().hits();
    String walk = "local k,n='k0',0 while k do k=redis.call('get',k) n=n+1 end return n";
    assertThat(client.ask("EVAL", walk, "0")).isEqualTo(":501\r\n");
    assertThat(node.access().storage().hits() - hitsBefore).isBetween(500L, 520L);
    assertThat(node.disk().heldLoads()).isGreaterThan(480);
  }

  @Test
  void aKeyThatCannotBeReadIsNotTakenForAbsent() {
    node.disk().put(0, "k", "v");
    node.disk().damage("k");
    assertThat(client.ask("EVAL", "redis.call('dbsize') return redis.call('get','k')", "0"))
        .startsWith("-ERR reading the key from disk failed");
  }

  @Test
  void itsOwnErrorKeepsItsWritesAndWaitsForTheirCommit() {
    node.holdLog();
    assertThat(
            client.ask("EVAL", "redis.call('set','a',1) redis.call('set','b',2) error('x')", "0"))
        .isEmpty();
    node.releaseLog();
    assertThat(client.take()).startsWith("-ERR user_script:1: x");
    assertThat(client.ask("EXISTS", "a", "b")).isEqualTo(":2\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "redis.call('dbsize') ", "for i=1,6000 do redis.call('ping') end "})
  void whoWaitsForAKeyIsServedAfterTheScript(String beginning) {
    other.send("BLPOP", "l", "0");
    String push = "redis.call('rpush','l','a','b') return redis.call('lpop','l')";
    assertThat(client.ask("EVAL", beginning + push, "0")).isEqualTo("$1\r\na\r\n");
    assertThat(other.take()).isEqualTo("*2\r\n$1\r\nl\r\n$1\r\nb\r\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"redis.call('dbsize')", "for i=1,6000 do redis.call('ping') end"})
  void whoWaitsForAnotherKeyKeepsItsPlace(String script) {
    List<NodeClient> waiters = Stream.generate(node::connect).limit(10).toList();
    waiters.forEach(waiter -> waiter.ask("BLPOP", "l", "0"));
    assertThat(client.ask("EVAL", script + " return redis.call('incr','n')", "0"))
        .isEqualTo(":1\r\n");
    for (NodeClient waiter : waiters) {
      client.ask("RPUSH", "l", "a");
      assertThat(waiter.take()).isEqualTo("*2\r\n$1\r\nl\r\n$1\r\na\r\n");
    }
  }

  @Test
  void withFullMemoryOnlyAFirstWriteIsRefused() {
    node.memoryFull(true);
    String set = "return redis.call('set','k',1)";
    assertThat(client.ask("EVAL", set, "0")).startsWith("-OOM");
    assertThat(client.ask("EVAL", "#!lua\nreturn 1", "0")).startsWith("-OOM");
    assertThat(client.ask("EVAL", "redis.call('del','k') " + set, "0")).isEqualTo("+OK\r\n");
    assertThat(client.ask("EVAL", "#!lua flags=allow-oom\n" + set, "0")).isEqualTo("+OK\r\n");
  }

  /// A lock must be released, and a key read, also by the script that has waited for room in vain.
  @Test
  void whereNoRoomComesOnlyWhatNeedsSomeIsRefused() {
    client.ask("SET", "lock", "mine");
    useUpRoom();
    assertThat(client.ask("EVAL", "return redis.call('del','lock')", "0")).isEqualTo(":1\r\n");
    assertThat(client.ask("EVAL", "return redis.call('dbsize')", "0")).isEqualTo(":0\r\n");
    assertThat(client.ask("EVAL", "return redis.call('set','k',1)", "0")).startsWith("-OOM");
    assertThat(client.ask("EVAL", "redis.call('dbsize') redis.call('set','k',1)", "0"))
        .startsWith("-OOM");
  }

  @Test
  void aQueuedScriptWaitsForRoomToo() {
    useUpRoom();
    client.ask("MULTI");
    client.ask("EVAL", "return redis.call('set','k',1)", "0");
    assertThat(client.ask("EXEC")).startsWith("*1\r\n-OOM");
    assertThat(client.ask("EXISTS", "k")).isEqualTo(":0\r\n");
  }

  /// With a request so large that memory is looked at.
  private void useUpRoom() {
    node.memoryRoom(0);
    assertThat(client.ask("SET", "large", "x".repeat(300_000))).startsWith("-OOM");
  }

  @Test
  void onlyTheKeysThatItReadsAreTracked() {
    client.ask("HELLO", "3");
    client.ask("CLIENT", "TRACKING", "ON");
    client.ask("EVAL_RO", "return redis.call('get',KEYS[1])", "2", "read", "declared");
    other.ask("MSET", "read", "1", "declared", "1");
    assertThat(client.take()).contains("invalidate", "read").doesNotContain("declared");
  }

  @Test
  void whatMemoryHasNoRoomForIsTakenBackWholly() {
    node.memoryRoom(1 << 20);
    String grow = "redis.call('incr','n') redis.call('setrange','k',9000000,'x')";
    assertThat(client.ask("EVAL", grow, "0")).startsWith("-OOM");
    assertThat(client.ask("EXISTS", "n", "k")).isEqualTo(":0\r\n");
  }

  @Test
  void aStandbyRunsWhatDoesNotWrite() {
    node.group().becomeStandby("n2");
    node.mayWrite(false);
    assertThat(client.ask("EVAL", "return 1", "0")).startsWith("-READONLY");
    client.ask("READONLY");
    assertThat(client.ask("EVAL", "return redis.call('exists','k')", "0")).isEqualTo(":0\r\n");
    assertThat(client.ask("EVAL", "return redis.call('del','k')", "0")).startsWith("-READONLY");
    assertThat(client.ask("EVAL", "#!lua\nreturn 1", "0")).startsWith("-READONLY");
  }

  @Test
  void aStaleStandbyRunsOnlyWhatAllowsItAndShowsItNoData() {
    node.group().becomeStandby("n2");
    node.mayWrite(false);
    client.ask("READONLY");
    node.group().staleness(5_001);
    String stale = "#!lua flags=no-writes,allow-stale\n";

    assertThat(client.ask("EVAL", "return 1", "0")).startsWith("-MASTERDOWN");
    assertThat(client.ask("EVAL", "#!lua flags=no-writes\nreturn 1", "0"))
        .startsWith("-MASTERDOWN");
    assertThat(client.ask("EVAL", stale + "return #redis.call('time')", "0")).isEqualTo(":2\r\n");
    assertThat(client.ask("EVAL", stale + "return redis.call('get','k')", "1", "k"))
        .startsWith("-ERR Can not execute the command on a stale replica");
    node.group().staleness(ServingState.Standby.NO_STATE);
    assertThat(client.ask("EVAL", stale + "return 1", "0")).startsWith("-LOADING");
  }

  @Test
  void aPauseOfWritesHoldsOnlyScriptsThatMayWrite() {
    String reader = "#!lua flags=no-writes\nreturn 1";
    client.ask(
        "FUNCTION",
        "LOAD",
        "#!lua name=l\nlocal function f() return 1 end redis.register_function('w', f)"
            + " redis.register_function{function_name='r', callback=f, flags={'no-writes'}}");
    other.ask("CLIENT", "PAUSE", "60000", "WRITE");

    assertThat(client.ask("EVAL", reader, "0")).isEqualTo(":1\r\n");
    assertThat(client.ask("FCALL", "r", "0")).isEqualTo(":1\r\n");
    client.ask("MULTI");
    client.ask("EVAL", reader, "0");
    assertThat(client.ask("EXEC")).isEqualTo("*1\r\n:1\r\n");
    assertThat(node.connect().ask("EVAL", "return 1", "0")).isEmpty();
    assertThat(node.connect().ask("FCALL", "w", "0")).isEmpty();

    other.ask("CLIENT", "PAUSE", "60000", "ALL");
    assertThat(client.ask("EVAL", reader, "0")).isEmpty();
  }

  @Test
  void eachCallIsCheckedAgainstTheUsersRules() {
    client.ask("ACL", "SETUSER", "u", "on", "nopass", "+@all", "~mine");
    client.ask("AUTH", "u", "x");
    assertThat(client.ask("EVAL", "return redis.call('incr','mine')", "0")).isEqualTo(":1\r\n");
    assertThat(client.ask("EVAL", "return redis.call('incr','k')", "0"))
        .startsWith("-ERR ACL failure in script");
    assertThat(client.ask("EVAL", "return redis.acl_check_cmd('get','k')", "0"))
        .isEqualTo("$-1\r\n");
  }
}
