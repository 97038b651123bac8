package io.trivet.it.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.DiscoverySelectors;

final class JUnitWorkerTest {
  @Test
  void unitPassesOnlyIfTestsRanAndNoneFailedOrWasAborted() {
    assertThat(passes("passes")).isTrue();
    assertThat(passes("passes", "fails")).isFalse();
    assertThat(passes("passes", "aborts")).isFalse();
    assertThat(passes()).isFalse();
  }

  private static boolean passes(String... methods) {
    return JUnitWorker.run(
        Stream.of(methods)
            .map(name -> DiscoverySelectors.selectMethod(Sample.class, name))
            .toList(),
        new PrintStream(new ByteArrayOutputStream()));
  }

  /// Input of the test above. Neither Maven nor the runner discovers static nested classes.
  static final class Sample {
    @Test
    void passes() {}

    @Test
    void fails() {
      throw new AssertionError("planted");
    }

    @Test
    void aborts() {
      Assumptions.abort();
    }
  }
}
