package io.trivet.raft.jraft;

import io.trivet.raft.peer.KnownPeers;
import io.trivet.raft.peer.Origin;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The text of [KnownPeers] on a node's disk, as a [SealedFile]. Persistent: never change, never
/// reuse.
///
/// It holds the node's private key, so only the owner may read it. An empty file beside it, with
/// `-guarded` after the name, is the mark of [#markGuarded]. Another, with `-origin`, tells the
/// directory from its copies.
///
/// Threads: one writer at a time.
public final class KnownPeersFile implements KnownPeers.Store {
  private static final int KIND = 16;

  private final Path path;
  private final LongFunction<String> volumeIds;

  /// @param volumeIds the world-wide id of a block device by its number; empty if it has none
  public KnownPeersFile(Path path, LongFunction<String> volumeIds) {
    this.path = path;
    this.volumeIds = volumeIds;
  }

  @Override
  public @Nullable String read() throws IOException {
    return Files.notExists(path)
        ? null
        : StandardCharsets.US_ASCII.decode(new SealedFile(path, KIND).read()).toString();
  }

  @Override
  public void write(String text) throws IOException {
    SealedFile.createDirectoryOf(path);
    Path unfinished = path.resolveSibling(path.getFileName() + ".tmp"); // which SealedFile fills
    Files.deleteIfExists(unfinished);
    Files.createFile(
        unfinished,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    new SealedFile(path, KIND).replace(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
  }

  @Override
  public void markGuarded() throws IOException {
    if (!isMarkedGuarded()) {
      SealedFile.createDirectoryOf(path);
      SealedFile.replace(mark(), ByteBuffer.allocate(0));
    }
  }

  /// {@inheritDoc} Tools that copy files cannot keep the inode number and the creation time. A
  /// volume that is made from a snapshot keeps both, and has another world-wide id where Linux
  /// shows one.
  @Override
  public @Nullable Origin origin() throws IOException {
    if (Files.notExists(originFile())) {
      return null;
    }
    Map<String, Object> found = Files.readAttributes(originFile(), "unix:ino,dev,creationTime");
    String volume = found.get("dev") instanceof Long device ? volumeIds.apply(device) : "";
    return new Origin(
        found.get("ino") + "@" + found.get("creationTime"),
        volume.isEmpty() ? Origin.UNKNOWN_VOLUME : volume);
  }

  @Override
  public void markOrigin() throws IOException {
    SealedFile.createDirectoryOf(path);
    SealedFile.replace(originFile(), ByteBuffer.allocate(0));
  }

  private Path originFile() {
    return path.resolveSibling(path.getFileName() + "-origin");
  }

  /// Whether this node has ever saved a text or the mark.
  public boolean wasWritten() {
    return !Files.notExists(path) || isMarkedGuarded();
  }

  private boolean isMarkedGuarded() {
    return Files.exists(mark());
  }

  private Path mark() {
    return path.resolveSibling(path.getFileName() + "-guarded");
  }
}
