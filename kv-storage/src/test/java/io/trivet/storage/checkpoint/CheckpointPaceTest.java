package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.txn.CollectionType;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CheckpointPaceTest {

  private static final Bytes LARGE = Bytes.of(new byte[4_000]);

  private final CheckpointPace pace = new CheckpointPace();

  @Test
  void beginsEarlyAsLongAsNothingIsKnown() {
    assertThat(pace.dueBytes(256, 1000)).isEqualTo(16);
  }

  @Test
  void beginsEarlyWhereEveryFrameChangesAnotherKey() {
    pace.completed(100, 110, 10, 10);
    assertThat(pace.dueBytes(256, 1000)).isEqualTo(16);
    pace.completed(100, 75, 10, 10);
    assertThat(pace.dueBytes(256, 1000)).isEqualTo(16);
  }

  @Test
  void waitsWhereTheSameKeysChangeOverAndOver() {
    pace.completed(100, 50, 10, 10);
    assertThat(pace.dueBytes(256, 1000)).isEqualTo(64);
    pace.completed(100, 0, 10, 10);
    assertThat(pace.dueBytes(256, 1000)).isEqualTo(256);
  }

  @Test
  void waitsWhereSmallChangesRewriteTheSameLargeValues() throws IOException {
    CheckpointOptions options = SimCheckpoint.OPTIONS.withRedoBytes(16 << 10);
    try (SimCheckpoint node = new SimCheckpoint(options)) {
      Bytes key = Bytes.utf8("session");
      node.change("session", txn -> txn.edit(CollectionType.HASH, key).put(key, LARGE));
      node.checkpoint();
      long begin = node.log().appendedSequence();
      for (long ms = 1; node.log().appendedSequence() - begin < 2 * options.redoBytes(); ms++) {
        long expiresAtMs = node.clock.wallMs() + ms;
        node.change("session", txn -> txn.expireAt(key, expiresAtMs));
        node.commit();
        while (node.checkpointer.step() == Checkpointer.Step.WORKED) {}
      }

      assertThat(node.completed).hasSizeBetween(2, 5);
    }
  }

  @Test
  void waitsWhereKeysComeAndGo() throws IOException {
    CheckpointOptions options = SimCheckpoint.OPTIONS.withRedoBytes(16 << 10);
    try (SimCheckpoint node = new SimCheckpoint(options)) {
      Bytes value = Bytes.of(new byte[100]);
      for (int i = 0; node.log().appendedSequence() < 2 * options.redoBytes(); i++) {
        String added = "key" + i;
        String removed = "key" + (i - 10);
        node.change(added, txn -> txn.putString(Bytes.utf8(added), value, KeyspaceTxn.NEVER));
        node.change(removed, txn -> txn.remove(Bytes.utf8(removed)));
        node.commit();
        while (node.checkpointer.step() == Checkpointer.Step.WORKED) {}
      }

      assertThat(node.completed).hasSizeBetween(2, 6);
    }
  }

  @Test
  void aCheckpointOfNothingTellsNothing() {
    pace.completed(100, 50, 10, 10);
    pace.completed(0, 0, 10, 10);
    assertThat(pace.dueBytes(256, 1000)).isEqualTo(64);
  }
}
