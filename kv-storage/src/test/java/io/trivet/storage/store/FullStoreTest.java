package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// A store that lacks space waits for it; any other failure ends the process.
class FullStoreTest {

  @Test
  void aUsedUpQuotaIsAFullDisk() {
    assertThat(failure(Status.SubCode.NoSpace, "No space left on device"))
        .isInstanceOfSatisfying(StoreFullException.class, e -> assertThat(e.isStopped()).isFalse())
        .hasMessageEndingWith("The disk is full: make space");
    assertThat(failure(Status.SubCode.None, "Disk quota exceeded"))
        .isInstanceOfSatisfying(StoreFullException.class, e -> assertThat(e.isStopped()).isTrue())
        .hasMessageEndingWith("The disk quota is used up: make space");
    assertThat(failure(Status.SubCode.None, "Input/output error"))
        .isNotInstanceOf(StoreFullException.class);
  }

  @Test
  void optionsThatDoNotFitOnTheDiskWaitForSpace() {
    Status status = new Status(Status.Code.IOError, Status.SubCode.None, null);
    String message =
        "Unable to persist options.: IO error: No space left on device: While appending to file:"
            + " OPTIONS-000012.dbtmp: No space left on device";
    assertThat(RocksStore.failure(Path.of("data"), "flush", new RocksDBException(message, status)))
        .isInstanceOfSatisfying(StoreFullException.class, e -> assertThat(e.isStopped()).isFalse());
  }

  private static StoreException failure(Status.SubCode reason, String words) {
    Status status = new Status(Status.Code.IOError, reason, null);
    String message = "While appending to file: 000012.sst: " + words;
    return RocksStore.failure(Path.of("data"), "flush", new RocksDBException(message, status));
  }
}
