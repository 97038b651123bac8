package io.trivet.server.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.view.LoopFacts;
import org.junit.jupiter.api.Test;

final class LoopCountersTest {
  @Test
  void ratesAreThoseBetweenTheLastTwoSamples() {
    LoopCounters counters = new LoopCounters();
    counters.countTurn(900);
    counters.sample(1_000_000_000);
    assertThat(counters.facts()).isEqualTo(new LoopFacts(0, 0, 1, 900, 0, 0));
    counters.countTurn(100);
    counters.countTurn(300);
    counters.sample(1_500_000_000);
    assertThat(counters.facts()).isEqualTo(new LoopFacts(0, 0, 3, 1_300, 4, 200));
    counters.reset();
    assertThat(counters.facts()).isEqualTo(new LoopFacts(0, 0, 0, 0, 0, 0));
  }
}
