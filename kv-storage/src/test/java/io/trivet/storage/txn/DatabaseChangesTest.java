package io.trivet.storage.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.checkpoint.SimCheckpoint;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// Changes of whole databases.
class DatabaseChangesTest {

  private static final Bytes KEY = Bytes.utf8("k");

  /// Should that frame be lost, the keys would be back after a flush that was acknowledged (I21).
  @Test
  void aFlushOfNothingDependsOnTheFrameThatLeftNothing() throws IOException {
    try (SimCheckpoint node = new SimCheckpoint()) {
      node.change("k", txn -> txn.putString(KEY, KEY));
      long emptied = node.change("k", txn -> txn.remove(KEY));
      long[] observed = new long[1];
      node.change(
          "another", // which is looked at
          txn -> {
            txn.databases().flushAll();
            observed[0] = txn.observedSequence();
          });
      assertThat(observed[0]).isEqualTo(emptied);
    }
  }
}
