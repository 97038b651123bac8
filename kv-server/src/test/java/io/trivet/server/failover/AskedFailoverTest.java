package io.trivet.server.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.NodeAddress;
import io.trivet.server.resp.Request;
import io.trivet.server.view.FailoverControl;
import io.trivet.server.view.FailoverControl.Answer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(30)
final class AskedFailoverTest {
  private static final FailoverControl.Request ANY = new FailoverControl.Request(null, 0, false);

  private final CompletableFuture<@Nullable String> failure = new CompletableFuture<>();

  @Test
  void memberThatIsNotPrimaryAsksThePrimaryOnceAtATime() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      NodeAddress there = new NodeAddress("127.0.0.1", server.getLocalPort());
      AskedFailover failovers =
          new AskedFailover(
              () -> there, FailoverCall.plain(List.of(List.of("FAILOVER"))), Thread::new);

      assertThat(failovers.beginFromAnywhere(failure::complete)).isEqualTo(Answer.PASSED_ON);
      try (Socket asked = server.accept()) {
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(asked.getInputStream(), StandardCharsets.US_ASCII));
        assertThat(words(in, 3)).containsExactly("*1", "$8", "FAILOVER");
        assertThat(failovers.beginFromAnywhere(failure::complete)).isEqualTo(Answer.BUSY);
        assertThat(failure).isNotDone();
        asked.getOutputStream().write("-NOAUTH\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(failure.join()).contains("masterauth");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"+OK", "-ERR AUTH <password> called without any password configured"})
  void memberWithCredentialsSaysThemFirst(String answer) throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      NodeAddress there = new NodeAddress("127.0.0.1", server.getLocalPort());
      List<List<String>> requests =
          List.of(List.of("AUTH", "operator", "p ä"), List.of("FAILOVER"));
      AskedFailover failovers =
          new AskedFailover(() -> there, FailoverCall.plain(requests), Thread::new);

      assertThat(failovers.beginFromAnywhere(failure::complete)).isEqualTo(Answer.PASSED_ON);
      try (Socket asked = server.accept()) {
        BufferedReader in =
            new BufferedReader(
                new InputStreamReader(asked.getInputStream(), StandardCharsets.ISO_8859_1));
        assertThat(words(in, 7)).containsExactly("*3", "$4", "AUTH", "$8", "operator", "$3", "p ä");
        asked.getOutputStream().write((answer + "\r\n").getBytes(StandardCharsets.US_ASCII));
        assertThat(words(in, 3)).containsExactly("*1", "$8", "FAILOVER");
      }
      assertThat(failure.join()).startsWith("no answer from " + there);
    }
  }

  private static List<String> words(BufferedReader in, int count) throws IOException {
    List<String> words = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      words.add(in.readLine());
    }
    return words;
  }

  @Test
  void nobodyIsAskedWhileNoPrimaryIsKnown() {
    assertThat(
            new AskedFailover(() -> null, FailoverCall.plain(List.of()), Thread::new)
                .beginFromAnywhere(failure::complete))
        .isEqualTo(Answer.NOT_PRIMARY);
  }

  @Test
  void memberThatIsPrimaryHandsOverItself() {
    AskedFailover failovers =
        new AskedFailover(() -> null, FailoverCall.plain(List.of()), Thread::new);
    assertThat(failovers.begin(ANY)).isEqualTo(Answer.NOT_PRIMARY);
    assertThat(failovers.abort()).isFalse();

    failovers.own(new Primary());

    assertThat(failovers.begin(ANY)).isEqualTo(Answer.BUSY);
    assertThat(failovers.beginFromAnywhere(failure::complete)).isEqualTo(Answer.NO_STANDBY);
    assertThat(failovers.abort()).isTrue();
  }

  /// Answers so that one can tell which question came to it.
  private static final class Primary implements FailoverControl {
    @Override
    public Answer begin(Request request) {
      return Answer.BUSY;
    }

    @Override
    public Answer beginFromAnywhere(Consumer<@Nullable String> told) {
      return Answer.NO_STANDBY;
    }

    @Override
    public boolean abort() {
      return true;
    }
  }
}
