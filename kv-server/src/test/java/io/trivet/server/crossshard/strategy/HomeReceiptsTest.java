package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.receipt.Receipt;
import io.trivet.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A request's receipt says "no effect" until just before home appends its frame (ADR 0101).
final class HomeReceiptsTest implements Receipt {
  private final ThreeShards cluster = new ThreeShards();

  /// Each with the number of keys at home that hold the job then.
  private final List<String> calls = new ArrayList<>();

  @BeforeEach
  void open() {
    cluster.receipt = this;
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aWriteResumesBeforeItsDecision() {
    cluster.local("RPUSH {c} job");

    cluster.run(1, "LMOVE {c} {b} LEFT LEFT");

    assertThat(calls).containsExactly("resume 0", "complete 1");
  }

  @Test
  void aWaitResumesOnlyWhenItFindsData() {
    cluster.run(1, "BLMOVE {c} {b} LEFT LEFT 0");
    assertThat(calls).isEmpty();

    cluster.local("RPUSH {c} job");

    assertThat(calls).containsExactly("resume 0", "complete 1");
  }

  @Test
  void aWaitThatHasOnlyRegisteredItsConsumerIsSuspendedAgain() {
    cluster.local("XADD {c} 1 f v");
    cluster.shard(2).client.ask("XGROUP", "CREATE", "{c}", "g", "$");
    cluster.shard(3).client.ask("XGROUP", "CREATE", "{a}", "g", "$", "MKSTREAM");

    cluster.run(1, "XREADGROUP GROUP g new BLOCK 0 STREAMS {c} {a} > >");

    assertThat(calls).containsExactly("resume 0", "suspend 0");
  }

  @Override
  public void suspend() {
    note("suspend");
  }

  @Override
  public void resume() {
    note("resume");
  }

  @Override
  public void complete(Reply reply, long sequence) {
    note("complete");
  }

  private void note(String call) {
    calls.add(
        call
            + " "
            + cluster.shard(1).node.contents().stream().filter(key -> key.contains("job")).count());
  }
}
