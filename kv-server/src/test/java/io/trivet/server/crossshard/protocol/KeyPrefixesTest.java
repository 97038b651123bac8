package io.trivet.server.crossshard.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.crossshard.protocol.KeyPrefixes.Count;
import io.trivet.storage.value.Bytes;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// What the prefixes show of the keys, and for how long.
final class KeyPrefixesTest {
  private static final long MINUTE = 60_000;

  private final KeyPrefixes prefixes = new KeyPrefixes();

  @Test
  void prefixEndsAtTheLastCommonColon() {
    add(0, "bull:mail:wait", "bull:mail:waiting-children", "bull:mail:");
    add(0, "bull:mail:id", "bull:mail:7");
    add(0, "bull:mail:id", "bull:mailing:id");
    add(0, "queues", "queue:default");

    assertThat(prefixes.top(0)).containsExactly(new Count("bull:mail:", 2), new Count("bull:", 1));
  }

  @Test
  void segmentsThatMayBeIdsAreMasked() {
    for (String id : new String[] {"17", "ann@example.org", "a".repeat(21), "x\r\ny,z", "é"}) {
      add(0, "user:" + id + ":cart", "user:" + id + ":profile");
    }

    assertThat(prefixes.top(0)).containsExactly(new Count("user:*:", 5));
  }

  @Test
  void onlyPrefixesThatARuleWouldHelpAreKept() {
    add(0, "user:{1}", "user:{2}");
    add(0, "v2:7:a", "v2:7:b");
    add(0, ":1:page", ":1:session");
    add(0, "f3a91c:a", "f3a91c:b");
    add(0, "done:x:a", "done:x:b");
    prefixes.forget("done:");

    assertThat(prefixes.top(0)).containsExactly(new Count("*:", 1), new Count("v2:*:", 1));
  }

  @Test
  void frequentPrefixSurvivesAnyNumberOfRareOnes() {
    for (int i = 0; i < 3_300; i++) {
      String rare = "" + (char) ('a' + i % 26) + (char) ('a' + i / 26 % 26) + "_".repeat(i / 676);
      String prefix = i % 10 == 9 ? "hot" : rare;
      add(0, prefix + ":a", prefix + ":b");
    }

    assertThat(prefixes.top(0)).hasSizeLessThanOrEqualTo(5);
    assertThat(prefixes.top(0).getFirst().prefix()).isEqualTo("hot:");
    assertThat(prefixes.top(0).getFirst().requests()).isBetween(230L, 329L);
  }

  @Test
  void countsCoverThisMinuteAndThePreviousOne() {
    add(9 * MINUTE, "a:x", "a:y");
    add(10 * MINUTE, "a:x", "a:y");
    add(10 * MINUTE - 1, "a:x", "a:y");

    assertThat(prefixes.top(11 * MINUTE - 1)).containsExactly(new Count("a:", 3));
    assertThat(prefixes.top(11 * MINUTE)).containsExactly(new Count("a:", 2));
    assertThat(prefixes.top(13 * MINUTE)).isEmpty();
  }

  private void add(long nowMs, String... keys) {
    prefixes.add(Stream.of(keys).map(Bytes::utf8).toList(), 1, nowMs);
  }
}
