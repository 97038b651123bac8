package io.trivet.storage.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.store.CheckpointStore;
import io.trivet.storage.store.StoreException;
import io.trivet.storage.store.StoreFullException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A full disk holds checkpoints up, and costs no node its life.
@Timeout(60)
final class PatientStoreTest {
  private final List<StoreFullException> refusals = new ArrayList<>();

  @Test
  void callIsMadeAgainUntilThereIsSpace() throws StoreException {
    PatientStore store = new PatientStore(fullFor(3), refusals::add, 1);
    store.flush();
    assertThat(refusals).hasSize(3);
    assertThat(store.shortage()).isNull();
  }

  @Test
  void nobodyWaitsAtTheEnd() {
    PatientStore store = new PatientStore(fullFor(Integer.MAX_VALUE), refusals::add);
    store.giveUp();
    assertThatThrownBy(store::flush).isInstanceOf(StoreFullException.class);
    assertThat(store.shortage()).isSameAs(refusals.getFirst());
  }

  /// A store of whose calls the first ones fail.
  private static CheckpointStore fullFor(int calls) {
    int[] left = {calls};
    return (CheckpointStore)
        Proxy.newProxyInstance(
            CheckpointStore.class.getClassLoader(),
            new Class<?>[] {CheckpointStore.class},
            (_, _, _) -> {
              if (left[0]-- > 0) {
                throw new StoreFullException("no space", false, new IllegalStateException());
              }
              return null;
            });
  }
}
