package io.trivet.server.execute;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.GroupMembers;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.script.Catalog;
import io.trivet.storage.txn.Libraries;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Calls of functions on a primary do not exclude each other, and none outlives its library.
@Timeout(60)
final class ConcurrentFunctionsTest {
  private static final String LIBRARY =
      """
      #!lua name=l
      redis.register_function('one', function() return 1 end)
      redis.register_function('grow', function(keys)
        redis.call('incr', keys[1])
        return redis.call('setrange', keys[2], 99999, 'x')
      end)\
      """;

  private final NodeFixture node = GroupMembers.member("n1");
  private final NodeClient client = node.connect();

  @BeforeEach
  void serve() {
    node.group().becomePrimary(1, "n1");
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void aRunningCallLeavesTheSlotOfTheLibrariesFree() {
    client.ask("FUNCTION", "LOAD", LIBRARY);
    List<Boolean> wasFree = new ArrayList<>();
    node.duringRoomCheck(other -> wasFree.add(other.tryLock(Libraries.SLOT)));

    assertThat(client.ask("FCALL", "grow", "2", "n", "k")).isEqualTo(":100000\r\n");
    assertThat(wasFree).containsExactly(true);
  }

  @Test
  void aCallIsRolledBackIfTheLibrariesChangeWhileItRuns() {
    client.ask("FUNCTION", "LOAD", LIBRARY);
    node.duringRoomCheck(other -> {
      assertThat(other.tryLock(Libraries.SLOT)).isTrue();
      node.access().scripts().functions().store(other.libraries(), Catalog.EMPTY);
    });

    assertThat(client.ask("FCALL", "grow", "2", "n", "k")).startsWith("-ERR Function not found");
    assertThat(client.ask("EXISTS", "n", "k")).isEqualTo(":0\r\n");
  }

  @Test
  void theReplyWaitsForTheCommitOfTheLibrary() {
    node.holdLog();
    assertThat(node.connect().ask("FUNCTION", "LOAD", LIBRARY)).isEmpty();
    assertThat(client.ask("FCALL", "one", "0")).isEmpty();
    node.releaseLog();
    assertThat(client.take()).isEqualTo(":1\r\n");
  }
}
