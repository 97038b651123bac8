package io.trivet.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Locale;
import org.junit.jupiter.api.Test;

final class LocalDigitsTest {

  private static final int SECOND = LogImage.SEGMENT_FRAMES;
  private static final int THIRD = 2 * SECOND;
  private static final int FRAMES = THIRD + 3;

  /// Also where a start was cut off that had renamed some of them.
  @Test
  void segmentsWithPersianNamesArePartOfTheLog() throws IOException {
    for (int from = 0; from < FRAMES; from += LogImage.SEGMENT_FRAMES) {
      LogImage image = LogImage.killed(FRAMES, 1);
      for (int frame = from; frame < FRAMES; frame += LogImage.SEGMENT_FRAMES) {
        image.disk.rename(LogImage.segment(frame), persian(frame));
      }

      assertThat(image.start().frames()).hasSize(FRAMES);
    }
  }

  @Test
  void aLogThatWentOnWithoutThemStaysAsItIs() throws IOException {
    LogImage image = LogImage.killed(FRAMES, 1);
    image.disk.rename(LogImage.segment(SECOND), "second");
    image.disk.rename(LogImage.segment(THIRD), "third");
    image.live(1, 1, false);
    image.disk.rename("second", persian(SECOND));
    image.disk.rename("third", persian(THIRD));

    assertThat(image.start().frames()).hasSize(SECOND + 1);
    assertThat(image.disk.list()).filteredOn(SegmentName::isKept).hasSize(2);
  }

  private static String persian(int frame) {
    return String.format(Locale.forLanguageTag("fa"), "%020d.wal", frame * LogImage.FRAME_BYTES);
  }
}
