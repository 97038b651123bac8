package io.trivet.it.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.trivet.raft.peer.FreePort;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.json.JSONObject;

/// A process of Prometheus with the files of `deploy/prometheus`, but for its targets and its pace.
final class Prometheus implements AutoCloseable {
  private final String address = "127.0.0.1:" + FreePort.any();
  private final Process process;

  /// Starts it, and does not wait until it answers.
  Prometheus(Path folder, List<String> targets) throws IOException {
    JSONObject config = Deploy.yaml("prometheus/prometheus.yml");
    config.put("global", Map.of("scrape_interval", "1s", "evaluation_interval", "500ms"));
    JSONObject job = config.getJSONArray("scrape_configs").getJSONObject(0);
    job.put("static_configs", List.of(Map.of("targets", targets)));
    Files.copy(Deploy.FOLDER.resolve("prometheus/alerts.yml"), folder.resolve("alerts.yml"));
    process =
        new ProcessBuilder(
                "prometheus",
                "--config.file=" + Files.writeString(folder.resolve("config"), config.toString()),
                "--storage.tsdb.path=" + folder.resolve("series"),
                "--web.listen-address=" + address,
                "--log.level=error")
            .inheritIO()
            .start();
  }

  /// The labels of each series that an expression gives now.
  ///
  /// @throws IOException while it does not answer
  /// @throws IllegalArgumentException if it refuses the expression
  List<Map<String, Object>> ask(String expression) throws IOException {
    URI uri =
        URI.create(
            "http://" + address + "/api/v1/query?query=" + URLEncoder.encode(expression, UTF_8));
    HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    if (http.getResponseCode() / 100 == 4) {
      throw new IllegalArgumentException(expression + ": " + text(http.getErrorStream()));
    }
    JSONObject data = new JSONObject(text(http.getInputStream())).getJSONObject("data");
    return Deploy.objects(data, "result")
        .map(series -> series.getJSONObject("metric").toMap())
        .toList();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }

  private static String text(InputStream body) throws IOException {
    try (body) {
      return new String(body.readAllBytes(), UTF_8);
    }
  }
}
