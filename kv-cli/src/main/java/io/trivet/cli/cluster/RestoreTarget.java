package io.trivet.cli.cluster;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.node.Amounts;
import io.trivet.cli.node.ClientPort;
import io.trivet.cli.resp.RespClient;
import io.trivet.cli.resp.RespValue;
import io.trivet.storage.time.Clock;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// An empty node that receives restored shards: the client of CLUSTER RESTORE-*.
///
/// Threads: one at a time.
final class RestoreTarget {
  /// A node may have to sync or delete a whole shard before it replies.
  private static final int TIMEOUT_MS = 300_000;

  /// Below the lowest `client-query-buffer-limit`.
  private static final int CHUNK_BYTES = 512 << 10;

  private static final long PROGRESS_NS = TimeUnit.SECONDS.toNanos(2);

  private final ClientPort port;
  private final String id;
  private String token = "";

  /// @param id of the restore
  RestoreTarget(ClientPort port, String id) {
    this.port = port;
    this.id = id;
  }

  /// The shards that the node has in full; null if this restore has not begun there.
  ///
  /// @throws IOException if the node is not empty
  @Nullable List<Integer> uploaded() throws IOException {
    RespValue reply = accepted(port.call(TIMEOUT_MS, "CLUSTER", "RESTORE-STATUS", id));
    if (reply instanceof RespValue.Null) {
      return null;
    }
    List<Integer> shards = new ArrayList<>();
    for (RespValue item : Words.items(reply)) {
      shards.add((int) Words.number(item));
    }
    return shards;
  }

  /// Whether the node has a shard in full.
  boolean has(int shard) throws IOException {
    List<Integer> shards = uploaded();
    return shards != null && shards.contains(shard);
  }

  /// Takes the node over from any earlier attempt.
  void begin() throws IOException {
    token = accepted(port.call(TIMEOUT_MS, "CLUSTER", "RESTORE-BEGIN", id)).text();
  }

  /// Sends a shard's data directory, which is durable on the node on return.
  ///
  /// @param progress gets a line every few seconds
  void upload(int shard, Path directory, Clock clock, Consumer<String> progress)
      throws IOException {
    List<Path> files;
    try (Stream<Path> found = Files.walk(directory)) {
      files = found.filter(Files::isRegularFile).toList();
    }
    long totalBytes = files.stream().mapToLong(file -> file.toFile().length()).sum();
    Meter meter = new Meter(totalBytes, clock, progress);
    try (RespClient client = port.connect(TIMEOUT_MS)) {
      for (Path file : files) {
        send(client, shard, file, directory.relativize(file), meter);
      }
      call(client, Words.of("CLUSTER", "RESTORE-COMMIT", token, shard));
    }
  }

  private void send(RespClient client, int shard, Path file, Path name, Meter meter)
      throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      long offset = 0;
      byte[] chunk;
      do {
        chunk = in.readNBytes(CHUNK_BYTES);
        CRC32C crc = new CRC32C();
        crc.update(chunk);
        call(
            client,
            Words.of(
                "CLUSTER",
                "RESTORE-WRITE",
                token,
                shard,
                name,
                offset,
                crc.getValue(),
                Bytes.of(chunk)));
        offset += chunk.length;
        meter.add(chunk.length);
      } while (chunk.length == CHUNK_BYTES);
    }
  }

  private void call(RespClient client, List<Bytes> request) throws IOException {
    RespValue reply;
    try {
      reply = client.call(request);
    } catch (IOException e) {
      throw new IOException(port.address() + " does not answer: " + e.getMessage(), e);
    }
    accepted(reply);
  }

  private RespValue accepted(RespValue reply) throws IOException {
    if (reply instanceof RespValue.Failure(String message)) {
      throw new IOException(
          message.contains("unknown subcommand")
              ? port.address() + " runs an earlier release. Upgrade it, or use kv restore --dir"
              : port.address() + ": " + message);
    }
    return reply;
  }

  private static final class Meter {
    private final long totalBytes;
    private final Clock clock;
    private final Consumer<String> lines;
    private long sentBytes;
    private long reportedNs;

    Meter(long totalBytes, Clock clock, Consumer<String> lines) {
      this.totalBytes = totalBytes;
      this.clock = clock;
      this.lines = lines;
      this.reportedNs = clock.monotonicNs();
    }

    void add(int bytes) {
      sentBytes += bytes;
      if (clock.monotonicNs() - reportedNs >= PROGRESS_NS) {
        reportedNs = clock.monotonicNs();
        lines.accept(
            "uploaded %s of %s"
                .formatted(Amounts.bytes((double) sentBytes), Amounts.bytes((double) totalBytes)));
      }
    }
  }
}
