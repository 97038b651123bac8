package io.trivet.storage.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.disk.SimDisk;
import io.trivet.storage.time.SettableClock;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class DiskReserveTest {

  private final SimDisk disk = new SimDisk(new SplittableRandom(1));
  private final SettableClock clock = new SettableClock();
  private final List<String> told = new ArrayList<>();
  private final DiskReserve reserve =
      new DiskReserve(
          disk, 1000, clock, (isTouched, usableBytes) -> told.add(isTouched + " " + usableBytes));

  @Test
  void isTouchedWhileLessIsFree() {
    disk.limitTo(1000);
    look();
    assertThat(reserve.isTouched()).isFalse();
    disk.limitTo(999);
    look();
    assertThat(reserve.isTouched()).isTrue();
    look();
    disk.limitTo(5000);
    look();
    assertThat(reserve.isTouched()).isFalse();
    assertThat(told).containsExactly("true 999", "false 5000");
  }

  @Test
  void removalsLeaveASegmentAndAnEighthButAtMostHalf() {
    assertThat(reserve.isExhausted(100)).as("before the first look").isFalse();
    disk.limitTo(225);
    look();
    assertThat(reserve.isExhausted(100)).isFalse();
    assertThat(reserve.isExhausted(101)).isTrue();
    disk.limitTo(500);
    look();
    assertThat(reserve.isExhausted(5000)).isFalse();
    assertThat(reserve.setAside(1)).isFalse();
    assertThat(reserve.isExhausted(5000)).isTrue();
    disk.limitTo(751);
    look();
    assertThat(reserve.isHalfUsed(5000)).isFalse();
    reserve.setAside(1);
    assertThat(reserve.isHalfUsed(5000)).isTrue();
  }

  @Test
  void theReserveChangesAtRunTime() {
    disk.limitTo(5000);
    reserve.bytes(6000);
    look();
    assertThat(reserve.isTouched()).isTrue();
    reserve.bytes(0);
    look();
    assertThat(reserve.isTouched()).isFalse();
  }

  @Test
  void whatIsSetAsideIsNotAvailableToOtherWrites() {
    disk.limitTo(5000);
    look();
    assertThat(reserve.setAside(3000)).isTrue();
    assertThat(reserve.spareBytes()).isEqualTo(1000);
    assertThat(reserve.setAside(1001)).isFalse();
    assertThat(reserve.setAside(-1001)).isTrue();

    disk.limitTo(3999);
    look();
    assertThat(reserve.isTouched()).isTrue();
    assertThat(reserve.setAside(-3000)).isTrue();
    look();
    assertThat(reserve.isTouched()).isFalse();
  }

  @Test
  void theDiskIsNotAskedAtEachTurn() {
    disk.limitTo(999);
    look();
    disk.limitTo(5000);
    reserve.look();
    assertThat(reserve.isTouched()).isTrue();
  }

  private void look() {
    clock.advanceMs(250);
    reserve.look();
  }
}
