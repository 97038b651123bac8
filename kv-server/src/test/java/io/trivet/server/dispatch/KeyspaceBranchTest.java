package io.trivet.server.dispatch;

import static io.trivet.server.dispatch.BranchDriver.exclusive;
import static io.trivet.server.dispatch.BranchDriver.shared;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.SlotRange;
import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.reply.Reply;
import io.trivet.server.transaction.ShardBranches;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Reservations and steps of a branch on a real keyspace (ADR 0094).
final class KeyspaceBranchTest {
  private static final SlotRange ALL_SLOTS = new SlotRange(0, SlotRange.SLOTS - 1);
  private static final String NIL = "$-1\r\n";

  private final NodeFixture node =
      new NodeFixture(AllCommands.declared(), "--enable-debug-command", "yes");
  private final NodeClient client = node.connect();
  private final ShardBranches branches = node.branches(0, ALL_SLOTS, new DraftMemory(1 << 20));

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void stepsSeeEarlierStepsAndChangeNothing() {
    client.ask("SET", "k", "5");
    String digest = client.ask("DEBUG", "DIGEST");
    BranchDriver writer = open().hold(exclusive("k"), shared("other"));

    assertThat(writer.run("INCR k", "INCR k")).isEqualTo(Reply.integer(7));
    assertThat(writer.run("INCR k")).isEqualTo(Reply.integer(8));

    assertThat(client.ask("DEBUG", "DIGEST")).isEqualTo(digest);
    assertThat(client.ask("GET", "k")).isEmpty();
    writer.branch.release();
    assertThat(client.take()).isEqualTo("$1\r\n5\r\n");
  }

  private BranchDriver open() {
    return new BranchDriver(node, branches.open(BranchDriver.ATTEMPT));
  }
}
