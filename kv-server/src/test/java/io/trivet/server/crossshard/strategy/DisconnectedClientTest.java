package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.Claim;
import io.trivet.server.crossshard.protocol.CrossShardRequest;
import io.trivet.server.crossshard.protocol.Execution;
import io.trivet.server.crossshard.protocol.Outcome;
import io.trivet.server.crossshard.protocol.RequestMemory;
import io.trivet.server.crossshard.protocol.Watch;
import io.trivet.server.crossshard.strategy.ThreeShards.Started;
import io.trivet.storage.value.Bytes;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A request whose client has left still runs, unless it has to wait for long (ADR 0096).
final class DisconnectedClientTest {
  private final ThreeShards cluster = new ThreeShards();
  private final SlowRequest holder = new SlowRequest();

  @BeforeEach
  void reserveKey() {
    cluster.local("SET {a}held 1");
    cluster.shard(2).transactions.submit(holder);
    cluster.settle();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"MSET {b} new {a}held new", "COPY {a}held {b}", "FLUSHALL"})
  void aLongWaitEndsWithoutAnEffectUnlessTheClientIsConnected(String command) {
    Started left = cluster.run(1, command);
    Started connected = cluster.run(1, "MGET {b} {a}held");
    left.command.clientLeft();

    cluster.pass(6_000);
    assertThat(left.answer).isEqualTo(new Answer.Cancelled());
    assertThat(connected.answer).isNull();

    releaseKey();
    assertThat(connected.text()).isEqualTo("$-1 1");
    assertThat(cluster.run(1, "MGET {b} {a}held").text()).isEqualTo("$-1 1");
  }

  @Test
  void aWriteOutlastsAShortWait() {
    cluster.run(1, "MSET {b} new {a}held new").command.clientLeft();
    cluster.pass(4_000);

    releaseKey();
    assertThat(cluster.run(1, "MGET {b} {a}held").text()).isEqualTo("new new");
  }

  @Test
  void aSlowRequestThatDoesNotWaitCompletes() {
    cluster.pass(6_000);

    releaseKey();
    assertThat(holder.outcome).isEqualTo(new Outcome.Completed());
  }

  private void releaseKey() {
    holder.finish.run();
    cluster.pass(1_000);
  }

  /// Holds `{a}held` until the test lets it finish, like a long script. Its client has left.
  private final class SlowRequest implements CrossShardRequest {
    private final RequestMemory.Lease memory = cluster.shard(2).results.lease();
    private Runnable finish = () -> {};
    private @Nullable Outcome outcome;

    @Override
    public List<Claim> claims() {
      return List.of(new Claim.Key(0, Bytes.utf8("{a}held"), true));
    }

    @Override
    public List<Watch> watches() {
      return List.of();
    }

    @Override
    public RequestMemory.Lease resultMemory() {
      return memory;
    }

    @Override
    public void execute(Execution execution) {
      execution.run(Map.of(), _ -> finish = execution::commit);
    }

    @Override
    public boolean hasClientLeft() {
      return true;
    }

    @Override
    public void abandoned() {}

    @Override
    public void ended(Outcome end) {
      outcome = end;
    }
  }
}
