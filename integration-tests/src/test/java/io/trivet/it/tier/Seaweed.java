package io.trivet.it.tier;

import io.trivet.it.backup.MockAws;
import io.trivet.it.group.Patience;
import io.trivet.raft.peer.FreePort;
import io.trivet.server.backup.Places;
import io.trivet.storage.object.ObjectStore;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A SeaweedFS on loopback with one bucket, behind a [StoreProxy].
final class Seaweed implements AutoCloseable {
  static final String LOCATION = "s3://bucket/tier";

  final StoreProxy proxy;

  private final int port = FreePort.any();
  private final Path folder;
  private final Process server;

  Seaweed(Path folder) throws IOException {
    this.folder = Files.createDirectories(folder);
    Files.writeString(
        folder.resolve("credentials"),
        "[default]\naws_access_key_id=test\naws_secret_access_key=test\n");
    Files.writeString(
        folder.resolve("s3.json"),
"""
{"identities": [{"name": "anonymous", "actions": ["Admin"]},
  {"name": "test", "actions": ["Admin"], "credentials": [{"accessKey": "test", "secretKey": "test"}]}]}
""");
    List<String> command =
        new ArrayList<>(
            List.of(
                "clients/weed",
                "-logtostderr",
                "server",
                "-s3",
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-dir=" + folder,
                "-master.telemetry=false",
                "-master.volumeSizeLimitMB=1024",
                "-volume.max=32",
                "-s3.config=" + folder.resolve("s3.json"),
                "-s3.port.iceberg=0",
                "-s3.port=" + port));
    Stream.of(
            "master.port",
            "master.port.grpc",
            "volume.port",
            "volume.port.grpc",
            "filer.port",
            "filer.port.grpc",
            "s3.port.grpc")
        .forEach(name -> command.add("-" + name + "=" + FreePort.any()));
    this.proxy = new StoreProxy(port);
    this.server =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("log").toFile())
            .start();
  }

  /// Waits until it takes objects.
  void createBucket() {
    Patience.until(
        () -> "SeaweedFS, which logs to " + folder,
        () -> {
          HttpURLConnection request =
              (HttpURLConnection)
                  URI.create("http://127.0.0.1:" + port + "/bucket").toURL().openConnection();
          request.setRequestMethod("PUT");
          request.getResponseCode();
          store().put("ready", new byte[1]);
          return true;
        });
  }

  /// Past the proxy.
  ObjectStore store() throws IOException {
    return Places.open(LOCATION, variables(port));
  }

  long packBytes() throws IOException {
    return store().sizes("packs").values().stream().mapToLong(Long::longValue).sum();
  }

  /// A command that reaches only this store, through the proxy.
  List<String> confined(List<String> command) {
    List<String> all = new ArrayList<>(List.of("env"));
    System.getenv().keySet().stream()
        .filter(name -> name.matches("(?i)AWS_.*|.*_PROXY"))
        .forEach(name -> all.add("--unset=" + name));
    variables(proxy.port()).forEach((name, value) -> all.add(name + "=" + value));
    all.addAll(command);
    return all;
  }

  private Map<String, String> variables(int endpointPort) {
    Map<String, String> variables = MockAws.isolation("http://127.0.0.1:" + endpointPort, folder);
    variables.put("AWS_SHARED_CREDENTIALS_FILE", folder.resolve("credentials").toString());
    return variables;
  }

  @Override
  public void close() throws IOException {
    server.destroyForcibly().onExit().join();
    proxy.close();
  }
}
