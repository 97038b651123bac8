package io.trivet.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.trivet.storage.repository.Chunk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What is asked again, of a store on the loopback that answers as it is told.
final class S3StoreTest {
  private static final Answer WHOLE = new Answer(200, "chunk", 0);

  /// @param missingBytes that it announces, and does not send
  private record Answer(int status, String body, int missingBytes) {
    static Answer error(int status, String code) {
      return new Answer(status, "<Error><Code>" + code + "</Code></Error>", 0);
    }
  }

  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
  private final Queue<String> received = new ConcurrentLinkedQueue<>();
  private final List<Long> pausesMs = new ArrayList<>();
  private HttpServer server;
  private S3Store store;

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    store = store(server.getAddress().getPort(), Duration.ofMinutes(1));
  }

  private S3Store store(int port, Duration deadline) {
    S3Account account = new S3Account("http://127.0.0.1:" + port, "here", "id", "key", "");
    return new S3Store("b", "", account, deadline, pausesMs::add);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    String sent = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    received.add(exchange.getRequestURI() + " " + sent);
    Answer answer = answers.remove();
    exchange.sendResponseHeaders(answer.status(), answer.body().length() + answer.missingBytes());
    exchange.getResponseBody().write(answer.body().getBytes(StandardCharsets.UTF_8));
    exchange.getResponseBody().flush();
    exchange.getResponseBody().close(); // throws if bytes are missing, which ends the connection
  }

  @Test
  void objectThatBreaksOffIsFetchedAgain() throws IOException {
    answers.addAll(List.of(new Answer(200, "ch", 3), WHOLE));
    assertThat(store.get("key")).asString(StandardCharsets.UTF_8).isEqualTo("chunk");
  }

  @Test
  void uploadThatTimedOutIsSentAgain() throws IOException {
    answers.addAll(List.of(Answer.error(400, "RequestTimeout"), WHOLE));
    store.put("key", "chunk".getBytes(StandardCharsets.UTF_8));
    assertThat(received).containsExactly("/b/key chunk", "/b/key chunk");
  }

  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void uploadThatNobodyReadsIsGivenUp() throws IOException {
    try (ServerSocket deaf = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      S3Store stalled = store(deaf.getLocalPort(), Duration.ofMillis(100));
      assertThatThrownBy(() -> stalled.put("key", new byte[Chunk.BYTES]))
          .hasMessageContaining("s3://b does not answer: a request took more than");
      assertThat(pausesMs).isNotEmpty();
    }
  }

  @Test
  void busyStoreIsGivenHalfAMinuteAtLeast() {
    answers.addAll(Collections.nCopies(20, Answer.error(503, "SlowDown")));
    assertThatThrownBy(() -> store.list("all")).hasMessageContaining("503 SlowDown");
    assertThat(pausesMs.stream().mapToLong(ms -> ms).sum()).isBetween(30_000L, 60_000L);
    assertThat(received).containsOnly(received.element());
  }

  @Test
  void refusalIsToldAtOnce() {
    answers.add(Answer.error(400, "InvalidArgument"));
    assertThatThrownBy(() -> store.get("key")).hasMessageContaining("400 InvalidArgument");
    assertThat(pausesMs).isEmpty();
  }
}
