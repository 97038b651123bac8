package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.effect.EffectRecord;
import io.trivet.storage.effect.Replaced;
import io.trivet.storage.replay.EffectApplier;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.Encoding;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A transaction that was taken back has changed nothing, for checkpoints and recoveries either: a
/// crash at any step of the next checkpoint finds everything.
class TakenBackTest {

  private static final CheckpointOptions SMALL =
      SimCheckpoint.OPTIONS.withBatchBytes(300).withLockBytes(64);
  private static final String LONG = "long".repeat(500);

  /// Its pieces count all the time, so they must not be written anew.
  @Test
  void aStringInPiecesStaysWhole() throws IOException {
    boolean isDone = false;
    for (int steps = 1; !isDone; steps++) {
      SimCheckpoint first = new SimCheckpoint(SMALL);
      first.set("key", LONG);
      first.checkpoint();
      first.refuse("key", txn -> txn.putRange(Bytes.utf8("key"), 9, Bytes.utf8("short")));
      isDone = checkpointInPart(first, steps);
      try (SimCheckpoint next = first.restart(first.store.pending())) {
        assertThat(next.get("key")).as("after %d steps", steps).isEqualTo(LONG);
      }
    }
  }

  /// What the store tells of a slot's last frame decides what a recovery passes over.
  @Test
  void noKeyOfTheSlotIsHidden() throws IOException {
    boolean isDone = false;
    for (int steps = 1; !isDone; steps++) {
      SimCheckpoint first = new SimCheckpoint();
      first.set("{slot}a", "a");
      first.set("{slot}b", "b");
      first.set("{slot}c", "c");
      first.checkpoint();
      first.set("other", "1");
      first.commit();
      first.checkpointer.hurry();
      assertThat(first.checkpointer.step()).isEqualTo(Checkpointer.Step.WORKED); // begins
      first.set("{slot}b", "deleted soon");
      first.remove("{slot}b");
      first.commit();
      first.steps();
      first.refuse("{slot}a", txn -> txn.remove(Bytes.utf8("{slot}a")));
      isDone = checkpointInPart(first, steps);
      try (SimCheckpoint next = first.restart(first.store.pending())) {
        assertThat(next.get("{slot}a")).as("after %d steps", steps).isEqualTo("a");
        assertThat(next.get("{slot}b")).as("after %d steps", steps).isNull();
        assertThat(next.get("{slot}c")).as("after %d steps", steps).isEqualTo("c");
        assertThat(next.recovery.keyspace().size(0)).isEqualTo(3);
      }
    }
  }

  /// The next primary does not know that a database had it for a moment.
  @Test
  void theSpaceOfAFlushMayBeGivenToADatabaseByAnotherPrimary() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      node.set("a", "1");
      node.refuseFlush(0);
      assertThat(node.get("a")).isEqualTo("1");
      node.set("b", "2");
      node.commit();
      node.checkpointer.hurry();
      assertThat(node.checkpointer.step()).isEqualTo(Checkpointer.Step.WORKED); // begins
      node.set("c", "of a frame that follows");
      node.commit();
      Bytes key = Bytes.utf8("key");
      Bytes value = Bytes.utf8("value");
      try (OwnedTxn replay = OwnedTxn.unlogged(node.recovery.keyspace())) {
        new EffectApplier(replay)
            .apply(
                node.committed(),
                List.of(
                    new EffectRecord.AssignSpace(2, 0),
                    new EffectRecord.PutString(
                        2, key, Replaced.NOTHING, Encoding.EMBSTR, KeyspaceTxn.NEVER, value)));
      }
      node.steps();
      assertThat(node.get("key")).isEqualTo("value");
    }
  }

  /// Makes so many steps of a checkpoint; returns whether it is complete.
  private static boolean checkpointInPart(SimCheckpoint node, int steps) throws IOException {
    int before = node.completed.size();
    node.set("other", "2");
    node.commit();
    node.checkpointer.hurry();
    for (int i = 0; i < steps; i++) {
      node.checkpointer.step();
    }
    return node.completed.size() > before;
  }
}
