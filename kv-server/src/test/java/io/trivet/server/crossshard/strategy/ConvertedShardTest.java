package io.trivet.server.crossshard.strategy;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.AttemptId;
import io.trivet.server.crossshard.protocol.MalformedTransactionException;
import io.trivet.server.crossshard.protocol.RecordCodec;
import io.trivet.server.crossshard.protocol.TransactionMessage;
import io.trivet.server.crossshard.protocol.TransactionRecord.Prepare;
import io.trivet.server.crossshard.protocol.TransactionRecord.Progress;
import io.trivet.storage.value.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A single node or a standalone group coordinates as shard 0, and a conversion makes it shard 1.
final class ConvertedShardTest {
  @Test
  void finishesAPartlyAppliedDraftAsItsHome() throws MalformedTransactionException {
    AttemptId id = new AttemptId(0, 1, 2);
    try (ThreeShards cluster = new ThreeShards()) {
      ShardFixture converted = cluster.shard(1);
      converted.restored.add(new Prepare(id, 0, List.of(), draftOfTwoKeys()));
      converted.restored.add(new Progress(id, 1));

      cluster.failOver(1);
      cluster.settle();

      assertThat(converted.deleted)
          .as("home's draft has another key than a participant's")
          .isEmpty();
      cluster.pass(200);
      assertThat(cluster.sent).isEmpty();
      assertThat(cluster.local("EXISTS {b}second")).isEqualTo(":1");
      assertThat(converted.transactions.isDrained()).isTrue();
    }
  }

  private static Bytes draftOfTwoKeys() throws MalformedTransactionException {
    try (ThreeShards cluster = new ThreeShards()) {
      cluster.isLost = TransactionMessage.Commit.class::isInstance;
      cluster.run(2, "MSET {b}first 1 {b}second 2 {c}other 3");
      return ((Prepare) RecordCodec.decode(cluster.shard(1).records().getFirst())).draft();
    }
  }
}
