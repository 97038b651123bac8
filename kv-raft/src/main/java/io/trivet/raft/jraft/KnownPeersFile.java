package io.trivet.raft.jraft;

import io.trivet.raft.peer.KnownPeers;
import io.trivet.raft.peer.Origin;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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

  public KnownPeersFile(Path path) {
    this.path = path;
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

  @Override
  public @Nullable Origin origin() throws IOException {
    return Files.notExists(originFile())
        ? null
        : FileOrigins.of(originFile(), FileOrigins.BLOCK_DEVICES);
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
