package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.strategy.ThreeShards.Started;
import io.trivet.server.script.LongRun;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A transaction that waits on one shard reads the time afterwards on all of them (ADR 0107).
final class TimeAfterWaitTest {
  private final ThreeShards cluster = new ThreeShards();

  @AfterEach
  void close() {
    cluster.close();
  }

  /// Keeps `{a}`, in the last shard, reserved.
  private void reserve() {
    cluster.isLost = TransactionMessage.Commit.class::isInstance;
    cluster.run(1, "MSET {b}other 1 {a} 1");
  }

  private void releaseAfter(long ms) {
    cluster.pass(ms);
    cluster.isLost = _ -> false;
    cluster.pass(300);
  }

  @Test
  void expiryCountsFromTheEndOfAWaitForAReservation() {
    reserve();
    Started waiting =
        cluster.exec(1, List.of(), "SET {b} 7 EX 3", "SET {c} 7 EX 3", "SET {a} 7 EX 3");

    releaseAfter(3_500);

    assertThat(waiting.text()).isEqualTo("+OK +OK +OK");
    assertThat(cluster.exec(1, List.of(), "TTL {b}", "TTL {c}", "TTL {a}").text())
        .isEqualTo(":3 :3 :3");
  }

  @Test
  void expiryCountsFromTheEndOfAWaitForALongScript() {
    LongRun script = cluster.shard(3).node.access().scripts().longRun();
    assertThat(script.tryBegin()).isTrue();
    Started waiting = cluster.exec(1, List.of(), "SET {b} 7 EX 3", "SORT {a} STORE {a}");
    cluster.pass(3_500);
    assertThat(waiting.answer).isNull();

    script.end();
    cluster.pass(100);

    assertThat(waiting.text()).isEqualTo("+OK :0");
    assertThat(cluster.local("TTL {b}")).isEqualTo(":3");
  }

  @Test
  void aKeyThatExpiresDuringTheWaitIsGoneAndFailsItsWatch() {
    cluster.local("SET {b} 1 EX 1");
    cluster.local("SET {c} 1 EX 1");
    reserve();
    Started reader = cluster.run(1, "MGET {b} {a}");
    Started watcher = cluster.exec(1, List.of(cluster.watch(0, "{c}")), "GET {a}");

    releaseAfter(2_000);

    assertThat(reader.text()).isEqualTo("$-1 1");
    assertThat(watcher.text()).isEqualTo("*-1");
  }
}
