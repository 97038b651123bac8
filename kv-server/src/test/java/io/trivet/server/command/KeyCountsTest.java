package io.trivet.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import org.junit.jupiter.api.Test;

/// How the Keyspace sections of nodes add up.
final class KeyCountsTest {
  private static final String LOWER =
      "db0:keys=2,expires=1,avg_ttl=100\r\ntrivet_missing_slots:100-16383\r\n";
  private static final String UPPER =
      "db0:keys=5,expires=3,avg_ttl=500,subexpiry=1\r\ndb3:keys=1,expires=0,avg_ttl=0\r\n"
          + "trivet_missing_slots:0-99\r\n";

  private final KeyCounts counts = new KeyCounts();

  @Test
  void countsAreSummedAndTimesToLiveAreWeighted() {
    counts.addFields(UPPER);
    counts.addFields(LOWER);
    assertThat(counts.fields())
        .containsExactly(
            entry("db0", "keys=7,expires=4,avg_ttl=400,subexpiry=1"),
            entry("db3", "keys=1,expires=0,avg_ttl=0"));
  }

  @Test
  void slotsAreCountedOnceOrListedAsMissing() {
    counts.addFields(LOWER);
    counts.addFields(LOWER);
    counts.addFields("trivet_missing_slots:0-199,300-16383\r\n");
    assertThat(counts.fields())
        .containsExactly(
            entry("db0", "keys=2,expires=1,avg_ttl=100"),
            entry("trivet_missing_slots", "100-199,300-16383"));
  }
}
