package io.trivet.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.server.resp.Request;
import io.trivet.server.session.BlockedCall;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// An answer that leaves while frames are uncommitted is also the answer of a node that never got
/// them, and there the request changes nothing either (I21).
///
/// The requests are those of all command scripts, with commits, repetitions, transactions and
/// changes of whole databases strewn in. `-Dseed=N` strews them differently.
final class UncommittedStateTest {

  private static final long SEED = Long.getLong("seed", 1);
  private static final List<String> STREWN = List.of("FLUSHDB", "FLUSHALL", "SWAPDB 0 1");

  /// Two nodes with the same data may answer these differently.
  private static final Pattern BY_CHANCE =
      Pattern.compile("(?i)(SPOP|[SHZ]?RAND|OBJECT (IDLETIME|FREQ)).*");

  private record Asked(int database, String text, boolean isInTransaction) {}

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final NodeFixture ahead = new NodeFixture(AllCommands.declared());
  private final NodeFixture committed = new NodeFixture(AllCommands.declared());
  private final List<Asked> held = new ArrayList<>();
  private int compared;

  @AfterEach
  void close() {
    ahead.close();
    committed.close();
  }

  @Test
  void whatIsAnsweredHoldsWithoutTheUncommittedFrames() throws IOException {
    for (CommandScript script : CommandScript.all()) {
      commit();
      int database = 0;
      for (CommandScript.Step step : script.steps()) {
        switch (step) {
          case CommandScript.Pause pause -> pass(pause.ms());
          case CommandScript.Selection selection -> database = selection.database();
          case CommandScript.Exchange exchange -> vary(database, exchange.text());
        }
      }
      check(new Asked(0, "FLUSHALL", false));
      check(new Asked(0, "FLUSHALL", false));
    }
    assertThat(compared).as("answers that did not have to wait").isGreaterThan(50);
  }

  private void vary(int database, String text) {
    if (random.nextInt(3) == 0) {
      commit();
    }
    if (random.nextInt(50) == 0) {
      check(new Asked(database, STREWN.get(random.nextInt(STREWN.size())), false));
    }
    if (!BY_CHANCE.matcher(text).matches()) {
      do {
        check(new Asked(database, text, random.nextInt(8) == 0));
      } while (random.nextInt(4) == 0);
    }
  }

  private void check(Asked asked) {
    String answer = answer(ahead, asked);
    if (answer.isEmpty()) {
      held.add(asked);
    } else if (!held.isEmpty()) {
      assertThat(answer)
          .as("-Dseed=%d: %s behind %s", SEED, asked, held)
          .isEqualTo(answer(committed, asked));
      compared++;
    }
  }

  private void pass(long ms) {
    commit();
    ahead.pass(ms);
    committed.pass(ms);
  }

  private void commit() {
    held.forEach(asked -> answer(committed, asked));
    held.clear();
    for (NodeFixture node : List.of(ahead, committed)) {
      node.releaseLog();
      node.holdLog();
    }
  }

  /// What a new client is told without a commit; a wait for keys ends at once.
  private static String answer(NodeFixture node, Asked asked) {
    NodeClient client = node.connect();
    client.session().select(asked.database());
    Request request = CommandScript.request(asked.text());
    if (asked.isInTransaction()) {
      client.send("MULTI");
      client.send(request);
      client.take();
      request = Request.of("EXEC");
    }
    client.send(request);
    BlockedCall wait = client.session().blockedCall();
    if (wait != null) {
      wait.end(false);
    }
    String answer = client.take();
    client.abort();
    return answer;
  }
}
