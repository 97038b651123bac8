package io.trivet.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// When memory is returned to the operating system.
final class MemoryReleaseTest {
  private int releases;
  private final MemoryRelease release = new MemoryRelease(() -> releases++);

  @Test
  void releasesOnceWhenTheDataHasStayedSmall() {
    look(500, 1, 1);
    assertThat(releases).isZero();
    look(1, 1, 1, 1, 1, 1, 1);
    assertThat(releases).isEqualTo(1);
  }

  @Test
  void releasesAgainWhenTheDataShrinksFurther() {
    look(500, 240, 220, 200, 1, 1, 1);
    assertThat(releases).isEqualTo(2);
  }

  @Test
  void keepsMemoryThatIsSoonUsedAgainOrIsLittle() {
    look(30, 0, 0, 0, 500, 1, 1, 400, 1, 1, 300, 300, 300);
    assertThat(releases).isZero();
  }

  @Test
  void releasesOnceAMinuteAfterABurst() {
    quiet(100, 30);
    quiet(200, 60);
    assertThat(releases).isZero();
    quiet(200, 1);
    assertThat(releases).isEqualTo(1);
    quiet(203, 200); // the release's own collections are no burst
    assertThat(releases).isEqualTo(1);
  }

  private void quiet(long collections, int looks) {
    for (int i = 0; i < looks; i++) {
      release.look(1 << 20, collections);
    }
  }

  private void look(long... mebibytes) {
    for (long used : mebibytes) {
      release.look(used << 20, 0);
    }
  }
}
