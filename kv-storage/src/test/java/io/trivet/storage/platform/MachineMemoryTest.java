package io.trivet.storage.platform;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class MachineMemoryTest {
  private static final long GIB = 1L << 30;

  @Test
  void optionThatIsUnsetOrRemovedIsNoLimit() {
    assertThat(MachineMemory.givenOption("MaxDirectMemorySize")).isZero();
    assertThat(MachineMemory.givenOption("RemovedFromThisJdk")).isZero();
    assertThat(MachineMemory.limited(GIB, 0)).isEqualTo(GIB);
    assertThat(MachineMemory.bytes()).isEqualTo(MachineMemory.totalBytes());
  }

  @Test
  void shareNeverExceedsTheContainersLimit() {
    assertThat(MachineMemory.limited(GIB, 4 * GIB)).isEqualTo(GIB);
    assertThat(MachineMemory.limited(4 * GIB, GIB)).isEqualTo(GIB);
  }

  /// Else three nodes fill a machine three times over, and the kernel kills one.
  @Test
  void nodesOfOneMachineShareItsMemory() {
    List<String> given = List.of("-Xms32m", "-XX:MaxRAMPercentage=40");
    assertThat(MachineMemory.shareOptions(4, GIB, given))
        .containsExactly(
            "-Dtrivet.maxRam=268435456", "-XX:MaxRAMPercentage=10.0", "-XX:-ShrinkHeapInSteps");
    assertThat(MachineMemory.shareOptions(4, 3 * GIB, given))
        .containsExactly("-Dtrivet.maxRam=805306368", "-XX:MaxRAMPercentage=10.0");
  }

  @Test
  void whatTheUserGivesEachNodeStays() {
    assertThat(MachineMemory.shareOptions(4, GIB, List.of("-Xms32m", "-XX:MaxRAM=512m"))).isEmpty();
    assertThat(MachineMemory.shareOptions(4, GIB, List.of("-Dtrivet.maxRam=536870912"))).isEmpty();
  }
}
