package io.trivet.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LargeInputTest {
  private static final int GIB = 1 << 30;
  private static final int READ = 1 << 16;

  @Test
  void thereIsRoomForWhatHasArrivedAtEverySize() {
    for (int present : new int[] {1, READ, GIB - 1, GIB, GIB + 1, LargeInput.MAX_BYTES - READ}) {
      int least = present + READ;
      for (int needed : new int[] {present + 1, Integer.MAX_VALUE, Integer.MIN_VALUE}) {
        assertThat(LargeInput.roomForRequest(present, least, needed))
            .isBetween(least, LargeInput.MAX_BYTES);
      }
      assertThat(LargeInput.roomBehindWait(present, least)).isBetween(least, LargeInput.MAX_BYTES);
    }
  }

  @Test
  void aLongWordThatIsOnlyAnnouncedGetsTwiceWhatHasArrived() {
    assertThat(LargeInput.roomForRequest(1 << 20, (1 << 20) + READ, GIB)).isEqualTo(2 << 20);
  }
}
