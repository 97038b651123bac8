package io.trivet.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

/// Addresses as CLIENT LIST shows them and CLIENT KILL compares them.
final class AddressTextTest {
  @Test
  void addressIsWrittenAsRedisDoes() {
    assertThat(text("10.0.0.1")).isEqualTo("10.0.0.1:5");
    assertThat(text("::1")).isEqualTo("[::1]:5");
    assertThat(text("FD00:0:0:7:0:0:0:1")).isEqualTo("[fd00:0:0:7::1]:5");
    assertThat(text("fe80::1%1")).isEqualTo("[fe80::1]:5");
  }

  private static String text(String host) {
    return AddressText.of(new InetSocketAddress(host, 5));
  }
}
