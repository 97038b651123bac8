package io.trivet.cli.importing;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.value.Bytes;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// The comparison of keys that are about to expire.
final class ReadingTest {
  private static final long NOW_MS = 1_000_000;
  private static final Reading ABSENT = Reading.ABSENT;
  private static final Reading LOCK = new Reading(Bytes.of(new byte[12]), null, NOW_MS + 500);

  @Test
  void keyThatExpiresSoonDiffersFromAnAbsentOne() throws IOException {
    assertThat(LOCK.matches(ABSENT, NOW_MS, KeyBatches.SLACK_MS, true)).isFalse();
    assertThat(ABSENT.matches(LOCK, NOW_MS, KeyBatches.SLACK_MS, true)).isFalse();
    assertThat(LOCK.nearlyMatches(ABSENT, NOW_MS, 0)).isTrue();
  }

  @Test
  void expiredKeyEqualsAnAbsentOne() throws IOException {
    assertThat(LOCK.matches(ABSENT, NOW_MS + 500, 0, true)).isTrue();
  }
}
