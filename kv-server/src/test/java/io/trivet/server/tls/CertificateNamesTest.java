package io.trivet.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeId;
import io.trivet.raft.jraft.TestAuthority;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which names identify the node n1.
final class CertificateNamesTest {
  @ParameterizedTest
  @CsvSource({
    "*.kv.test, a.kv.test, true",
    "*.KV.test, A.kv.TEST., true",
    "*.kv.test, kv.test, false",
    "*.kv.test, a.b.kv.test, false",
    "*.kv.test, a.otherkv.test, false",
    "*, n1, false",
    "a*.kv.test, ab.kv.test, false",
    "*.0.0.1, 127.0.0.1, false",
    "a.kv.test, a.kv.test, false"
  })
  void wildcardCoversOneLabelAndNeedsNoId(String name, String host, boolean isMatch)
      throws Exception {
    var names = CertificateNames.of(TestAuthority.named("ca").issue(name).certificate());
    assertThat(names.areOf(new NodeId("n1"), host)).isEqualTo(isMatch);
  }
}
