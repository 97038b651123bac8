package io.trivet.server.forward;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import io.trivet.server.resp.RequestLimits;
import java.io.IOException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A request is judged by the limits of the node that has its client. The primary would have to end
/// a connection for it that other clients share.
@Timeout(60)
final class UnequalLimitsTest {

  @ParameterizedTest
  @CsvSource({"1024, 1000000000", "1000000, 1024"})
  void thePrimaryTakesWhatAnotherNodeHasTaken(int wordBytes, long inputBytes) throws IOException {
    try (LiveMembers members = new LiveMembers();
        RedisTalk client = members.talk()) {
      members.member(2, 2).node().inputLimits(RequestLimits.withWordBytes(wordBytes), inputBytes);
      String key = members.key(2, 1);
      assertThat(client.ask("SET", key, "v".repeat(500_000))).isEqualTo("OK");
      assertThat(client.ask("APPEND", key, "v")).isEqualTo("500001");
    }
  }
}
