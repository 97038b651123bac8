package io.trivet.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.trivet.raft.jraft.TestAuthority;
import io.trivet.storage.object.Chunk;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What is asked, and asked again, of a store on the loopback that answers as it is told.
final class S3StoreTest {
  private static final Answer WHOLE = new Answer(200, "chunk", 0);
  private static final Duration PATIENT = Duration.ofMinutes(1);

  /// @param missingBytes that it announces, and does not send
  private record Answer(int status, String body, int missingBytes) {
    static Answer error(int status, String code) {
      return new Answer(status, "<Error><Code>" + code + "</Code></Error>", 0);
    }
  }

  private final Queue<Answer> answers = new ConcurrentLinkedQueue<>();
  private final Queue<String> received = new ConcurrentLinkedQueue<>();
  private final List<Long> pausesMs = new ArrayList<>();
  private final Queue<Headers> heads = new ConcurrentLinkedQueue<>();
  private volatile String bucketRegion = "here";
  private HttpServer server;
  private S3Store store;
  private Path keys;

  /// With stored keys the SDK asks no service for credentials.
  @BeforeEach
  void start(@TempDir Path home) throws IOException {
    String profile = "[default]\naws_access_key_id=id\naws_secret_access_key=key\n";
    keys = Files.writeString(home.resolve("credentials"), profile);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    store = store(server.getAddress().getPort(), PATIENT);
  }

  private S3Store store(int port, Duration deadline) throws IOException {
    return store("http://127.0.0.1:" + port, "", deadline);
  }

  private S3Store store(String endpoint, String bundle, Duration deadline) throws IOException {
    S3Account account =
        S3Account.of(
            Map.of(
                "AWS_ENDPOINT_URL",
                endpoint,
                "AWS_REGION",
                "here",
                "AWS_SHARED_CREDENTIALS_FILE",
                keys.toString(),
                "AWS_CA_BUNDLE",
                bundle));
    return new S3Store("b", "", account, deadline, pausesMs::add);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void answer(HttpExchange exchange) throws IOException {
    String sent = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    received.add(exchange.getRequestURI() + " " + sent);
    heads.add(exchange.getRequestHeaders());
    Answer answer = answers.remove();
    exchange.getResponseHeaders().add("x-amz-bucket-region", bucketRegion);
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
    assertThatThrownBy(() -> store.get("key")).hasMessage("s3://b answers 400 InvalidArgument: ");
    assertThat(pausesMs).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"400, ExpiredToken", "403, InvalidAccessKeyId"})
  void rejectedCredentialsAreRenewedOnce(int status, String code) {
    answers.addAll(Collections.nCopies(3, Answer.error(status, code)));
    assertThatThrownBy(() -> store.get("key")).hasMessageContaining(status + " " + code);
    assertThat(received).hasSize(2);
  }

  @Test
  void uploadHasTheSumThatObjectLockDemands() throws IOException {
    answers.addAll(List.of(WHOLE, WHOLE));
    store.put("key", "abc".getBytes(StandardCharsets.UTF_8));
    store.put("lock", new byte[0]);
    assertThat(heads.stream().map(head -> head.getFirst("Content-MD5")))
        .containsExactly("kAFQmDzST7DWlj99KOF/cg==", "1B2M2Y8AsgTpgAmY7PhCfg==");
  }

  @ParameterizedTest
  @CsvSource({"301, PermanentRedirect", "400, AuthorizationHeaderMalformed"})
  void bucketInAnotherRegionSaysWhatToSet(int status, String code) {
    bucketRegion = "eu-west-1";
    answers.add(Answer.error(status, code));
    assertThatThrownBy(() -> store.put("key", new byte[1]))
        .hasMessageStartingWith("s3://b answers " + status)
        .hasMessageEndingWith("The bucket is in eu-west-1, not in here: set AWS_REGION=eu-west-1");
  }

  /// Also of a store that passes over the delimiter.
  @Test
  void folderHasNothingOfAPlaceBelowIt() throws IOException {
    String objects =
        Stream.of("chunks/", "chunks/own", "chunks/chunks/inner", "chunks/backups/own")
            .map(key ->
                "<Contents><Key>%s</Key><Size>%d</Size></Contents>".formatted(key, key.length()))
            .collect(Collectors.joining());
    answers.add(new Answer(200, "<ListBucketResult>" + objects + "</ListBucketResult>", 0));
    assertThat(store.sizes("chunks")).isEqualTo(Map.of("own", 10L));
    assertThat(received.element()).contains("delimiter=%2F");
  }

  @Test
  void storeIsBelievedOnlyByTheBundleAndUnderItsOwnName(@TempDir Path folder) throws IOException {
    TestAuthority authority = TestAuthority.named("ours");
    String ours = folder.resolve("ours.pem").toString();
    String other = folder.resolve("other.pem").toString();
    authority.write(Path.of(ours));
    TestAuthority.named("other").write(Path.of(other));
    String endpoint = serveWithTls(authority.issue("127.0.0.1"));
    answers.addAll(List.of(WHOLE, WHOLE, Answer.error(404, "NoSuchKey")));
    S3Store secure = store(endpoint, ours, PATIENT);
    secure.put("key", "chunk".getBytes(StandardCharsets.UTF_8));
    assertThat(secure.get("key")).asString(StandardCharsets.UTF_8).isEqualTo("chunk");
    assertThat(secure.get("gone")).isNull();
    for (String bundle : List.of("", other)) {
      assertThatThrownBy(() -> store(endpoint, bundle, PATIENT).get("key"))
          .hasMessageContaining("AWS_CA_BUNDLE");
    }
    String misnamed = serveWithTls(authority.issue("elsewhere"));
    assertThatThrownBy(() -> store(misnamed, ours, PATIENT).get("key"))
        .hasMessageContaining("127.0.0.1");
    assertThat(received).containsExactly("/b/key chunk", "/b/key ", "/b/gone ");
  }

  @Test
  void bundleThatCannotBeUsedIsNamedWhereItIsNeeded(@TempDir Path folder) throws IOException {
    Path empty = Files.writeString(folder.resolve("empty.pem"), "");
    for (Path bundle : List.of(empty, folder.resolve("missing.pem"))) {
      String address = "127.0.0.1:" + server.getAddress().getPort();
      assertThatThrownBy(() -> store("https://" + address, bundle.toString(), PATIENT))
          .hasMessageContainingAll("AWS_CA_BUNDLE", bundle.toString());
      answers.add(WHOLE);
      assertThat(store("http://" + address, bundle.toString(), PATIENT).get("key")).isNotEmpty();
    }
  }

  /// Puts a store with TLS in the place of the one that runs, and returns its endpoint.
  private String serveWithTls(TestAuthority.Issued identity) throws IOException {
    SslContextBuilder builder =
        SslContextBuilder.forServer(identity.key(), identity.certificate())
            .sslProvider(SslProvider.JDK);
    HttpsServer secure =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    secure.setHttpsConfigurator(new HttpsConfigurator(((JdkSslContext) builder.build()).context()));
    secure.createContext("/", this::answer);
    secure.start();
    server.stop(0);
    server = secure;
    return "https://127.0.0.1:" + secure.getAddress().getPort();
  }
}
