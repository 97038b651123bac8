package io.trivet.storage.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.key.Slot;
import io.trivet.storage.log.LogFailedException;
import io.trivet.storage.time.SettableClock;
import io.trivet.storage.txn.OwnedTxn;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// A member begins anew while a thread of its former run still has something to do.
final class ClosedStorageTest {
  private static final Bytes KEY = Bytes.utf8("key");

  private final SplittableRandom random = new SplittableRandom(1);
  private final SimDisk disk = new SimDisk(random.split());
  private final SimStore store = new SimStore(random.split());

  @Test
  void changesNothingOfTheNextRun() throws IOException {
    Storage former = recover();
    former.beginEpoch(1);
    put(former, "1");
    former.close();
    Storage next = recover();
    next.beginEpoch(2);
    put(next, "2");
    next.log().flush();

    assertThatThrownBy(() -> former.log().receiver()).isInstanceOf(LogFailedException.class);
    assertThatThrownBy(() -> former.log().openEpoch(2)).isInstanceOf(LogFailedException.class);
    assertThatThrownBy(() -> former.log().truncateAfter(0)).isInstanceOf(LogFailedException.class);
    assertThatThrownBy(() -> former.beginEpoch(2)).hasMessage("storage is closed");
    assertThatThrownBy(() -> former.truncateAfter(0)).hasMessage("storage is closed");
    assertThatThrownBy(former::applier).hasMessage("storage is closed");

    next.abandon();
    disk.crashProcess();
    store.crash(random);
    Storage last = recover();
    assertThat(get(last)).isEqualTo(Bytes.utf8("2"));
    last.close();
  }

  private Storage recover() throws IOException {
    return SimStorage.recover(
        disk,
        store,
        StorageOptions.defaults(),
        new SettableClock(),
        random.split(),
        new StorageListener() {});
  }

  private static void put(Storage storage, String value) {
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, 1);
      txn.lock(Slot.of(KEY.array()));
      txn.putString(KEY, Bytes.utf8(value));
      txn.commit();
      txn.unlock();
    }
  }

  private static Bytes get(Storage storage) {
    try (OwnedTxn txn = storage.transaction()) {
      txn.begin(0, 1);
      txn.lock(Slot.of(KEY.array()));
      Bytes value = txn.string(KEY);
      txn.commit();
      txn.unlock();
      return value;
    }
  }
}
