package io.trivet.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.server.web.WebRequest;
import io.trivet.server.web.WebResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The endpoint with a site beside its probes.
@Timeout(60)
final class SiteDeskTest {
  private final Metrics metrics = new Metrics();
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final AtomicInteger sitesMade = new AtomicInteger();
  private final AtomicInteger threadsMade = new AtomicInteger();
  private final CompletableFuture<String> slowAnswer = new CompletableFuture<>();
  private HttpEndpoint endpoint;

  @BeforeEach
  void start() throws IOException {
    SiteDesk desk =
        new SiteDesk(
            () -> {
              sitesMade.incrementAndGet();
              return this::answer;
            },
            work -> new Thread(work, "site-" + threadsMade.incrementAndGet()));
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    endpoint = HttpEndpoint.start(List.of(any), metrics, new Health(), desk, null, Thread::new);
  }

  @AfterEach
  void stop() {
    slowAnswer.complete("");
    client.close();
    endpoint.close();
    metrics.close();
  }

  @Test
  void costsNothingUntilItIsAskedFor() {
    assertThat(get("/metrics").join().statusCode()).isEqualTo(200);
    assertThat(get("/consoles").join().statusCode()).isEqualTo(404);
    assertThat(sitesMade).hasValue(0);
    assertThat(threadsMade).hasValue(0);
    assertThat(get("/console/a/b?c").join().body()).isEqualTo("GET a/b */* 127.0.0.1");
    assertThat(get("/console/").join().statusCode()).isEqualTo(200);
    assertThat(sitesMade).hasValue(1);
  }

  @Test
  void sendsOnlyBrowsersFromTheRootToTheSite() {
    assertThat(get("/").join().statusCode()).isEqualTo(404);
    assertThat(get("/", "text/html,*/*").join().headers().firstValue("location"))
        .contains("./console/");
    assertThat(get("/console").join().headers().firstValue("location")).contains("./console/");
  }

  @Test
  void siteThatHangsHoldsUpNoProbe() {
    List<CompletableFuture<HttpResponse<String>>> asked =
        Stream.generate(() -> get("/console/slow")).limit(25).toList();
    CompletableFuture.anyOf(asked.toArray(CompletableFuture[]::new)).join();
    assertThat(get("/ready").join().body()).isEqualTo("node: the server is starting\n");
    slowAnswer.complete("at last");
    assertThat(asked.stream().map(each -> each.join().statusCode()).filter(status -> status != 200))
        .containsExactly(503);
  }

  @Test
  void bugOfTheSiteCostsOneAnswer() {
    assertThat(get("/console/bug").join().statusCode()).isEqualTo(500);
    assertThat(get("/console/").join().statusCode()).isEqualTo(200);
  }

  private WebResponse answer(WebRequest request) {
    String body =
        switch (request.path()) {
          case "slow" -> slowAnswer.join();
          case "bug" -> throw new IllegalStateException("planted");
          default ->
              String.join(
                  " ",
                  request.method(),
                  request.path(),
                  request.header("accept"),
                  request.client());
        };
    return new WebResponse(200, Map.of(), body);
  }

  private CompletableFuture<HttpResponse<String>> get(String path) {
    return get(path, "*/*");
  }

  private CompletableFuture<HttpResponse<String>> get(String path, String accept) {
    URI uri = URI.create("http://127.0.0.1:" + endpoint.addresses().getFirst().getPort() + path);
    return client.sendAsync(
        HttpRequest.newBuilder(uri).header("Accept", accept).build(),
        HttpResponse.BodyHandlers.ofString());
  }
}
