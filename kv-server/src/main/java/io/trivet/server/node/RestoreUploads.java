package io.trivet.server.node;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.trivet.raft.NodeId;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.MapShard;
import io.trivet.raft.map.RestoreId;
import io.trivet.raft.map.RestoredShards;
import io.trivet.server.backup.ArchiveClaim;
import io.trivet.server.view.RestoreControl;
import io.trivet.storage.disk.RealDisk;
import io.trivet.storage.member.DataDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores uploaded shards until the node has the map of their restore (ADR 0160).
///
/// ```
///  DIR/restore-upload/ID/K/       shard K, complete and durable
///  DIR/restore-upload/partial/K/  shard K, in transfer or being deleted
/// ```
///
/// Threads: any that may block.
final class RestoreUploads implements RestoreControl {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreUploads.class);
  private static final int MAX_CHUNK_BYTES = 1 << 20;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{1,64}");
  private static final Pattern FILE = Pattern.compile("(\\w{1,32}/)?\\w[\\w.-]{0,99}");

  private final Path root;
  private final Path uploads;
  private final Path partial;
  private final boolean isVolatile;
  private final RandomGenerator random;

  @GuardedBy("this")
  private @Nullable Attempt attempt;

  private record Attempt(String token, Path committed) {}

  /// @param root the node's `dir`
  /// @param isVolatile whether the node has `persistence none`
  RestoreUploads(Path root, boolean isVolatile, RandomGenerator random) {
    this.root = root;
    this.uploads = root.resolve("restore-upload");
    this.partial = uploads.resolve("partial");
    this.isVolatile = isVolatile;
    this.random = random;
  }

  /// Whether a restore has begun here, so that no empty cluster may take its place.
  boolean isPending() {
    return Files.exists(uploads);
  }

  @Override
  public synchronized @Nullable List<Integer> status(String id) throws IOException {
    requireEmptyNode();
    if (!Files.isDirectory(committed(id))) {
      return null;
    }
    return list(committed(id)).stream()
        .map(each -> String.valueOf(each.getFileName()))
        .filter(name -> name.matches("\\d{1,9}"))
        .map(Integer::valueOf)
        .sorted()
        .toList();
  }

  @Override
  public synchronized String begin(String id) throws IOException {
    requireEmptyNode();
    Path committed = committed(id);
    attempt = null;
    DataDirectory.prepare(uploads);
    RealDisk.deleteAt(partial);
    for (Path other : list(uploads)) {
      if (!other.equals(committed)) {
        move(other, partial); // a half-deleted shard must not look complete after a crash
        RealDisk.deleteAt(partial);
      }
    }
    DataDirectory.prepare(committed);
    attempt = new Attempt(Long.toHexString(random.nextLong()), committed);
    LOG.info("receiving a cluster restore id={}", id);
    return attempt.token();
  }

  @Override
  public synchronized void write(String token, int shard, String file, long offset, byte[] chunk)
      throws IOException {
    requireAttempt(token);
    if (!FILE.matcher(file).matches()) {
      throw new IOException("invalid file name");
    }
    if (chunk.length > MAX_CHUNK_BYTES) {
      throw new IOException("a chunk is limited to " + MAX_CHUNK_BYTES + " bytes");
    }
    Path target = shardIn(partial, shard).resolve(file);
    long size = Files.exists(target) ? Files.size(target) : 0;
    if (offset != size) {
      throw new IOException("%s continues at offset %d, not %d".formatted(file, size, offset));
    }
    Files.createDirectories(target.getParent());
    Files.write(target, chunk, CREATE, APPEND);
  }

  @Override
  public synchronized void commit(String token, int shard) throws IOException {
    Path target = shardIn(requireAttempt(token).committed(), shard);
    Path source = shardIn(partial, shard);
    if (!DataDirectory.hasData(source)) {
      throw new IOException("no checkpoint of shard " + shard + " was uploaded");
    }
    markRestored(source);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        sync(file);
      }
    }
    move(source, target);
  }

  /// Moves the shards of the map's restore into place, and deletes all other uploads. Call it when
  /// the map is on disk, before the members start; the next start completes an interrupted call.
  synchronized void install(ClusterMap map, NodeId self) throws IOException {
    if (!Files.exists(uploads)) {
      return;
    }
    String id = RestoreId.of(map);
    if (ID.matcher(id).matches() && Files.isDirectory(committed(id))) {
      for (MapShard shard : map.shards()) {
        Path source = shardIn(committed(id), shard.number());
        Path target = ShardDirectories.of(root, shard.number());
        if (Files.exists(source) && shard.mayBootstrap(self)) {
          move(source, target);
          LOG.info("installed restored data shard={}", shard.number());
        } else if (shard.isCopy(self) && RestoredShards.needsData(map, shard)) {
          markRestored(target);
        }
      }
    }
    RealDisk.deleteAt(uploads);
    sync(root);
  }

  @GuardedBy("this")
  private Attempt requireAttempt(String token) throws IOException {
    requireNoMap();
    if (attempt == null || !attempt.token().equals(token)) {
      throw new IOException("this node has restarted, or another restore has begun on it");
    }
    return attempt;
  }

  private void requireEmptyNode() throws IOException {
    requireNoMap();
    if (isVolatile) {
      throw new IOException(
          "this node has persistence none. Create the cluster, then run kv restore --into");
    }
    MembershipFiles.requireNoLeftovers(root, "the node");
  }

  private void requireNoMap() throws IOException {
    if (NodeMap.isIn(root)) {
      throw new IOException("this node is in a cluster. Start it with an empty dir");
    }
  }

  private Path committed(String id) throws IOException {
    if (!ID.matcher(id).matches()) {
      throw new IOException("a restore ID has 1 to 64 hexadecimal digits");
    }
    return uploads.resolve(id);
  }

  private static Path shardIn(Path directory, int shard) throws IOException {
    if (shard < 1) {
      throw new IOException("shard numbers start at 1");
    }
    return directory.resolve(Integer.toString(shard));
  }

  private static void markRestored(Path directory) throws IOException {
    DataDirectory.prepare(directory);
    ArchiveClaim.markRestored(directory);
  }

  private static void move(Path source, Path target) throws IOException {
    Files.move(source, target, ATOMIC_MOVE);
    sync(target.resolveSibling("."));
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path)) {
      channel.force(true);
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.toList();
    }
  }
}
