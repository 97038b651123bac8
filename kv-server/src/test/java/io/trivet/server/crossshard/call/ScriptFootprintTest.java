package io.trivet.server.crossshard.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.command.CommandTable;
import io.trivet.server.node.AllCommands;
import io.trivet.server.resp.Request;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Only time that a script computes makes it large.
final class ScriptFootprintTest {
  private static final CommandTable COMMANDS = CommandTable.of(AllCommands.declared());
  private static final long MS = 1_000_000;

  private final ScriptFootprint footprint = new ScriptFootprint(List.of(Bytes.utf8("k")), 0);
  private long nowNs;

  @Test
  void aFewSlowPollsMakeItLarge() {
    poll(3, MS);

    assertThat(footprint.isSmall(0)).isFalse();
  }

  @Test
  void manyQuickPollsAndLongWaitsForRepliesDoNot() {
    for (int i = 0; i < 10; i++) {
      poll(10, 1_000);
      call(50 * MS);
    }

    assertThat(footprint.isSmall(0)).isTrue();
  }

  @Test
  void aPauseOfItsThreadBetweenTwoCallsDoesNot() {
    call(0);
    nowNs += 50 * MS;
    call(0);
    call(0);

    assertThat(footprint.isSmall(0)).isTrue();
  }

  private void poll(int times, long intervalNs) {
    for (int i = 0; i < times; i++) {
      nowNs += intervalNs;
      footprint.addCheck(nowNs);
    }
  }

  private void call(long waitNs) {
    Request request = Request.of("GET", "k");
    footprint.addCheck(nowNs);
    footprint.add(COMMANDS.find(request), request);
    nowNs += waitNs;
    footprint.resume(nowNs);
  }
}
