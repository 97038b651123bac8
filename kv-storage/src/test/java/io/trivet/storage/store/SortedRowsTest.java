package io.trivet.storage.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class SortedRowsTest {
  private record Change(String what, Bytes key, Bytes value) {}

  @Test
  void changesAreSortedStablyBetweenDeletionsOfRanges() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 500; round++) {
      StoreBatch batch = new StoreBatch();
      for (int i = random.nextInt(200); i > 0; i--) {
        int what = random.nextInt(40);
        if (what == 0) {
          batch.deleteRange(key(random), key(random));
        } else if (what < 10) {
          batch.delete(key(random));
        } else {
          batch.put(key(random), Bytes.utf8(("" + i).repeat(random.nextInt(100))).array());
        }
      }
      assertThat(changes(StoreBatch.of(batch.encoded()))).isEqualTo(sorted(changes(batch)));
    }
  }

  /// Few, so that they repeat; with bytes above 127, and lengths that take two bytes.
  private static byte[] key(SplittableRandom random) {
    byte[] key = new byte[random.nextInt(10) == 0 ? 200 : random.nextInt(4)];
    for (int i = 0; i < key.length; i++) {
      key[i] = (byte) (100 * random.nextInt(3));
    }
    return key;
  }

  private static List<Change> sorted(List<Change> changes) {
    int from = 0;
    for (int i = 0; i <= changes.size(); i++) {
      if (i == changes.size() || changes.get(i).what().equals("range")) {
        changes.subList(from, i).sort(Comparator.comparing(Change::key));
        from = i + 1;
      }
    }
    return changes;
  }

  private static List<Change> changes(StoreBatch batch) {
    List<Change> changes = new ArrayList<>();
    batch.forEach(
        new StoreBatch.Visitor() {
          @Override
          public void put(byte[] key, byte[] value) {
            changes.add(new Change("put", Bytes.of(key), Bytes.of(value)));
          }

          @Override
          public void delete(byte[] key) {
            changes.add(new Change("delete", Bytes.of(key), Bytes.EMPTY));
          }

          @Override
          public void deleteRange(byte[] from, byte[] to) {
            changes.add(new Change("range", Bytes.of(from), Bytes.of(to)));
          }
        });
    return changes;
  }
}
