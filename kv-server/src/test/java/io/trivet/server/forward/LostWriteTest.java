package io.trivet.server.forward;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.redis.RedisTalk;
import io.trivet.server.view.PrimaryEpoch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A write whose primary died is sent again only if the next primary rules it out (ADR 0100).
@Timeout(30)
final class LostWriteTest {
  private LiveMembers members;
  private RedisTalk client;
  private String key;

  @BeforeEach
  void open() throws IOException {
    members = new LiveMembers();
    members.raisePeerVersion();
    client = members.talk();
    key = members.key(2, 1);
  }

  @AfterEach
  void close() throws IOException {
    client.close();
    members.close();
  }

  @ParameterizedTest
  @CsvSource({
    "+5 0, 6, 1, 1", // the successor's last frame is older than the write
    "+5 0, 6, 0, INDOUBT", // that frame may be the write
    "+5 0, 5, 1, INDOUBT", // only the connection broke
    "+5 0, 4, 1, INDOUBT", // a deposed primary
    ":17,  6, 1, INDOUBT" // the first member was not primary yet, and may be again
  })
  void dependsOnTheEpochsAndTheAgeOfTheLastFrame(
      String welcome, int nextEpoch, int ageHours, String reply) throws IOException {
    succeed(nextEpoch, ageHours);
    members.replaceOnce(2, 2, "", "INCR").welcomeWith(welcome);

    assertThat(client.ask("INCR", key)).startsWith(reply);
    assertThat(client.ask("GET", key)).isEqualTo(reply.equals("1") ? "1" : "(nil)");
  }

  @Test
  void aPipelineKeepsItsOrder() throws IOException {
    dieAt("STRLEN", "+first\r\n");

    assertThat(client.askAll(onKey("GET", "GET", "INCR", "GET", "INCR", "STRLEN")))
        .containsExactly("first", "(nil)", "1", "1", "2", "1");
  }

  @Test
  void aWriteThatALaterReadHasOvertakenStaysInDoubt() throws IOException {
    dieAt("STRLEN", "@1\r\n&1\r\n:7\r\n");

    List<String> replies = client.askAll(List.of("INCR " + key, "PING", "STRLEN " + key));

    assertThat(replies.getFirst()).startsWith("INDOUBT");
    assertThat(replies.getLast()).isEqualTo("7");
  }

  /// Messages leave after the commit, but without a write there is no frame to look for.
  @ParameterizedTest
  @CsvSource({"INCR, [1", "GET, INDOUBT"})
  void aTransactionThatPublishesIsSentAgainOnlyIfItWrites(String command, String reply)
      throws IOException {
    dieAt("EXEC", "");

    List<String> requests = List.of("MULTI", command + " " + key, "PUBLISH news a", "EXEC");

    assertThat(client.askAll(requests).getLast()).startsWith(reply);
  }

  @Test
  void withoutANextPrimaryTheWriteIsInDoubtAtTheTimeout() throws Exception {
    DyingHost host =
        new DyingHost(
            "",
            "INCR",
            () -> {
              members.replace(
                  2,
                  2,
                  (channel, _) -> {
                    members.skipMs(LiveMembers.PATIENCE_MS);
                    var _ = channel.close();
                  });
            });
    host.welcomeWith("+5 0");
    members.replace(2, 2, host);

    client.send(("INCR " + key + "\r\n").getBytes(StandardCharsets.US_ASCII));

    assertThat(client.next()).startsWith("INDOUBT");
  }

  @Test
  void theAgeAllowsForBothClocksDrifting() {
    Welcome first = Welcome.parse("5 0\r\n", 0);
    Welcome next = Welcome.parse("6 " + MILLISECONDS.toNanos(1_000) + "\r\n", ns(1_000));

    assertThat(next.rulesOut(first, ns(19))).isFalse();
    assertThat(next.rulesOut(first, ns(21))).isTrue();
  }

  private static long ns(int ms) {
    return MILLISECONDS.toNanos(ms);
  }

  private void dieAt(String lastWord, String answers) {
    succeed(6, 1);
    members.replaceOnce(2, 2, answers, lastWord).welcomeWith("+5 0");
  }

  private void succeed(int epoch, int ageHours) {
    PrimaryEpoch next = new PrimaryEpoch(epoch, HOURS.toNanos(ageHours));
    members.member(2, 2).node().group().primaryEpoch(next);
  }

  private List<String> onKey(String... commands) {
    return List.of(commands).stream().map(command -> command + " " + key).toList();
  }
}
