package io.trivet.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.time.SettableClock;
import org.junit.jupiter.api.Test;

final class LoginBackOffTest {
  private static final String ADDRESS = "10.0.0.1";

  private final SettableClock clock = new SettableClock(0);
  private final LoginBackOff backOff = new LoginBackOff(clock);

  @Test
  void holdsBackAnswersEverLongerAfterFiveFailures() {
    for (int i = 0; i < 5; i++) {
      assertThat(backOff.failed(ADDRESS)).isZero();
    }
    assertThat(backOff.failed(ADDRESS)).isEqualTo(100);
    clock.advanceMs(100);
    assertThat(backOff.failed(ADDRESS)).isEqualTo(200);
    clock.advanceMs(200);
    assertThat(backOff.failed(ADDRESS)).isEqualTo(400);
  }

  @Test
  void answersOfManyConnectionsStandInLine() {
    for (int i = 0; i < 5; i++) {
      backOff.failed(ADDRESS);
    }
    assertThat(backOff.failed(ADDRESS)).isEqualTo(100);
    assertThat(backOff.failed(ADDRESS)).isEqualTo(300);
    assertThat(backOff.failed(ADDRESS)).isEqualTo(700);
    for (int i = 0; i < 1_000; i++) {
      assertThat(backOff.failed(ADDRESS)).isLessThanOrEqualTo(60_000);
    }
  }

  @Test
  void otherAddressesDoNotSuffer() {
    for (int i = 0; i < 100; i++) {
      backOff.failed(ADDRESS);
    }
    assertThat(backOff.failed("10.0.0.2")).isZero();
  }

  @Test
  void aQuietMinuteForgives() {
    for (int i = 0; i < 6; i++) {
      backOff.failed(ADDRESS);
    }
    clock.advanceMs(60_101);
    assertThat(backOff.failed(ADDRESS)).isZero();
  }
}
