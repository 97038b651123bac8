package io.trivet.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.trivet.storage.time.SystemClock;
import io.trivet.storage.value.Bytes;
import io.trivet.storage.value.CorruptValueException;
import io.trivet.storage.value.ValueType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotBuilderTest {
  private static final Bytes KEY = Bytes.utf8("key");
  private static final int ELEMENTS = 2000;

  @TempDir private Path folder;

  @Test
  void takesMoreKeysThanItsMemoryHolds() throws IOException {
    Set<Bytes> keys = new HashSet<>();
    try (SnapshotBuilder builder = builder(folder, 1 << 18)) {
      for (int i = 0; i < 30_000; i++) {
        keys.add(Bytes.utf8("key" + i));
        builder.put(2, Bytes.utf8("key" + i), Bytes.utf8("v".repeat(i % 200)), 0);
      }
      try (Snapshot made = builder.finish()) {
        assertThat(made.keys()).isEqualTo(keys.size());
        made.forEach(2, 0, each -> assertThat(keys.remove(each.key())).isTrue());
      }
    }
    assertThat(keys).isEmpty();
  }

  @Test
  void buildsCollectionsOfManyTimesItsMemory() throws IOException {
    assertThat(digestOfAllTypes(folder.resolve("parts"), 1 << 15))
        .isEqualTo(digestOfAllTypes(folder.resolve("whole"), 1 << 24));
  }

  private static long digestOfAllTypes(Path path, long memoryBytes) throws IOException {
    try (SnapshotBuilder builder = builder(Files.createDirectory(path), memoryBytes)) {
      for (ValueType type :
          List.of(ValueType.LIST, ValueType.SET, ValueType.ZSET, ValueType.HASH)) {
        builder.put(1, Bytes.utf8(type.name()), type, each -> fill(each, type, memoryBytes), 0);
      }
      try (Snapshot made = builder.finish()) {
        List<Integer> sizes = new ArrayList<>();
        made.forEach(1, 0, key -> sizes.add(((StoredValue.Elements) key.value()).size()));
        assertThat(sizes).hasSize(4).containsOnly(ELEMENTS);
        return new ContentDigest(0).add(made).sum();
      }
    }
  }

  /// Names differ only after the part by which runs are merged, and scores repeat.
  private static void fill(CollectionLoader loader, ValueType type, long memoryBytes)
      throws IOException {
    for (int i = 0; i < ELEMENTS; i++) {
      Bytes name = Bytes.utf8("n".repeat(i % 2 * 300) + i * 7919 % ELEMENTS);
      switch (type) {
        case LIST -> loader.pushLast(name);
        case SET -> loader.add(name);
        case ZSET -> loader.put(name, i % 5 - 2);
        default -> loader.put(name, name, i % 3 == 0 ? 0 : 4_000_000_000_000L - i);
      }
      assertThat(loader.heapBytes()).isLessThanOrEqualTo(memoryBytes);
    }
  }

  @Test
  void leavesNothingOfACollectionWithAMemberTwice() throws IOException {
    try (SnapshotBuilder builder = builder(folder, 1 << 15)) {
      Visitor<CollectionLoader> twice =
          loader -> {
            fill(loader, ValueType.SET, 1 << 15);
            loader.add(Bytes.utf8("0"));
          };
      assertThatThrownBy(() -> builder.put(0, KEY, ValueType.SET, twice, 0))
          .isInstanceOf(CorruptValueException.class);
      try (Snapshot made = builder.finish()) {
        assertThat(made.keys()).isZero();
      }
    }
  }

  private static SnapshotBuilder builder(Path path, long memoryBytes) throws IOException {
    SnapshotSettings settings =
        new SnapshotSettings(
            memoryBytes, new SystemClock(), Thread.ofPlatform().daemon().factory());
    return new SnapshotBuilder(path, settings, new SplittableRandom(1));
  }

  /// All have one first byte, so the first is in a file by the time that it comes again.
  @Test
  void aHashIsKnownAgainAfterItHasLeftMemory() throws IOException {
    for (long last : new long[] {7, 10_000}) {
      Fingerprints prints = new Fingerprints(folder.resolve("prints"));
      for (long hash = 0; hash < 10_000; hash++) {
        prints.add(hash);
      }
      prints.add(last);
      assertThat(prints.areDistinct()).isEqualTo(last == 10_000);
      assertThat(folder).isEmptyDirectory();
    }
  }
}
