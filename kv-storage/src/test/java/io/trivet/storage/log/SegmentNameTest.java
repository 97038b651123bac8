package io.trivet.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.disk.SimDisk;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// One thread begins segment after segment while another syncs: what counts as durable lies in
/// files whose names are, whenever the one looks at what the other has done (I8).
@Timeout(120)
class SegmentNameTest {

  private static final int SEGMENTS = 3000;
  private static final int SEGMENTS_KEPT = 1000;
  private static final int PAYLOAD_BYTES = 3000;

  private final SimDisk disk = new SimDisk(new SplittableRandom(1));

  @Test
  void aSegmentIsDurableOnlyWithItsName() throws Exception {
    ExecutorService threads = Executors.newSingleThreadExecutor();
    try (GroupLog log =
        GroupLog.open(disk, LogImage.OPTIONS, 0, (s, e, w, a, n) -> {}, LogImage.DEAF)) {
      log.openEpoch(1);
      Future<Long> writer = threads.submit(() -> fillSegments(log));
      while (!writer.isDone()) {
        log.sync();
        long durable = log.durableSequence();
        if (durable > 0) {
          long segment = log.segments().holding(durable - 1);
          assertThat(disk.durableNames()).contains(SegmentName.of(segment));
        }
      }
      assertThat(writer.get()).isEqualTo(log.writtenSequence());
    } finally {
      threads.shutdown();
    }
  }

  @Test
  void aNameHasTheSameDigitsInEveryLocale() {
    Locale before = Locale.getDefault(Locale.Category.FORMAT);
    Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("fa-IR"));
    try {
      assertThat(SegmentName.of(42)).isEqualTo("00000000000000000042.wal");
    } finally {
      Locale.setDefault(Locale.Category.FORMAT, before);
    }
  }

  /// Each frame fills a segment of its own.
  private static long fillSegments(GroupLog log) throws Exception {
    try (LogAppender appender = log.appender()) {
      for (int i = 0; i < SEGMENTS; i++) {
        appender.begin(PAYLOAD_BYTES).putBytes(new byte[PAYLOAD_BYTES], 0, PAYLOAD_BYTES);
        appender.append(1, i);
        log.prepareSegment();
        log.write();
        if (i % SEGMENTS_KEPT == 0) {
          log.pruneBefore(log.durableSequence());
        }
      }
    }
    return log.writtenSequence();
  }
}
