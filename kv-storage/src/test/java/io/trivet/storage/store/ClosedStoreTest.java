package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A call that reached RocksDB would use memory that is freed.
final class ClosedStoreTest {
  private static final byte[] FROM = {1};
  private static final byte[] TO = {2};

  @TempDir Path directory;

  @Test
  void whoComesLateIsRefusedAndFiguresAreZero() throws IOException {
    RocksHome home = new RocksHome(directory.resolve("store"), RocksOptions.defaults());
    StoreBatch rows = new StoreBatch();
    rows.put(FROM, TO);
    home.create(rows);
    CheckpointStore store = home.open();
    store.close();

    assertThat(store.figures()).isEqualTo(new StoreFigures(0, 0, 0, 0, 0, 0, 0, false));
    for (ThrowingCallable call :
        List.<ThrowingCallable>of(
            () -> store.get(FROM),
            () -> store.getAll(List.of(FROM, TO)),
            () -> store.cursor(FROM, TO),
            () -> store.write(rows),
            store::flush,
            () -> store.dropRange(FROM, TO),
            store::compact,
            () -> store.copyTo(directory.resolve("copy")))) {
      assertThatThrownBy(call).isInstanceOf(StoreException.class).hasMessageContaining("closed");
    }
    store.close();
  }
}
