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
import java.util.concurrent.FutureTask;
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
  private static final Answer STORED = new Answer(200, "", 0);
  private static final Duration PATIENT = Duration.ofMinutes(1);

  /// @param missingBytes that it announces, and does not send
  private record Answer(int status, String body, int missingBytes, Map<String, String> headers) {
    Answer(int status, String body, int missingBytes) {
      this(status, body, missingBytes, Map.of("ETag", "1"));
    }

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
    return new S3Store("b", "", account(endpoint, bundle), deadline, pausesMs::add);
  }

  private S3Account account(String endpoint, String bundle) throws IOException {
    return S3Account.of(
        Map.of(
            "AWS_ENDPOINT_URL",
            endpoint,
            "AWS_REGION",
            "here",
            "AWS_SHARED_CREDENTIALS_FILE",
            keys.toString(),
            "AWS_CA_BUNDLE",
            bundle));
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
    answer.headers().forEach(exchange.getResponseHeaders()::add);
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
    answers.addAll(List.of(Answer.error(400, "RequestTimeout"), STORED));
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
    answers.addAll(List.of(STORED, STORED));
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

  @ParameterizedTest
  @CsvSource({"Content-Type, text/html", "Content-Type, text/plain", "ETag, 1"})
  void maintenancePageOfAProxyDoesNotConfirmAnUpload(String header, String value) {
    answers.addAll(Collections.nCopies(2, new Answer(200, "back soon", 0, Map.of(header, value))));
    assertThatThrownBy(() -> store.put("key", new byte[1]))
        .hasMessageContaining("does not answer as S3 does");
  }

  @Test
  void uploadWithoutAnEtagIsConfirmedByReadingIt() throws IOException {
    answers.addAll(List.of(new Answer(200, "", 0, Map.of()), WHOLE));
    store.put("key", "chunk".getBytes(StandardCharsets.UTF_8));
    assertThat(received).containsExactly("/b/key chunk", "/b/key ");
  }

  @Test
  void maintenancePageOfAProxyIsNotTakenForAnObject() {
    Answer page = new Answer(200, "<html>", 0, Map.of("content-type", "text/html", "ETag", "1"));
    answers.addAll(List.of(page, page, new Answer(200, "back soon", 0, Map.of())));
    assertThatThrownBy(() -> store.get("key")).hasMessageContaining("as S3 does");
    assertThatThrownBy(() -> store.get("key", 0, 1)).hasMessageContaining("as S3 does");
    assertThatThrownBy(() -> store.get("key", 0, 1)).hasMessageContaining("as S3 does");
  }

  @Test
  void deniedObjectIsAbsentOnlyIfAListingLacksIt() throws IOException {
    Answer denied = Answer.error(403, "AccessDenied");
    Answer empty = new Answer(200, "<ListBucketResult></ListBucketResult>", 0);
    Answer listed =
        new Answer(
            200, "<ListBucketResult><Contents><Key>a/b</Key></Contents></ListBucketResult>", 0);
    answers.addAll(List.of(denied, denied, empty, denied, denied, empty));
    assertThat(store.get("a/b")).isNull();
    assertThat(store.get("a/b", 0, 1)).isNull();

    answers.addAll(List.of(denied, denied, listed, denied, denied, denied, denied));
    assertThatThrownBy(() -> store.get("a/b", 0, 1)).hasMessageContaining("403 AccessDenied");
    assertThatThrownBy(() -> store.get("a/b", 0, 1)).hasMessageContaining("403 AccessDenied");

    answers.addAll(List.of(denied, denied, empty, denied, denied, listed));
    assertThatThrownBy(() -> store.get("a/probe", 0, 1)).hasMessageContaining("403 AccessDenied");
    answers.addAll(List.of(denied, denied, empty, WHOLE));
    assertThat(store.get("a/probe", 0, 1)).isNull();
  }

  @Test
  void changedBundleIsReadAgainWhenTheStoreIsNotTrusted(@TempDir Path folder) throws IOException {
    Path bundle = folder.resolve("ca.pem");
    TestAuthority.named("old").write(bundle);
    TestAuthority next = TestAuthority.named("new");
    S3Store secure = store(serveWithTls(next.issue("127.0.0.1")), bundle.toString(), PATIENT);
    next.write(bundle);
    answers.add(WHOLE);
    assertThat(secure.get("key")).asString(StandardCharsets.UTF_8).isEqualTo("chunk");
  }

  /// Reads of remote values time out while a slow provider runs.
  @Test
  void interruptedRequestKeepsTheCredentialsOfOthers() throws Exception {
    Path runs = keys.resolveSibling("runs");
    Path gate = keys.resolveSibling("gate");
    Files.writeString(
        keys,
        """
        [default]
        credential_process = echo >> %s; for i in $(seq 300); do test -e %s || sleep 0.1; done; \
        echo '{"Version": 1, "AccessKeyId": "id", "SecretAccessKey": "key"}'
        """
            .formatted(runs, gate));
    S3Credentials credentials = S3Credentials.of(account("http://127.0.0.1:0", ""));
    FutureTask<?> first = new FutureTask<>(credentials::current);
    Thread.startVirtualThread(first);
    while (!Files.exists(runs) && !first.isDone()) {
      Thread.sleep(10);
    }

    Thread.currentThread().interrupt();
    assertThatThrownBy(credentials::current).hasMessageContaining("nterrupted");
    assertThat(Thread.interrupted()).isTrue();
    Files.createFile(gate);
    first.get();

    credentials.current();
    assertThat(Files.readAllLines(runs)).hasSize(1);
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
    answers.addAll(List.of(STORED, WHOLE, Answer.error(404, "NoSuchKey")));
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
  void bundleMayHaveOpenSslsTrustSettings(@TempDir Path directory) throws Exception {
    TestAuthority authority = TestAuthority.named("ours");
    Path bundle = directory.resolve("ours.pem");
    authority.writeWithTrustSettings(bundle);
    String endpoint = serveWithTls(authority.issue("127.0.0.1"));
    answers.add(WHOLE);

    assertThat(store(endpoint, bundle.toString(), PATIENT).get("key")).isNotEmpty();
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
