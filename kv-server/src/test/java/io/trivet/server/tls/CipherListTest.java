package io.trivet.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CipherListTest {
  private static final List<String> OFFERED =
      List.of(
          "TLS_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_DHE_RSA_WITH_AES_256_CBC_SHA",
          "TLS_EMPTY_RENEGOTIATION_INFO_SCSV");

  @ParameterizedTest
  @CsvSource({
    "'', 1 2 3 4",
    "DEFAULT:!MEDIUM:!aNULL, 1 2 3 4",
    "DHE-RSA-AES256-SHA:ECDHE-RSA-CHACHA20-POLY1305:ECDHE-RSA-AES128-GCM-SHA256, 4 3 1",
    "ECDHE+AESGCM, 1 2",
    "HIGH:!SHA1:!AES128:ALL, 2 3",
    "ALL:-aRSA:CHACHA20, 2 3",
    "ALL:+AESGCM, 3 4 1 2",
    "ALL:@STRENGTH, 2 3 4 1"
  })
  void choosesAsOpenSslWould(String list, String places) throws IOException {
    assertThat(CipherList.ofTls12(list, OFFERED).stream().map(suite -> "" + OFFERED.indexOf(suite)))
        .containsExactly(places.split(" "));
  }

  @Test
  void refusesAListThatLeavesNothing() {
    assertThatThrownBy(() -> CipherList.ofTls12("RC4-MD5", OFFERED))
        .hasMessageStartingWith("tls-ciphers: it leaves none of ECDHE-RSA-AES128-GCM-SHA256:");
    assertThatThrownBy(() -> CipherList.ofTls13("TLS_AES_128_CCM_SHA256", OFFERED))
        .hasMessage("tls-ciphersuites: it leaves none of TLS_AES_256_GCM_SHA384");
  }
}
