package io.trivet.storage.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.time.SystemClock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotBuilderTest {
  @TempDir private Path folder;

  @Test
  void takesMoreKeysThanItsMemoryHolds() throws IOException {
    SnapshotSettings settings =
        new SnapshotSettings(1 << 18, new SystemClock(), Thread.ofPlatform().daemon().factory());
    Set<Bytes> keys = new HashSet<>();
    try (SnapshotBuilder builder = new SnapshotBuilder(folder, settings, new SplittableRandom(1))) {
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
