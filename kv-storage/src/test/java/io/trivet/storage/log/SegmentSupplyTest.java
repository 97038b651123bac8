package io.trivet.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.disk.SimDisk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Which files are filled with zeros.
final class SegmentSupplyTest {
  private final SimDisk disk = new SimDisk(new SplittableRandom(1));
  private boolean isSyncedOften;
  private final SegmentSupply supply = new SegmentSupply(disk, 1 << 14, () -> isSyncedOften);

  @Test
  void afterAWriterHadToWaitSomeAreOnlyReserved() throws IOException {
    assertThat(reservedOf(3)).isZero();
    assertThat(supply.take(100)).isNull();
    assertThat(reservedOf(100)).isEqualTo(SegmentSupply.HURRIED_FILES);
  }

  @Test
  void whileFramesAreLargeAllAreOnlyReserved() throws IOException {
    assertThat(reservedOf(5, SegmentSupply.LARGE_FRAME_BYTES)).as("but the first").isEqualTo(4);
    assertThat(reservedOf(5, SegmentSupply.LARGE_FRAME_BYTES - 1)).isEqualTo(1);
    isSyncedOften = true;
    assertThat(reservedOf(5, SegmentSupply.LARGE_FRAME_BYTES)).isZero();
  }

  @Test
  void notWhereEachWriteIsSynced() throws IOException {
    isSyncedOften = true;
    assertThat(supply.take(100)).isNull();
    assertThat(reservedOf(3)).isZero();
  }

  @Test
  void noneOnAFullDiskUntilItHasSpaceForOne() throws IOException {
    disk.limitTo(10_000);
    supply.prepare();
    long calls = disk.calls();
    supply.prepare();
    assertThat(supply.isDiskFull()).isTrue();
    assertThat(disk.calls()).isEqualTo(calls);
    disk.limitTo(1 << 14);
    supply.prepare();
    assertThat(supply.isDiskFull()).isFalse();
  }

  @Test
  void onlyTheFirstFileIsSmallAndReservedAfterASmallStart() throws IOException {
    SegmentSupply large = new SegmentSupply(disk, 2 * SegmentSupply.SMALL_BYTES, () -> false);
    List<String> calls = new ArrayList<>();
    disk.onCall((operation, _) -> calls.add(operation));
    large.startSmall();

    large.prepare();
    assertThat(large.isWanting()).isFalse();
    assertThat(large.take(100).fileBytes()).isEqualTo(SegmentSupply.SMALL_BYTES);
    large.prepare();
    assertThat(large.take(100).fileBytes()).isEqualTo(2 * SegmentSupply.SMALL_BYTES);
    assertThat(calls).containsOnlyOnce("reserve");
  }

  private long reservedOf(int files) throws IOException {
    return reservedOf(files, 100);
  }

  private long reservedOf(int files, int frameBytes) throws IOException {
    List<String> calls = new ArrayList<>();
    disk.onCall((operation, _) -> calls.add(operation));
    for (int i = 0; i < files; i++) {
      supply.prepare();
      assertThat(supply.take(frameBytes)).isNotNull();
    }
    return calls.stream().filter("reserve"::equals).count();
  }
}
