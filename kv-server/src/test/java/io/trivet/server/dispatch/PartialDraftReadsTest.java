package io.trivet.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.node.AllCommands;
import io.trivet.server.node.NodeClient;
import io.trivet.server.node.NodeFixture;
import io.trivet.storage.txn.TransactionRecords;
import io.trivet.storage.value.Bytes;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A copy without reservations delays reads until a draft's last batch, for a bounded time (T14).
final class PartialDraftReadsTest {
  private static final Bytes ID = Bytes.utf8("id");
  private static final String LIBRARY =
      """
      #!lua name=lib
      redis.register_function{function_name='f', callback=function() return 1 end, flags={'no-writes'}}
      """;

  @AutoClose private final NodeFixture node = new NodeFixture(AllCommands.declared());
  private final NodeClient client = node.connect();

  @BeforeEach
  void fill() {
    client.ask("SET", "k", "v");
    client.ask("FUNCTION", "LOAD", LIBRARY);
    node.mayWrite(false);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET k",
        "DBSIZE",
        "KEYS *",
        "SORT_RO l BY w*",
        "EVAL return(redis.pcall('GET','k')) 0",
        "FCALL f 0",
        "MULTI;GET k;EXEC"
      })
  void aReadWaitsForTheLastBatchButNotForEver(String requests) {
    String expected = ask(requests);
    progress(records -> records.put(ID, ID));
    assertThat(ask(requests)).isEmpty();
    node.pass(1_000);
    assertThat(client.take()).contains("LOADING");

    assertThat(ask(requests)).isEmpty();
    node.pass(500);
    assertThat(client.take()).isEmpty();
    progress(records -> records.remove(ID));
    node.pass(10);
    assertThat(client.take()).isEqualTo(expected).doesNotStartWith("-");
  }

  @Test
  void aFunctionCallDuringAPauseIsHeld() {
    node.connect().ask("CLIENT", "PAUSE", "100", "WRITE");
    progress(records -> records.put(ID, ID));
    assertThat(ask("FCALL f 0")).isEmpty();
    progress(records -> records.remove(ID));
    node.pass(200);
    assertThat(client.take()).isEqualTo(":1\r\n");
  }

  @Test
  void aBlockedReadKeepsItsTimeout() {
    assertThat(ask("XREAD BLOCK 100 STREAMS x 0")).isEmpty();
    progress(records -> records.put(ID, ID));
    node.pass(100);
    node.pass(100);
    assertThat(client.take()).isEqualTo("*-1\r\n");
  }

  /// Returns the reply to the last request.
  private String ask(String requests) {
    String reply = "";
    for (String request : requests.split(";", -1)) {
      reply = client.ask(request.split(" "));
    }
    return reply;
  }

  private void progress(Consumer<TransactionRecords> change) {
    node.frames()
        .commit(txn -> {
          txn.lock(TransactionRecords.PROGRESS_SLOT);
          change.accept(TransactionRecords.ofProgress(txn));
        });
  }
}
